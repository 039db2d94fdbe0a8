import Raft
import Testing
import TupleSpace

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
            stragglers.review(
                [(NodeID(2), index(received))], last: index(committed), allowed: 250_000_000, congestedRate: 60_000,
                at: now)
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

    @Test("while another follower takes most of the uplink, but not if both are slow", arguments: [true, false])
    func twoStragglers(isUplinkBusy: Bool) {
        var stragglers = Stragglers()
        stragglers.note(commit: .zero, bytes: 0, at: .zero)
        stragglers.note(commit: LogIndex(500), bytes: 500_000, at: .zero)
        for tenth in UInt64(1)...35 {
            // The second follower is too fast to lag for the whole time, or as slow as the first.
            let other = LogIndex(isUplinkBusy ? min(500, 16 * tenth) : tenth)
            stragglers.review(
                [(NodeID(2), LogIndex(tenth)), (NodeID(3), other)], last: LogIndex(500), allowed: 250_000_000,
                congestedRate: 160_000, at: MonotonicTime(nanoseconds: tenth * 100_000_000))
        }
        #expect(stragglers.isPausing == isUplinkBusy)
    }

    @Test("also if its commands are short, and arrive one by one")
    func trickle() {
        var lane = CommandLane(maximumBytes: 1 << 20)
        lane.pausesHeavyCallers = true
        for sequence in UInt64(1)...50 {
            lane.queue.append(
                .init(
                    key: CommandKey(session: SessionID(1), sequence: sequence),
                    command: Array(repeating: 0, count: 2_000),
                    flow: Flow(user: [1], session: nil, isSmall: true), sender: NodeID(1), since: .zero))
            while lane.canAdvance, let next = lane.queue.popFirst() {
                lane.window.collect(next.command.count, next.key)
            }
        }
        #expect(lane.window.bytes == 16_000)
    }

    @Test("only briefly, if its own link is slow")
    func slowLink() {
        let result = catchUp { _, _ in 5_000 }
        #expect(result.seconds == nil && (1...4).contains(result.paused), "\(result)")
    }
}
