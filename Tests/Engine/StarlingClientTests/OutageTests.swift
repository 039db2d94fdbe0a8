import Synchronization
import Testing

@testable import StarlingClient

@Suite("The outage of a worker")
struct OutageTests {
    private final class Lines: Sendable {
        let count = Atomic(0)
    }

    @Test("is logged once, even if its requests are answered one after another")
    func loggedOnce() {
        let lines = Lines()
        let outage = Outage(queue: "mail", logger: QueueWorker.logger { _ in lines.count.add(1, ordering: .relaxed) })
        #expect(outage.goesOn(at: 1_000) && outage.goesOn(at: 2_000))
        outage.end(at: 60_000)
        #expect(outage.goesOn(at: 70_000))
        #expect(lines.count.load(ordering: .relaxed) == 1)
        #expect(outage.goesOn(at: 120_000))
        #expect(lines.count.load(ordering: .relaxed) == 2)
    }
}
