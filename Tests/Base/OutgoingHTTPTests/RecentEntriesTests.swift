@testable import OutgoingHTTP
import Testing
import WebBasics

@Suite("Clients for many hosts")
struct RecentEntriesTests {
    @Test("are evicted from the cache one by one, the least recently used first")
    func order() {
        var entries = RecentEntries<String, Int>(limit: 3)
        for (number, host) in ["a", "b", "c"].enumerated() { entries.set(number, for: host) }
        #expect(entries.use("a") == 0)
        entries.set(3, for: "d")
        #expect(["a", "b", "c", "d"].map { entries.use($0) } == [0, nil, 2, 3])
        entries.removeAll { $0 == 2 }
        #expect(["a", "c", "d"].map { entries.use($0) } == [0, nil, 3])
    }

    @Test("A request may take long while bytes move, and only a pause has a short limit")
    func progress() {
        let began = ContinuousClock.now
        let progress = RequestProgress(silence: .seconds(10), inAll: .seconds(60), from: began)
        #expect(progress.state(at: began + .seconds(9)) == .moves(until: began + .seconds(10)))
        for second in stride(from: 9, through: 45, by: 9) { progress.note(at: began + .seconds(second)) }
        #expect(progress.state(at: began + .seconds(54)) == .moves(until: began + .seconds(55)))
        #expect(progress.state(at: began + .seconds(55)) == .isSilent)
        progress.note(at: began + .seconds(55))
        #expect(progress.state(at: began + .seconds(60)) == .isLate)
    }
}
