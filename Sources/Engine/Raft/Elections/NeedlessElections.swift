/// After an unnecessary election, the cluster waits longer before the next one. On a busy machine, a process pauses for some hundred milliseconds now
/// and then. A leader to which this happens is not dead, and another leader would do no better.
struct TimeoutFloor: Sendable, Equatable {
    /// A lower bound for the least election timeout; 0 if there was no unnecessary election recently.
    private(set) var milliseconds: UInt64 = 0
    private var since = MonotonicTime.zero

    /// The maximum extra timeout. It must be limited, because the cluster also waits this long for a leader that died
    /// without breaking its connections.
    static let limit: UInt64 = 800
    /// After this time without an unnecessary election, the extra timeout is halved.
    static let quietMilliseconds: UInt64 = 600_000

    /// - Parameter timeout: the least election timeout that was too short.
    mutating func grow(beyond timeout: UInt64, at now: MonotonicTime) {
        milliseconds = max(milliseconds, min(2 * timeout, TimeoutFloor.limit))
        since = now
    }

    mutating func shrink(at now: MonotonicTime) {
        while milliseconds > 0, now.since(since) >= TimeoutFloor.quietMilliseconds * 1_000_000 {
            milliseconds /= 2
            since = since.advanced(byMilliseconds: TimeoutFloor.quietMilliseconds)
        }
    }
}

/// A leader that became silent although its connection did not break.
struct DoubtedLeader: Sendable, Equatable {
    let leader: NodeID
    let heardAt: MonotonicTime
    /// The least election timeout that was in use.
    let timeout: UInt64
}

extension Node {
    func doubt(_ leader: NodeID, heardAt: MonotonicTime) -> DoubtedLeader {
        DoubtedLeader(leader: leader, heardAt: heardAt, timeout: leastElectionTimeout)
    }

    /// Notes that this leader hears a server. If it is the former leader, and its silence was short enough to wait for, the election was needless.
    mutating func noteLife(of server: NodeID) {
        guard let doubted = timing.doubted, doubted.leader == server else { return }
        timing.doubted = nil
        guard now.since(doubted.heardAt) <= TimeoutFloor.limit * 1_000_000,
            !isPlanted(.needlessElectionsForgotten)
        else { return }
        timing.timeoutFloor.grow(beyond: doubted.timeout, at: now)
    }
}
