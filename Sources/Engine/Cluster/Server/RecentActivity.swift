import ClusterStatus
import Raft
import Replica

/// The activity of a server in each of the last seconds, for a chart.
struct RecentActivity {
    static let retentionSeconds = 120

    private(set) var seconds: [ClusterStatus.Second] = []
    private var begunAt: MonotonicTime?
    private var changes: UInt64 = 0
    private var latency = Histogram()

    /// Reads the counters. Called several times a second, and stores a value once a second is over.
    /// - Parameters:
    ///   - changes: the number of changes of tuples since the server's start.
    ///   - latency: the latency of all commits since then.
    mutating func look(changes: UInt64, latency: Histogram, at now: MonotonicTime) {
        guard let begun = begunAt else { return begin(changes, latency, now) }
        let nanoseconds = now.since(begun)
        guard nanoseconds >= 1_000_000_000 else { return }
        let commits = latency.count - self.latency.count
        let spent = latency.sumNanoseconds &- self.latency.sumNanoseconds
        seconds.append(
            .init(
                changes: Double(changes - self.changes) * 1e9 / Double(nanoseconds),
                commitMilliseconds: commits == 0 ? nil : Double(spent / commits) / 1e6))
        if seconds.count > Self.retentionSeconds { seconds.removeFirst(seconds.count - Self.retentionSeconds) }
        begin(changes, latency, now)
    }

    private mutating func begin(_ changes: UInt64, _ latency: Histogram, _ now: MonotonicTime) {
        begunAt = now
        self.changes = changes
        self.latency = latency
    }
}
