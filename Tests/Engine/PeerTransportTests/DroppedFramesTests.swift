import Raft
import Testing

@testable import PeerTransport

@Suite("Dropped frames")
struct DroppedFramesTests {
    @Test("are logged once a second for each reason, with how many there were")
    func rateLimitedLog() {
        final class Lines { var all: [String] = [] }
        let lines = Lines()
        var drops = DroppedFrames { lines.all.append($0) }
        for millisecond in UInt64(0)..<1500 {
            drops.count(.wrongKey, now: MonotonicTime(nanoseconds: (millisecond + 1) * 1_000_000))
        }
        drops.count(.malformed, now: MonotonicTime(nanoseconds: 1_500_000_000))
        #expect(
            lines.all == [
                "dropped 1 frame(s) from peers: wrongKey", "dropped 1000 frame(s) from peers: wrongKey",
                "dropped 1 frame(s) from peers: malformed",
            ])
        #expect(drops.statistics.dropped(.wrongKey) == 1500)
    }
}
