import Testing

@testable import TupleSpace

@Suite("The limits of members' records")
struct RecordLimitTests {
    enum Way: CaseIterable {
        case write, leased, keyed, replace, step, replacingStep, delayed, variables, waiting, lastWill, throughServer
        case job
    }

    private static let space = "relations"
    private static let like: [Value] = ["favourite", "bob", 7, "ann"]
    /// One kind that may move to the disk, and one that stays in memory.
    private static let counted: [(fields: [Value], limit: Int)] = [(like, 20), (["alias", "bob", "a", "b"], 200)]

    private func site(level: UInt32 = FeatureLevels.recordLimits, with count: Int = 0, of fields: [Value] = like)
        -> TestMachine
    {
        var test = TestMachine(level: level)
        let owners = Rule([[.fieldIsCaller(1), .user(Credential.serverName)]])
        test.setPolicy(Policy(write: owners, read: owners, take: owners), of: Self.space)
        for _ in 0..<count { test.send(.write(space: Self.space, tuple: Tuple(fields)), as: Credential.serverName) }
        return test
    }

    private func step(_ fields: [Value]) -> Transaction.Step {
        .write(space: Self.space, .init(fields.map { .value($0) }), lease: .forever)
    }

    private func transaction(_ steps: [Transaction.Step]) -> Operation {
        .statement(Transaction([.init(.always, steps)]))
    }
    private func template(_ fields: [Value]) -> Template { Template(fields.map { .literal($0) }) }

    private func count(_ fields: [Value], _ test: TestMachine) -> Reply {
        test.machine.answer(.count(space: Self.space, template: template(fields)), as: .user("bob"))
    }

    /// - Parameter fields: four fields.
    /// - Returns: the refusal, if bob cannot store the tuple.
    private func store(_ fields: [Value], by way: Way, _ test: inout TestMachine) -> Failure? {
        let (space, tuple) = (Self.space, Tuple(fields))
        let values = Transaction.TupleExpression(fields.map { .value($0) })
        let other = test.write("other", "bob", in: space, as: "bob")
        let copy = Transaction.Alternative(
            .take(space: "s", .init((0..<4).map { .bind($0, nil) })),
            [.write(space: space, .init((0..<4).map { .formal($0) }), lease: .forever)])
        if way == .variables { test.send(.write(space: "s", tuple: tuple)) }
        var ticket: Value?
        if way == .job {
            test.write("job", "a", in: "q jobs")
            test.send(.job(JobRequest(.release, queue: "q")))
            ticket = TestQueue.fields(test.send(.job(JobRequest(.take, queue: "q", ["worker": "w"]))))["ticket"]
        }
        let operation: Operation =
            switch way {
            case .job: .job(JobRequest(.finish, queue: "q", ["ticket": ticket], steps: [step(fields)]))
            case .write, .throughServer: .write(space: space, tuple: tuple)
            case .leased: .writeLeased(space: space, tuple: tuple, leaseMilliseconds: 5_000)
            case .keyed: .keyed(key: "k\(test.sequence)", digest: [1], .write(space: space, tuple: tuple))
            case .replace: .replace(space: space, id: other, tuple: tuple)
            case .step: transaction([step(fields)])
            case .replacingStep:
                transaction([.read(space: space, .init([.plain("other"), .plain("bob")])), .replace(step: 1, values)])
            case .delayed:
                transaction([.writeHidden(space: space, values, lease: .forever, until: .after(milliseconds: 9))])
            case .variables, .waiting: .statement(Transaction([copy], timeout: .forever))
            case .lastWill: .leave([FailureTuple(tuple, to: space)])
            }
        let session = 100 + test.sequence
        test.harness.open(session)
        let caller = way == .throughServer ? Credential.server(chargingTo: "bob").text : "bob"
        var reply = test.send(operation, as: caller, session: session)
        if way == .waiting {
            test.send(.write(space: "s", tuple: tuple))
            reply = test.outcome(test.sequence - 1, session: session)
        }
        if way == .lastWill { test.harness.apply(0, 0, .expireSessions([SessionID(session)])) }
        return reply?.failure
    }

    @Test("No way in stores an oversized record", arguments: Way.allCases)
    func size(way: Way) {
        for (bytes, isRefused) in [(2_000, false), (2_048, true)] {
            var test = site()
            let fields: [Value] = ["favourite", "bob", 7, .string(String(repeating: "x", count: bytes))]
            #expect(store(fields, by: way, &test)?.code == (isRefused ? .tupleTooLarge : nil))
            test.pass(milliseconds: 10)
            #expect(count(fields, test) == .count(isRefused ? 0 : 1))
        }
    }

    @Test("No way in stores one record too many, also after a snapshot", arguments: Way.allCases)
    func number(way: Way) throws {
        for (fields, limit) in Self.counted {
            var test = site(with: limit - 2, of: fields)
            for _ in 0..<2 { #expect(store(fields, by: way, &test) == nil) }
            for machine in [test.machine, try test.harness.restored()] {
                var test = test
                test.harness.machine = machine
                #expect(store(fields, by: way, &test)?.message.hasPrefix("The limit is \(limit) ") == true)
                test.pass(milliseconds: 10)
                #expect(count(fields, test) == .count(UInt64(limit)))
                test.send(.take(space: Self.space, template: template(fields), timeout: .none, holds: false), as: "bob")
                #expect(store(fields, by: .write, &test) == nil)
            }
        }
    }

    @Test("Only servers write their notices", arguments: Way.allCases)
    func writer(way: Way) {
        var test = site()
        #expect(
            store(["closed-boost", "bob", 7, .bool(true)], by: way, &test)?.code
                == (way == .throughServer ? nil : .notAllowed))
    }

    @Test("The records of one transaction count together, and each post has its own limit")
    func together() {
        var test = site()
        #expect(
            test.send(transaction(Array(repeating: step(Self.like), count: 21)), as: "bob")?.failure?.code
                == .notAllowed)
        let likes = (0..<1_000).map { step(["favourite", "bob", .int($0 / 20), "ann"]) }
        #expect(test.send(transaction(likes), as: "bob")?.failure == nil)
        #expect(count(Self.like, test) == .count(20))
    }

    @Test("A reserved record still counts, and an earlier last will adds none beyond the limit")
    func later() {
        for (fields, limit) in Self.counted {
            var test = site(with: limit - 1, of: fields)
            #expect(test.send(.leave([FailureTuple(Tuple(fields), to: Self.space)]), as: "bob", session: 3) == .done)
            #expect(store(fields, by: .write, &test) == nil)
            test.send(
                .reserve(space: Self.space, template: template(fields), timeout: .none, reservationMilliseconds: 5_000),
                as: "bob")
            #expect(store(fields, by: .write, &test)?.code == .notAllowed)
            test.harness.apply(0, 0, .expireSessions([SessionID(3)]))
            #expect(test.harness.applied.refusedLastWills == [Self.space])
            #expect(count(fields, test) == .count(UInt64(limit - 1)))
        }
    }

    @Test("A member who is over a limit keeps the records, and can exchange and remove them")
    func over() {
        for (fields, limit) in Self.counted {
            var test = site(with: limit + 5, of: fields)
            let take = Transaction.Step.take(space: Self.space, .init(fields.map { .plain(.literal($0)) }))
            #expect(
                test.send(transaction([take, step(fields), step(fields)]), as: "bob")?.failure?.code == .notAllowed)
            for steps in [[take, step(fields)], [take]] {
                #expect(test.send(transaction(steps), as: "bob")?.failure == nil)
            }
            #expect(count(fields, test) == .count(UInt64(limit + 4)))
        }
    }

    @Test("Earlier feature levels, clusters without accounts and unknown kinds have no such limits")
    func exempt() {
        let large = Value.string(String(repeating: "x", count: 300_000))
        var plain = site()
        plain.setPolicy(Policy(write: .signedIn), of: Self.space)
        for (test, tag) in [
            (site(level: FeatureLevels.recordLimits - 1), "favourite"), (plain, "favourite"), (site(), "recipe"),
        ] {
            var test = test
            #expect(store([.string(tag), "bob", 7, large], by: .write, &test) == nil)
        }
    }
}
