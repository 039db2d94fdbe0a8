import ByteCoding
import Testing
import TupleFiles

@testable import TupleSpace

private func absent(_ fields: [TemplateField], in space: String = "blog") -> Transaction.Step {
    .absent(space: space, .init(fields.map { .plain($0) }))
}

private let scan = absent([.any, .any, .prefix("z")])
private let go = Operation.write(space: "jobs", tuple: Tuple([.string("go")]))

private func steps(_ count: Int, of step: Transaction.Step = scan, waits: Bool = false) -> Operation {
    let guarded: Transaction.Guard = waits ? .read(space: "jobs", .init([.plain(.literal(.string("go")))])) : .always
    return .statement(
        Transaction([.init(guarded, Array(repeating: step, count: count))], timeout: waits ? .forever : .none))
}

extension TestSite {
    /// A site with policies, on which ann and bob have posted in turn, each in a topic of their own.
    fileprivate static func with(posts: Int, bytes: Int = 10, level: UInt32 = FeatureLevels.workBudget) throws
        -> TestSite
    {
        let site = try TestSite(level: level)
        site.send(.setPolicy(space: "other", Policy()), as: "!")
        for number in 0..<posts {
            let name = Value.string(users[number % 2])
            site.send(.write(space: "blog", tuple: Tuple([name, name, .string(String(repeating: "a", count: bytes))])))
        }
        return site
    }

    /// The failures among the replies of the last entry, and nil for each other reply.
    fileprivate var failed: [Failure?] {
        lastApplied.outcomes.map { outcome in
            lastApplied.bytes.bytes[outcome.range].withUnsafeBytes { bytes in
                var reader = ByteReader(bytes)
                return try! Reply(from: &reader).failure
            }
        }
    }

    fileprivate func failures(of operation: Operation, as user: String = "ann") -> [Failure?] {
        send(operation, as: user, keeps: true)
        #expect(difference == nil)
        return failed
    }

    fileprivate func reads(_ operation: Operation) -> Int? {
        machine.fileReads(of: batch(operation), atMost: 500)
    }
}

@Suite("The budget of work")
struct WorkBudgetTests {
    @Test("All steps together examine 200,000 posts and no more, also after a wait", arguments: [false, true])
    func examined(waits: Bool) throws {
        for (count, failure) in [(500, nil), (501, Failure.templateTooBroad)] {
            let site = try TestSite.with(posts: 400, bytes: 1_500)
            var failures = site.failures(of: steps(count, waits: waits))
            if waits { failures += site.failures(of: go, as: "bob") }
            #expect(failures == (waits ? [failure, nil] : [failure]))
            #expect(site.lastApplied.costlyCallers.map(\.name) == ["ann"])
        }
    }

    @Test("Entries below feature level 11 have no budget, and are left to another thread")
    func oldEntries() throws {
        let site = try TestSite.with(posts: 400, level: 10)
        #expect(site.reads(steps(1_000)) == nil && site.reads(go) == 0)
        #expect(site.failures(of: steps(1_000)) == [nil])
        #expect(site.failures(of: steps(1_000, waits: true)) == [])
        _ = try site.snapshot()
        try site.restart()
        #expect(site.reads(go) == nil)
        #expect(site.failures(of: go, as: "bob") == [nil, nil])
        #expect(site.reads(go) == 0 && site.machine.work.shares.isEmpty)
    }

    @Test("In memory, the transactions of visitors and tokens get a trial, and those of the servers' gateways do not")
    func trials() throws {
        let site = try TestSite.with(posts: 400)
        let digest = try #require(TokenDigest(String(repeating: "a", count: 64)))
        site.send(.setToken(TokenRecord(digest: digest, user: "ann")), as: "!")
        for (caller, reads) in [(Credential.anonymous, nil), (.token(digest), nil), (.user("ann"), 0)] {
            #expect(site.machine.fileReads(of: site.batch(steps(400), as: caller.text), atMost: 500) == reads)
        }
    }

    @Test("A used share refuses only its caller's costly commands, outlives a restart, and returns")
    func shares() throws {
        let site = try TestSite.with(posts: 400)
        #expect(site.failures(of: steps(200)) == [nil])
        try site.moveAll()
        try site.restart()
        let keyed = Operation.keyed(key: "k", digest: [UInt8](repeating: 1, count: 32), steps(2))
        #expect(site.failures(of: keyed) == [.shareOfWorkIsUsed])
        let refused = site.lastSequence
        #expect(site.lastApplied.work < 2 * Limits.freeWork)
        #expect(site.failures(of: steps(3, of: absent([.literal(.string("eve")), .any, .any]))) == [nil])
        #expect(site.failures(of: steps(2), as: "bob") == [nil] && site.failures(of: steps(2), as: "!") == [nil])
        site.time += WorkShares.longestWaitSeconds * 1_000
        _ = site.repeated(refused, keyed)
        #expect(site.failed == [nil] && site.difference == nil)
    }

    @Test("One caller's waiters leave the budget to others, and a refused one can be sent again")
    func manyWaiters() throws {
        let site = try TestSite.with(posts: 400)
        for _ in 0..<5 { site.send(steps(300, waits: true), keeps: true) }
        let refused = site.lastSequence
        site.send(steps(300, waits: true), as: "bob", keeps: true)
        site.send(steps(300, waits: true), as: "!", keeps: true)
        let used = [Failure?](repeating: .shareOfWorkIsUsed, count: 4)
        #expect(site.failures(of: go, as: "bob") == [nil] + used + [nil, .wokenWithoutBudget, nil])
        #expect(site.lastApplied.work < Limits.workPerCommand + Limits.freeWork)
        site.time += WorkShares.longestWaitSeconds * 1_000
        _ = site.repeated(refused, steps(300, waits: true))
        #expect(site.failed == [nil])
    }

    @Test("Literals whose lists never meet cost the same in memory and in the file")
    func leaps() throws {
        let site = try TestSite.with(posts: 600)
        try site.perform(site.snapshot(keeping: site.machine.movableBytes / 2))
        while site.machine.hasCopies { site.machine.evict(atMost: 1_000) }
        #expect((1..<600).contains(site.machine.tuplesInFile))
        let step = absent([.literal(.string("ann")), .literal(.string("bob")), .any])
        #expect(site.failures(of: steps(1, of: step)) == [nil])
        #expect(site.failures(of: steps(1_000, of: step)) == [.tooMuchWork])
    }

    @Test("A thousand equal takes examine each tuple about once")
    func equalSteps() throws {
        let site = try TestSite.with(posts: 1_000)
        let take = Transaction.Step.take(space: "blog", .init([.plain(.any), .plain(.any), .plain(.any)]))
        #expect(site.failures(of: steps(1_000, of: take)) == [nil])
        #expect(site.machine.tupleCount == 0 && site.lastApplied.work < Limits.workPerCommand / 50)
    }

    @Test("Searches jump over the deleted rows that an earlier one has passed")
    func deletedRows() throws {
        let site = try TestSite.with(posts: 1_001)
        try site.moveAll()
        site.send(.takeAll(space: "blog", template: Template([.any, .any, .any]), page: Page(limit: 1_000)))
        #expect(try #require(site.reads(steps(50))) < 200)
        #expect(site.failures(of: steps(50)) == [nil])
        #expect(site.failures(of: steps(1, of: absent([.any, .any, .any]))).map { $0?.code } == [.statementFailed])
    }

    @Test("A slow regex is refused before it runs, in a take and in a waiter; the write stands")
    func regex() throws {
        let site = try TestSite.with(posts: 0)
        func take(_ regex: String) -> Operation {
            .take(space: "jobs", template: Template([.regex(regex)]), timeout: .forever, holds: false)
        }
        let text = Tuple([.string(String(repeating: "ab", count: 500_000))])
        #expect(site.failures(of: take("a[ab]{255}c")) == [] && site.reads(go) == nil)
        #expect(site.failures(of: .write(space: "jobs", tuple: text), as: "bob") == [.tooMuchWork, nil])
        #expect(site.failures(of: take("a[ab]{255}c")) == [.tooMuchWork])
        #expect(site.failures(of: take("^a.*b$")) == [nil])
        // This one is quick once it is compiled, which takes seconds.
        let wide = "^([^" + String(repeating: "😀", count: 55) + "]{240}){4}"
        site.send(.write(space: "jobs", tuple: Tuple([.string("a"), .string("b")])))
        #expect(site.failures(of: steps(1, of: absent([.regex(wide), .regex(wide)], in: "jobs"))) == [.tooMuchWork])
    }

    @Test(
        "Alternatives, optional parts, and classes that overlap with other parts are choices",
        arguments: [
            ("cat|dog|bird", 1), (#"^\d{4}-[a-f]{32}$"#, 0), (#"\w+@\w+\.org"#, 2), ("a(a|b){20}", 20), ("x?.{3}", 4),
            ("[0-9a-f]{32}", 0), ("^[a-z0-9_-]{1,32}$", 1), (#"\d{4}-\d\d"#, 0), ("a[ab]{20}", 20),
            ("[ab][b-é]{9}", 10), ("", 0),
        ])
    func choices(regex: String, count: Int) {
        #expect(Array(regex.utf8).withUnsafeBytes { RegexShape(of: $0).choices } == count)
    }

    @Test("Taking and releasing a large tuple over and over uses up the share")
    func largeTuple() throws {
        let site = try TestSite.with(posts: 0)
        site.send(.write(space: "jobs", tuple: Tuple([.bytes(Array(repeating: 0, count: 1_000_000))])))
        let take = Operation.reserve(
            space: "jobs", template: Template([.any]), timeout: .none, reservationMilliseconds: 1)
        #expect((0..<200).contains { _ in site.send(take)?.failure == .shareOfWorkIsUsed })
    }

    @Test("Large variables and long lists are charged by their size")
    func sizes() throws {
        let site = try TestSite.with(posts: 0)
        site.send(.write(space: "jobs", tuple: Tuple([.string(String(repeating: "a", count: 900_000))])))
        let copies = Transaction.Step.absent(space: "jobs", .init(Array(repeating: .known(.formal(0)), count: 10)))
        let transaction = Transaction([
            .init(.read(space: "jobs", .init([.bind(0, nil)])), Array(repeating: copies, count: 100))
        ])
        #expect(site.failures(of: .statement(transaction)) == [.tooMuchWork])
        site.send(.write(space: "jobs", tuple: Tuple([.list(Array(repeating: .null, count: 100_000)), .int(1)])))
        #expect(site.failures(of: steps(1, of: absent([.any, .type(.string)], in: "jobs")), as: "bob") == [nil])
        #expect(site.lastApplied.work > 100_000)
    }

    @Test(
        "A write examines the same waiters after a restart, also across the upgrade", arguments: [10, 11] as [UInt32])
    func sameWaiters(level: UInt32) throws {
        let site = try TestSite.with(posts: 0, level: level)
        // The second waiter is indexed by its second literal, because the first waiter has the other.
        for timeout in [Timeout.milliseconds(50), .forever] {
            let template = Template([.literal(.int(1)), .literal(.int(2))])
            site.send(.take(space: "jobs", template: template, timeout: timeout, holds: false), keeps: true)
        }
        site.time += 100
        site.send(go, as: "bob")
        _ = try site.snapshot()
        try site.restart()
        site.lead(.raiseLevel(11))
        #expect(site.failures(of: .write(space: "jobs", tuple: Tuple([.int(1), .int(3)]))) == [nil])
        #expect(site.machine.waiterCount == 1)
    }
}
