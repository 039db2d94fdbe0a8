import Raft
import Testing

@testable import Replica

@Suite("When a batch becomes an entry")
struct BatchPaceTests {
    private func at(_ microseconds: UInt64) -> MonotonicTime { MonotonicTime(nanoseconds: microseconds * 1_000) }

    /// A pace that has had this many bytes in flight for a while. Its last entry was proposed at 10 ms.
    private func pace(usually bytes: Int) -> BatchPace {
        var pace = BatchPace()
        for _ in 0..<100 { pace.proposed(commands: 1, inFlight: bytes, at: at(10_000)) }
        return pace
    }

    private func isTime(_ pace: BatchPace, _ bytes: Int, inFlight: Int, idle: Bool = true, _ now: UInt64) -> Bool {
        pace.isTime(for: (1, bytes), inFlight: inFlight, limit: 100_000, isDiskIdle: idle, now: at(now))
    }

    @Test("A single client's batch is proposed at once, however large earlier entries were")
    func alone() {
        #expect(isTime(pace(usually: 20_000), 300, inFlight: 0, 10_100))
        #expect(isTime(BatchPace(), 300, inFlight: 300, 10_100), "one of two clients")
    }

    @Test("Under load a small batch waits for more, as long as an entry is in flight, but no longer than a millisecond")
    func gathers() {
        let pace = pace(usually: 20_000)
        #expect(!isTime(pace, 300, inFlight: 300, 10_100))
        #expect(isTime(pace, 10_000, inFlight: 300, 10_100), "half of what is usual")
        #expect(!isTime(pace, 10_000, inFlight: 15_000, 10_100), "less than what is in flight")
        #expect(isTime(pace, 300, inFlight: 300, 11_000))
    }

    @Test("A busy disk gets only large batches, and always gets a batch that has reached the size limit")
    func busyDisk() {
        let pace = pace(usually: 20_000)
        #expect(!isTime(pace, 300, inFlight: 300, idle: false, 20_000))
        #expect(isTime(pace, 10_000, inFlight: 300, idle: false, 10_100))
        #expect(isTime(pace, 100_000, inFlight: 500_000, idle: false, 10_100))
    }

    @Test("The average batch size adapts soon when the load drops")
    func forgets() {
        var pace = pace(usually: 20_000)
        for _ in 0..<40 { pace.proposed(commands: 1, inFlight: 300, at: at(20_000)) }
        #expect(isTime(pace, 300, inFlight: 300, 20_100))
    }

    /// Whether commands of 300 bytes become an entry, after a group's entry at 10 ms.
    private func isTime(after group: Int, _ commands: Int, isCommitted: Bool = true, _ now: UInt64) -> Bool {
        var pace = BatchPace()
        pace.proposed(commands: group, inFlight: group * 300, at: at(10_000))
        return pace.isTime(
            for: (commands, commands * 300), inFlight: isCommitted ? 0 : group * 300, limit: 100_000, isDiskIdle: true,
            now: at(now))
    }

    @Test("A group of clients stays in one entry, which waits at most three milliseconds for them")
    func groups() {
        #expect(!isTime(after: 32, 8, 11_000), "the first of them")
        #expect(isTime(after: 32, 29, 11_000), "nearly all")
        #expect(isTime(after: 32, 8, 13_000), "the others have left")
        #expect(!isTime(after: 16, 16, isCommitted: false, 11_000), "two groups become one")
        #expect(isTime(after: 4, 1, 10_100), "a few clients are no group")
        #expect(isTime(after: 500, 128, 10_100), "a crowd has several entries in flight")
    }

    @Test("The last client of a group waits only once")
    func lastOfGroup() {
        var (pace, now, waits) = (BatchPace(), UInt64(10_000), 0)
        pace.proposed(commands: 64, inFlight: 20_000, at: at(now))
        for _ in 0..<100 {
            now += 500
            if !isTime(pace, 300, inFlight: 0, now) { (now, waits) = (now + 2_500, waits + 1) }
            pace.proposed(commands: 1, inFlight: 300, at: at(now))
        }
        #expect(waits == 1)
    }
}
