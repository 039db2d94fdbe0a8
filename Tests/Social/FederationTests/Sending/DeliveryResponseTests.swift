import TestIDs
import Testing
import TupleSpace

@testable import Federation

/// One instance after another would be too slow if a thousand people of one instance move here.
@Suite("Delivery of responses to follows")
struct DeliveryResponseTests {
    private static let start: UInt64 = 1_797_753_600_000
    private static let minute: UInt64 = 60_000

    private struct Everybody: Recipients {
        func hosts(for entry: OutboxEntry) -> Set<String> { ["b"] }
        func isRecipient(_ host: String, of entry: OutboxEntry) -> Bool { host == "b" }
    }

    private func id(_ number: Int) -> TupleID { TupleID(Self.start << 16 + UInt64(number)) }

    /// - Parameter person: nil for a post.
    private func entry(_ number: Int, _ action: OutboxEntry.Action = .accept, to person: String?) -> OutboxEntry {
        var entry = OutboxEntry(
            person == nil ? .post : action, by: "ada", isByServer: true, id: id(number), object: TupleID(UInt64(number))
        )
        entry.to = [person].compactMap { $0 }
        return entry
    }

    private func begin(_ scheduler: inout DeliveryScheduler, at time: UInt64 = start) -> [Int] {
        scheduler.begin(at: time, Everybody()).map { id(0).distance(to: $0.entry.id) }
    }

    /// - Parameter status: 0 if the instance is unreachable.
    private func finish(
        _ scheduler: inout DeliveryScheduler, _ number: Int, _ status: Int = 202, at time: UInt64 = start
    ) {
        guard let entry = scheduler.entries[id(number)] else { return }
        scheduler.finish(.deliver(entry, to: "b"), status == 0 ? .silence : .answered(status: status), at: time)
    }

    @Test("several Accepts go out together, and a later post waits for them")
    func together() {
        let entries = [entry(1, to: "x"), entry(2, to: "y"), entry(3, to: "z"), entry(4, to: nil)]
        var scheduler = DeliveryScheduler(entries, [], [])
        #expect(begin(&scheduler) == [1, 2, 3])
        finish(&scheduler, 2)
        finish(&scheduler, 3, 500)
        #expect(begin(&scheduler).isEmpty)
        // If this server died now, the next one would send all of them again.
        _ = scheduler.record(at: Self.start)
        scheduler.recorded(true)
        #expect(scheduler.position < id(1))
        finish(&scheduler, 1)
        #expect(begin(&scheduler) == [3])
        finish(&scheduler, 3)
        #expect(begin(&scheduler) == [4])
        finish(&scheduler, 4)
        _ = scheduler.record(at: Self.start)
        scheduler.recorded(true)
        #expect(scheduler.position == id(4) && scheduler.hosts.isEmpty)
    }

    @Test("two responses to one actor keep their order")
    func order() {
        var scheduler = DeliveryScheduler([entry(1, to: "x"), entry(2, .reject, to: "x")], [], [])
        #expect(begin(&scheduler) == [1])
        finish(&scheduler, 1)
        #expect(begin(&scheduler) == [2])
    }

    @Test("follows of different actors are sent concurrently, and those of the same actor stay in order")
    func follows() {
        let entries = [entry(1, .follow, to: "x"), entry(2, .undoFollow, to: "y"), entry(3, .undoFollow, to: "x")]
        var scheduler = DeliveryScheduler(entries, [], [])
        #expect(begin(&scheduler) == [1, 2])
        for number in 1...2 { finish(&scheduler, number) }
        #expect(begin(&scheduler) == [3])
    }

    @Test("a thousand actors of one instance get their Accepts eight at a time")
    func many() {
        var scheduler = DeliveryScheduler((1...1_000).map { entry($0, to: "\($0)") }, [], [])
        var (rounds, sent) = (0, Set<Int>())
        while case let begun = begin(&scheduler), !begun.isEmpty {
            rounds += 1
            for number in begun {
                #expect(sent.insert(number).inserted)
                finish(&scheduler, number)
            }
        }
        #expect(sent.count == 1_000 && rounds <= 1_000 / FederationLimits.followsAtOnce + 10)
    }

    @Test("an unreachable instance gets single attempts until it responds")
    func silence() {
        var scheduler = DeliveryScheduler((1...20).map { entry($0, to: "\($0)") }, [], [])
        for number in begin(&scheduler) { finish(&scheduler, number, 0) }
        let later = Self.start + 2 * Self.minute
        #expect(begin(&scheduler, at: later) == [1])
        finish(&scheduler, 1, at: later)
        #expect(begin(&scheduler, at: later).count == FederationLimits.followsAtOnce)
    }
}
