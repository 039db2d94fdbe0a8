import Raft
import Testing

@testable import Replica

@Suite("The search for a better placed leader")
struct PlaceSearchTests {
    @Test("If leadership keeps coming back, each move needs longer, until a day has passed") func backOff() {
        var (search, seconds) = (PlaceSearch(), UInt64(1))
        var now: MonotonicTime { MonotonicTime(nanoseconds: seconds * 1_000_000_000) }
        func wait() -> UInt64 {
            let began = seconds
            while search.proven(among: [NodeID(2)], at: now).isEmpty { seconds += 1 }
            search.moved(at: now)
            return seconds - began
        }
        #expect((0..<5).map { _ in wait() } == [30, 30, 120, 480, 1_920])
        seconds += 86_400
        #expect(wait() == 30)
    }
}
