import Raft
import Testing

@testable import Replica

@Suite("A flood waits for a follower that lags")
struct StragglerTests {
    /// 100 entries of 5 kB are committed at once. Then commits go on at 60 kB/s, unless they pause.
    /// - Parameter rate: the bytes that the follower receives in each second.
    /// - Returns: the seconds until the follower has caught up, if it does within 15 s, and the seconds of all pauses.
    private func catchUp(rate: (_ second: Int, _ isPausing: Bool) -> Int) -> (seconds: Int?, paused: Int) {
        var stragglers = Stragglers()
        var (committed, received, pausedTenths) = (500_000, 0, 0)
        func index(_ bytes: Int) -> LogIndex { LogIndex(UInt64(1 + bytes / 5_000)) }
        stragglers.note(commit: index(0), bytes: 0, at: .zero)
        for tenth in 0..<150 {
            let now = MonotonicTime(nanoseconds: UInt64(tenth + 1) * 100_000_000)
            stragglers.note(commit: index(committed), bytes: committed, at: now)
            stragglers.review([(NodeID(2), index(received))], allowed: 250_000_000, congestedRate: 60_000, at: now)
            if stragglers.isPausing { pausedTenths += 1 } else { committed += 6_000 }
            received += rate(tenth / 10, stragglers.isPausing) / 10
            if index(received) >= index(committed) { return (tenth / 10, pausedTenths / 10) }
        }
        return (nil, pausedTenths / 10)
    }

    @Test("as long as it uses the uplink, although its lag grows after a burst")
    func burst() {
        #expect(catchUp { _, isPausing in isPausing ? 120_000 : 60_000 }.seconds == 4)
    }

    @Test("again, if it lost packets during the first pause")
    func lostPackets() {
        #expect(catchUp { second, isPausing in second < 2 ? 0 : isPausing ? 120_000 : 60_000 }.seconds ?? .max <= 10)
    }

    @Test("only briefly, if its own link is slow")
    func slowLink() {
        let result = catchUp { _, _ in 5_000 }
        #expect(result.seconds == nil && (1...4).contains(result.paused), "\(result)")
    }
}
