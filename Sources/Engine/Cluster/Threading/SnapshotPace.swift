import Raft

/// Limits the speed at which a snapshot is written, so that writers hardly notice it. After each piece, the thread rests three times as long as the
/// piece took. On any disk and beside any load, that leaves three quarters of the time to the log.
struct SnapshotPace {
    /// The niceness of the thread. On Linux, each thread has its own. If all want a core, this one gets a tenth of the share of the others.
    static let niceness: Int32 = 10
    private static let restFactor: UInt64 = 3
    /// If the disk stalls once, the snapshot must not rest for three times as long.
    private static let longestRest: UInt64 = 100_000_000

    private var began: MonotonicTime

    /// Begins a piece.
    init(at now: MonotonicTime) { began = now }

    /// Ends a piece.
    /// - Returns: when to go on.
    func rest(at now: MonotonicTime) -> MonotonicTime {
        MonotonicTime(nanoseconds: now.nanoseconds + min(Self.longestRest, now.since(began) * Self.restFactor))
    }

    mutating func goesOn(at now: MonotonicTime) { began = now }
}
