import Raft
import Testing

@testable import Replica

@Suite("When a batch becomes an entry")
struct BatchPaceTests {
    private func at(_ microseconds: UInt64) -> MonotonicTime { MonotonicTime(nanoseconds: microseconds * 1_000) }

    /// One that has known entries of so many bytes under way for a while; the last began at 10 ms.
    private func pace(usually bytes: Int) -> BatchPace {
        var pace = BatchPace()
        for _ in 0..<100 { pace.proposed(underWay: bytes, at: at(10_000)) }
        return pace
    }

    private func isTime(_ pace: BatchPace, _ bytes: Int, underWay: Int, idle: Bool = true, _ now: UInt64) -> Bool {
        pace.isTime(for: bytes, underWay: underWay, limit: 100_000, isDiskIdle: idle, now: at(now))
    }

    @Test("Whoever comes alone waits for nobody, whatever was usual before")
    func alone() {
        #expect(isTime(pace(usually: 20_000), 300, underWay: 0, 10_100))
        #expect(isTime(BatchPace(), 300, underWay: 300, 10_100), "one of two clients")
    }

    @Test("Under load a small batch waits for more, as long as an entry is under way, but no longer than a millisecond")
    func gathers() {
        let pace = pace(usually: 20_000)
        #expect(!isTime(pace, 300, underWay: 300, 10_100))
        #expect(isTime(pace, 10_000, underWay: 300, 10_100), "half of what is usual")
        #expect(!isTime(pace, 10_000, underWay: 15_000, 10_100), "less than what is under way")
        #expect(isTime(pace, 300, underWay: 300, 11_000))
    }

    @Test("A busy disk is given large batches only, and one at the limit always")
    func busyDisk() {
        let pace = pace(usually: 20_000)
        #expect(!isTime(pace, 300, underWay: 300, idle: false, 20_000))
        #expect(isTime(pace, 10_000, underWay: 300, idle: false, 10_100))
        #expect(isTime(pace, 100_000, underWay: 500_000, idle: false, 10_100))
    }

    @Test("What was usual is soon forgotten")
    func forgets() {
        var pace = pace(usually: 20_000)
        for _ in 0..<40 { pace.proposed(underWay: 300, at: at(20_000)) }
        #expect(isTime(pace, 300, underWay: 300, 20_100))
    }
}
