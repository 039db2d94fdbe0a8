import Raft

/// Unanswered reads that came to this server.
struct ReadQueue: Sendable {
    /// Reads that wait for the leader's confirmation, or for entries that this server has not applied yet.
    var rounds = ReadRounds()
    /// Reads that are answered in a later pass.
    var deferred = DeferredReplies()
    /// When this server gave the last large answer, and the entry with the next write after that.
    var lastLargeReply: (time: MonotonicTime, next: LogIndex)?
    /// Reads that are answered on other threads, by `LongReadsToAnswer.Lane`.
    private var lanes = (file: LongReads(), long: LongReads())
    /// Reads that found nothing and wait for a tuple.
    var watches = Watches()

    /// The number of reads, without those that wait for a tuple.
    var count: Int { rounds.count + deferred.count + lanes.file.count + lanes.long.count }
    var canBeginLane: Bool { lanes.file.canBegin || lanes.long.canBegin }

    subscript(lane: LongReadsToAnswer.Lane) -> LongReads {
        get { lane == .file ? lanes.file : lanes.long }
        _modify { if lane == .file { yield &lanes.file } else { yield &lanes.long } }
    }

    /// Forgets a read whose client no longer waits.
    mutating func forget(_ token: RequestToken) {
        rounds.forget(token)
        deferred.forget(token)
        lanes.file.forget(token)
        lanes.long.forget(token)
        watches.forget(token)
    }
}
