import Raft

/// Unanswered reads that came to this server.
struct ReadQueue: Sendable {
    /// Reads that wait for the leader's confirmation, or for entries that this server has not applied yet.
    var rounds = ReadRounds()
    /// Reads that are answered in a later pass.
    var deferred = DeferredReplies()
    /// When this server gave the last large answer, and the entry with the next write after that.
    var lastLargeReply: (time: MonotonicTime, next: LogIndex)?
    /// Reads that are answered on another thread.
    var long = LongReads()
    /// Reads that found nothing and wait for a tuple.
    var watches = Watches()

    /// The number of reads, without those that wait for a tuple.
    var count: Int { rounds.count + deferred.count + long.count }

    /// Forgets a read whose client no longer waits.
    mutating func forget(_ token: RequestToken) {
        rounds.forget(token)
        deferred.forget(token)
        long.forget(token)
        watches.forget(token)
    }
}
