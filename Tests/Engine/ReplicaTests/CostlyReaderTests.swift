import ByteCoding
import Raft
import Testing
import TupleSpace

@testable import Replica

@Suite("Costly reads and subscriptions")
struct CostlyReaderTests {
    private static let (ann, eve) = (Credential.user("ann"), Credential.user("eve"))
    /// Its price for `large` is about 600 ms.
    private static let slow = Template([.any, .regex("a[ab]{200}c|needle")])
    /// Each of its characters leads to a new state.
    private static let large = {
        var random = SplitMix(seed: 1)
        return String((0..<200_000).map { _ in random.next() & 1 == 0 ? "a" : "b" })
    }()

    /// A single server with a policy, whose other threads work only when the test says so.
    private func world(read: Rule = .everybody, _ change: (inout ReplicaSettings) -> Void = { _ in }) -> World {
        var world = World(1) { change(&$0) }
        world.elect()
        world.open(0)
        world.command(0, .setPolicy(space: "s", Policy(read: read)), 1, caller: "!")
        world.settle()
        world.servers[0].longReadsAreSlow = true
        return world
    }

    private func add(_ number: Int64, _ text: String, to world: inout World) {
        world.command(0, .write(space: "s", tuple: Tuple([.int(number), .string(text)])), UInt64(number) + 10)
        world.settle()
    }

    private func subscribe(
        _ world: inout World, _ template: Template?, as credential: Credential, after position: Position? = nil
    ) -> RequestToken {
        let token = world.token()
        world.pass(0) { $0.subscribe(token, space: "s", template: template, after: position, as: credential) }
        return token
    }

    private func finish(_ world: inout World) {
        for _ in 0..<50 {
            world.pass(0)
            world.answerLongReads(0)
        }
    }

    private func named(_ world: World) -> [String] {
        world.servers[0].notices.compactMap { if case .costlyReader(let name) = $0 { name } else { nil } }
    }

    @Test("A slow expression for one large tuple holds up neither the replica nor other people's long queries")
    func costlyLane() {
        var world = world { $0.tuplesPerAnswer = 2 }
        for number in 1...4 as ClosedRange<Int64> { add(number, number == 1 ? Self.large + "needle" : "", to: &world) }
        let costly = world.query(0, .read(space: "s", template: Self.slow), .local, as: Self.eve)
        world.answerLongReads(0)
        let running = world.servers[0].longReads
        #expect(world.reply(0, costly) == nil && running.map(\.lane) == [.costly] && named(world) == ["eve"])
        world.servers[0].longReads = []
        let long = world.query(0, .count(space: "s", template: Template([.type(.int), .any])), .local, as: Self.ann)
        world.answerLongReads(0)
        #expect(world.reply(0, long) == .count(4))
        world.servers[0].longReads = running
        finish(&world)
        #expect(world.found(0, costly) == 1)
    }

    @Test("A query beyond the limit of work fails, and never seems to have found nothing; an operator's has no limit")
    func tooMuchWork() {
        var world = world { $0.workPerQuery = 200_000_000 }
        add(1, Self.large + "needle", to: &world)
        let queries: [Query] = [
            .read(space: "s", template: Self.slow), .count(space: "s", template: Self.slow),
            .readAll(space: "s", template: Self.slow, page: Page(limit: 5)),
        ]
        let tokens = queries.map { world.query(0, $0, .local, timeout: .forever, as: Self.eve) }
        let operators = world.query(0, queries[1], .local, as: .operator)
        finish(&world)
        #expect(tokens.allSatisfy { world.failure(0, $0) == .templateTooBroad && world.replyCount(0, $0) == 1 })
        #expect(world.reply(0, operators) == .count(1) && world.servers[0].replica.watchCount == 0)
    }

    @Test("The rights for a very long field are decided on another thread, with the same result")
    func costlyRights() {
        var world = world(read: Rule([[.fieldIsCaller(1)]])) { $0.workPerAnswer = 1_000_000 }
        add(1, Self.large, to: &world)
        add(2, "ann", to: &world)
        let token = world.query(0, .read(space: "s", template: Template([.any, .any])), .local, as: Self.ann)
        let events = subscribe(&world, nil, as: Self.ann, after: Position(index: 0, ordinal: 0))
        #expect(world.reply(0, token) == nil && world.events(0, events).isEmpty)
        finish(&world)
        #expect(world.found(0, token) == 2 && world.events(0, events) == [2])
    }

    @Test("A pass does a bounded amount of work for queries, and a flood of them waits behind other people's")
    func turns() {
        var world = world { $0.readWorkPerPass = 1 }
        var query = ByteWriter()
        read().encode(into: &query)
        let flood = (0..<30).map { _ in world.token() }
        world.pass(0) { replica in
            for token in flood {
                query.bytes.withUnsafeBytes {
                    replica.query(token, query: $0, consistency: .local, timeout: .none, as: Self.eve)
                }
            }
        }
        let other = world.query(0, read(), .local, as: Self.ann)
        for _ in 0..<2 { world.pass(0) }
        #expect(world.reply(0, other) == .noMatch && flood.count { world.reply(0, $0) != nil } == 3)
        finish(&world)
        #expect(flood.allSatisfy { world.reply(0, $0) == .noMatch })
    }

    @Test(
        "One reader gets half of the places and of the bytes for listeners, and gets them back", arguments: [1, 10_000])
    func shares(bytes: Int) {
        var world = world {
            if bytes == 1 {
                ($0.maximumWatches, $0.maximumSubscriptions) = (8, 8)
            } else {
                $0.maximumListenerBytes = 80_000
            }
        }
        let template = Template([.prefix(String(repeating: "x", count: bytes))])
        func listen(as credential: Credential) -> [RequestToken] {
            [
                world.query(0, .read(space: "s", template: template), .local, timeout: .forever, as: credential),
                subscribe(&world, template, as: credential),
            ]
        }
        func failures(_ tokens: [RequestToken]) -> [Failure.Code] {
            tokens.compactMap { world.failure(0, $0) ?? world.servers[0].ended[$0]?.code }
        }
        let held = (0..<4).flatMap { _ in listen(as: Self.eve) }
        #expect(failures(listen(as: Self.eve)) == [.busy, .busy] && named(world) == ["eve"])
        #expect(failures(listen(as: Self.ann)).isEmpty)
        for token in held { world.pass(0) { $0.forget(token) } }
        #expect(failures(listen(as: Self.eve)).isEmpty)
    }

    @Test(
        "Costly listeners fall behind others, and then get every event once and in order, also of a tuple that is gone")
    func costlyListeners() {
        var world = world()
        let costly = subscribe(&world, Self.slow, as: Self.eve)
        let waiting = world.query(0, .read(space: "s", template: Self.slow), .local, timeout: .forever, as: Self.eve)
        let plain = subscribe(&world, nil, as: Self.ann)
        add(1, Self.large, to: &world)
        add(2, "needle", to: &world)
        world.command(
            0, .take(space: "s", template: Template([.literal(.int(2)), .any]), timeout: .none, holds: false), 2)
        world.run(milliseconds: 50)
        #expect(world.events(0, plain) == [1, 2, 2] && world.servers[0].longReads.map(\.lane) == [.events])
        #expect(world.events(0, costly).isEmpty && world.reply(0, waiting) == nil && named(world) == ["eve"])
        finish(&world)
        add(3, "needle", to: &world)
        #expect(world.events(0, costly) == [2, 2, 3])
        #expect(world.found(0, waiting) == 2 && world.replyCount(0, waiting) == 1)
    }

    @Test("One write reaches only as many listeners of a reader at once as their budget allows, and the others later")
    func manyListeners() {
        var world = world { $0.listenerWorkPerPass = 10_000 }
        let many = (0..<100).map { _ in subscribe(&world, nil, as: Self.eve) }
        let other = subscribe(&world, nil, as: Self.ann)
        add(1, "", to: &world)
        #expect(world.events(0, other) == [1] && named(world) == ["eve"])
        add(2, "", to: &world)
        finish(&world)
        #expect(many.allSatisfy { world.events(0, $0) == [1, 2] })
    }

    @Test("A waiting read that has not seen all events by its timeout gets busy, and not no-match")
    func behindAtTimeout() {
        var world = world()
        let waiting = world.query(
            0, .read(space: "s", template: Self.slow), .local, timeout: .milliseconds(100), as: Self.eve)
        add(1, Self.large + "needle", to: &world)
        world.run(milliseconds: 5_000)
        finish(&world)
        #expect(world.failure(0, waiting) == .busy && world.replyCount(0, waiting) == 1)
    }

    @Test("A subscriber that resumes gets large events in pages of bounded size")
    func largePages() {
        var world = world()
        for number in 1...12 as ClosedRange<Int64> { add(number, Self.large, to: &world) }
        let token = subscribe(&world, nil, as: Self.eve, after: Position(index: 0, ordinal: 0))
        finish(&world)
        #expect(world.servers[0].batches[token]?.map(\.events.count) == [6, 6])
    }

    @Test("A server that has sent a command twice does not promise with busy that it will not be done")
    func busyForOneCopy() {
        var world = World(3)
        let leader = world.elect()
        let follower = world.followers[0]
        world.open(leader)
        world.command(leader, .setPolicy(space: "s", Policy()), 1, caller: "!")
        world.command(leader, .write(space: "s", tuple: Tuple([.int(1), .string(Self.large)])), 2)
        let take = Operation.take(space: "s", template: Self.slow, timeout: .none, holds: false)
        world.command(leader, take, 3)
        world.run(milliseconds: 100)
        let (once, twice) = (world.command(follower, take, 4), world.command(follower, take, 5))
        let key = CommandKey(session: SessionID(1), sequence: 5)
        world.pass(follower) { replica in
            if let pending = replica.commands.pending[key] { replica.sendAgain(key, pending) }
        }
        world.run(milliseconds: 100)
        #expect(world.failure(follower, once) == .busy && world.failure(follower, twice) == .outcomeUnknown)
    }

    @Test("A command that got busy for its work is done once when it is repeated under the same number")
    func repeatedAfterBusy() {
        var world = world()
        for number in 1...3 as ClosedRange<Int64> { add(number, Self.large + "needle", to: &world) }
        func take(_ sequence: UInt64) -> RequestToken {
            let token = world.command(0, .take(space: "s", template: Self.slow, timeout: .none, holds: false), sequence)
            world.settle()
            return token
        }
        let (first, refused) = (take(2), take(3))
        #expect(world.found(0, first) == 1 && world.failure(0, refused) == .busy)
        world.run(milliseconds: 20_000, step: 100)
        let (again, copy) = (take(3), take(3))
        #expect(world.found(0, again) == 2 && world.found(0, copy) == 2)
    }
}
