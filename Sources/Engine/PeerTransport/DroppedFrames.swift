import Raft

/// Counts the frames that were dropped, and logs them at most once a second for each reason.
struct DroppedFrames {
    private(set) var statistics = TransportStatistics()
    private let log: (String) -> Void
    /// When each reason was last logged, and how many drops were not logged since.
    private var lastLogged = [MonotonicTime?](repeating: nil, count: DropReason.allCases.count)
    private var unlogged = [Int](repeating: 0, count: DropReason.allCases.count)

    init(log: @escaping (String) -> Void) { self.log = log }

    mutating func count(_ reason: DropReason, now: MonotonicTime) {
        statistics.countDrop(reason)
        let index = reason.rawValue
        unlogged[index] += 1
        if let last = lastLogged[index], now.since(last) < 1_000_000_000 { return }
        log("dropped \(unlogged[index]) frame(s) from peers: \(reason)")
        lastLogged[index] = now
        unlogged[index] = 0
    }
}
