import Raft
import TupleSpace

/// Unanswered reads that came to this server.
struct ReadQueue: Sendable {
    /// Reads that wait for the leader's confirmation, or for entries that this server has not applied yet.
    var rounds = ReadRounds()
    /// Reads that are answered in a later pass.
    var deferred = DeferredReplies()
    /// When this server gave the last large answer, and the entry with the next write after that.
    var lastLargeReply: (time: MonotonicTime, next: LogIndex)?
    /// Reads that are answered on other threads, by `LongReadsToAnswer.Lane`.
    private var lanes = LongReadsToAnswer.Lane.forQueries.map { _ in LongReads() }
    /// Reads that found nothing and wait for a tuple.
    var watches = Watches()
    var backlog = Backlog()
    /// The work of this pass: for queries, and for each reader's listeners.
    var work = 0
    var listenerBudgets: [Requester: ReadBudget] = [:]
    /// The readers whom the log has named since a time.
    var named: (since: MonotonicTime, readers: Set<Requester>) = (.zero, [])

    var canBeginLane: Bool { lanes.indices.contains { lanes[$0].canBegin } }

    subscript(lane: LongReadsToAnswer.Lane) -> LongReads {
        get { lanes[lane.rawValue] }
        _modify { yield &lanes[lane.rawValue] }
    }

    mutating func beginPass() {
        work = 0
        if !listenerBudgets.isEmpty { listenerBudgets.removeAll(keepingCapacity: true) }
    }

    /// Forgets a read whose client no longer waits.
    mutating func forget(_ token: RequestToken) {
        rounds.forget(token)
        deferred.forget(token)
        for lane in lanes.indices { lanes[lane].forget(token) }
        watches.forget(token)
    }
}
