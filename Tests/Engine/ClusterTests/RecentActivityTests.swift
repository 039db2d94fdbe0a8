import ClusterStatus
import Raft
import Replica
import Testing

@testable import Cluster

@Suite("A server's recent activity")
struct RecentActivityTests {
    @Test("is recorded per second, as rates and means, for two minutes")
    func seconds() {
        var activity = RecentActivity()
        var latency = Histogram()
        func at(_ milliseconds: UInt64) -> MonotonicTime { .zero.advanced(byMilliseconds: milliseconds) }
        activity.look(changes: 100, latency: latency, at: at(5_000))
        latency.record(nanoseconds: 1_000_000)
        latency.record(nanoseconds: 3_000_000)
        activity.look(changes: 400, latency: latency, at: at(5_900))
        #expect(activity.seconds.isEmpty)
        activity.look(changes: 600, latency: latency, at: at(7_000))
        #expect(activity.seconds == [.init(changes: 250, commitMilliseconds: 2)])
        activity.look(changes: 600, latency: latency, at: at(8_000))
        #expect(activity.seconds.last == .init(changes: 0, commitMilliseconds: nil))
        for second in 9...200 { activity.look(changes: 600, latency: latency, at: at(UInt64(second) * 1_000)) }
        #expect(activity.seconds.count == RecentActivity.retentionSeconds)
    }
}
