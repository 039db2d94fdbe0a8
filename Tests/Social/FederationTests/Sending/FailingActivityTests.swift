import Simulation
import TestIDs
import Testing
import TupleSpace

@testable import Federation

/// A scheduler, its records, and one instance without a shared inbox.
private final class World: Recipients {
    struct Request: Hashable {
        var entry: TupleID
        var inbox: String
    }

    static let period: UInt64 = 300_000

    var inboxes = ["0"]
    /// The requests that the instance takes in each period.
    var rate = Int.max
    var response: (Request) -> DeliveryOutcome = { _ in .answered(status: 202) }
    /// Runs after each group of tasks.
    var disturb: (World) -> Void = { _ in }
    private(set) var (tried, accepted) = ([Request](), [Request]())
    private(set) var space = DeliverySpace()
    private var entries: [OutboxEntry] = []
    private var scheduler = DeliveryScheduler([], [], [])
    private var used: [UInt64: Int] = [:]
    private var now = period

    func hosts(for entry: OutboxEntry) -> Set<String> { ["b"] }
    func isRecipient(_ host: String, of entry: OutboxEntry) -> Bool { true }
    func prerequisites(of entry: OutboxEntry) -> [Matter] { [entry.matter] }

    @discardableResult
    func add(_ action: OutboxEntry.Action, _ object: Int) -> TupleID {
        let id = TupleID(UInt64(entries.count + 1))
        let entry = OutboxEntry(action, by: "ada", isByServer: true, id: id, object: TupleID(UInt64(object)))
        entries.append(entry)
        scheduler.add(entry)
        return id
    }

    func failWrite(isCommitted: Bool) {
        let steps = scheduler.record(at: now)
        if isCommitted { space.apply(steps) }
        scheduler.recorded(false)
    }

    func restart() {
        while case let steps = scheduler.record(at: now), !steps.isEmpty {
            space.apply(steps)
            scheduler.recorded(true)
        }
        scheduler = DeliveryScheduler(entries, space.hosts, space.late, space.reached)
    }

    func run(seconds: UInt64) {
        let end = now + seconds * 1_000
        while now < end {
            let tasks = scheduler.begin(at: now, self)
            tasks.forEach(perform)
            if tasks.isEmpty { now = min(end, max(now + 1, scheduler.nextDue ?? end)) } else { disturb(self) }
        }
    }

    private func perform(_ task: DeliveryScheduler.DeliveryTask) {
        var attempt = InboxAttempt(inboxes: inboxes, substitutes: [], receipts: scheduler.receipts(for: task))
        while let inbox = attempt.next() {
            let request = Request(entry: task.entry.id, inbox: inbox)
            let count = used[now / Self.period, default: 0] + 1
            used[now / Self.period] = count
            let outcome =
                count > rate ? .answered(status: 429, pause: Self.period - now % Self.period) : response(request)
            tried.append(request)
            if outcome.isAcceptance { accepted.append(request) }
            if let receipt = attempt.finish(inbox, outcome) { scheduler.add(receipt, for: task) }
        }
        scheduler.finish(task, attempt.outcome, at: now)
    }
}

@Suite("Activities that fail, or reach only some inboxes")
struct FailingActivityTests {
    @Test("hold up no others, use up no rate limit, and survive a restart", arguments: [17, 500])
    func many(count: Int) {
        let world = World()
        for number in 1...count { world.add(.post, number) }
        let message = world.add(.post, 0)
        world.response = { .answered(status: $0.entry == message ? 202 : 500) }
        world.run(seconds: 1)
        #expect(world.accepted.map(\.entry) == [message])
        world.restart()
        #expect(world.space.late.count == count)
        world.run(seconds: 300)
        #expect((2...31).contains(world.tried.count - count))
    }

    @Test(
        "are replaced by a deletion, or by a successor that needs none of them",
        arguments: [
            [.post, .edit, .pin, .revokeQuote, .requestQuote, .delete], [.refresh, .edit, .edit], [.like, .undoLike],
            [.profile, .profile, .deleteAccount], [.pin, .unpin],
        ] as [[OutboxEntry.Action]])
    func replaced(actions: [OutboxEntry.Action]) {
        let (world, last) = (World(), TupleID(UInt64(actions.count)))
        world.response = { .answered(status: $0.entry == last ? 202 : 500) }
        for action in actions {
            world.add(action, 7)
            world.run(seconds: 1)
        }
        world.restart()
        #expect(world.accepted.map(\.entry) == [last] && world.space.late.isEmpty)
    }

    @Test(
        "do not hold up an edit if they are of another kind",
        arguments: [.pin, .revokeQuote, .requestQuote] as [OutboxEntry.Action])
    func otherKinds(action: OutboxEntry.Action) {
        let world = World()
        let (failing, edit) = (world.add(action, 7), world.add(.edit, 7))
        world.response = { .answered(status: $0.entry == failing ? 500 : 202) }
        world.run(seconds: 1)
        #expect(world.accepted.map(\.entry) == [edit])
    }

    @Test("are overtaken after two hours, but keep their order after an outage", arguments: [false, true])
    func overtaken(isOutage: Bool) {
        let world = World()
        let (block, undo) = (world.add(.block, 7), world.add(.undoBlock, 7))
        world.response = { .answered(status: isOutage || $0.entry == block ? 500 : 202) }
        world.run(seconds: 3 * 3_600)
        world.response = { _ in .answered(status: 202) }
        world.run(seconds: 86_400)
        #expect(world.accepted.map(\.entry) == (isOutage ? [block, undo] : [undo]))
    }

    @Test(
        "hold up nothing at the other inboxes if one is broken",
        arguments: [DeliveryOutcome.silence, .answered(status: 500)])
    func brokenInbox(outcome: DeliveryOutcome) {
        let world = World()
        world.inboxes = ["broken", "sound"]
        world.response = { $0.inbox == "broken" ? outcome : .answered(status: 202) }
        let all = [world.add(.post, 1), world.add(.post, 2), world.add(.edit, 1)]
        world.run(seconds: 5)
        #expect(world.accepted.map(\.entry) == all)
    }

    @Test(
        "reach each inbox once, despite rate limits, failed writes and restarts",
        arguments: 1...24 as ClosedRange<UInt64>)
    func seeded(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        func draw(_ count: Int) -> Int { Int(random.next() % UInt64(count)) }
        let world = World()
        world.inboxes = (0..<[1, 3, 70][draw(3)]).map { "\($0)" }
        world.rate = [40, 300][draw(2)]
        var (unreadable, wanted, deletions) = (Set<TupleID>(), [Int: [TupleID]](), [TupleID: [TupleID]]())
        var isFlaky = true
        world.response = { request in
            if isFlaky, draw(10) == 0 { return draw(2) == 0 ? .silence : .answered(status: 500) }
            return .answered(status: unreadable.contains(request.entry) ? 500 : 202)
        }
        world.disturb = { world in
            if draw(4) == 0 { world.failWrite(isCommitted: draw(2) == 0) }
            if draw(4) == 0 { world.restart() }
        }
        for post in 1...(world.inboxes.count > 3 ? 4 : 24) {
            wanted[post] = [world.add(.post, post)]
            if draw(2) == 0 { unreadable.insert(world.add(.pin, post)) }
            if draw(3) == 0 { wanted[post]?.append(world.add(.edit, post)) }
            world.run(seconds: UInt64(draw(200)))
            guard draw(4) == 0 else { continue }
            let deletion = world.add(.delete, post)
            deletions[deletion] = wanted.updateValue([deletion], forKey: post)
        }
        isFlaky = false
        world.run(seconds: 86_400)
        world.restart()
        #expect(Set(world.accepted).count == world.accepted.count)
        for entry in wanted.values.joined() {
            #expect(world.accepted.filter { $0.entry == entry }.count == world.inboxes.count, "activity \(entry)")
        }
        for (deletion, replaced) in deletions {
            #expect(!world.tried.drop { $0.entry != deletion }.contains { replaced.contains($0.entry) })
        }
        #expect(unreadable.isSuperset(of: world.space.late.map(\.entry)))
    }
}
