/// Tracks whether a learner is close enough to the leader to become a voter (dissertation 4.2.1).
///
/// Replication to the learner is split into rounds. Each round transfers all that was in the leader's log when the round began. The learner has
/// caught up once a round took less than an election timeout. As a voter, it would then delay the others no longer than the loss of a leader does. A
/// learner that is stuck never ends a round, and delays nobody.
struct CatchUp: Sendable, Equatable {
    /// The index at which the round ends, and the time at which it began.
    private(set) var end: LogIndex
    private(set) var since: MonotonicTime
    private(set) var isCaughtUp = false

    init(last: LogIndex, now: MonotonicTime) {
        end = last
        since = now
    }

    /// - Parameters:
    ///   - match: the index up to which the learner has the log.
    ///   - last: the leader's last index.
    ///   - limit: the election timeout in nanoseconds.
    mutating func advance(match: LogIndex, last: LogIndex, now: MonotonicTime, limit: UInt64) {
        let isQuick = now.since(since) < limit
        if match >= end {
            isCaughtUp = isQuick
            end = last
            since = now
        } else if !isQuick {
            isCaughtUp = false  // the learner fell behind again before its promotion
        }
    }
}
