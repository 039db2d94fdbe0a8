import Testing

@testable import TupleSpace

/// Each test also shows what level 11 does, because its entries must keep their results.
@Suite("Prices follow costs")
struct CountedWorkTests {
    private static let large = Value.string(String(repeating: "x", count: 500_000))

    private func site(level: UInt32, isInDebt: Bool = false) -> TestMachine {
        var test = TestMachine(level: level)
        test.setPolicy(Policy(), of: "other")
        let ann = CallerCounts.key(Array("ann".utf8))
        if isInDebt { test.harness.machine.work.shares.charge(Limits.workPerCommand, to: ann, at: 1_000) }
        return test
    }

    @Test(
        "An everyday pattern costs less than 500 ns for a file name",
        arguments: [#"^uploads/\d{4}/\d{2}/[0-9a-f-]{36}/.*\.pdf$"#, "invoice-[0-9a-f]{32}", "holiday.{0,40}draft"],
        [11, 12] as [UInt32])
    func patterns(pattern: String, level: UInt32) {
        var test = site(level: level)
        for number in 1_000..<1_500 {
            test.write(.string("uploads/2027/01/00000000-0000-0000-0000-00000000\(number)/holiday-\(number).png"))
        }
        #expect(test.send(.take(.regex(pattern)), as: "ann") == .noMatch)
        #expect((test.harness.applied.work < 500 * 500) == (level == 12))
    }

    @Test(
        "A debt refuses no command that only writes what it carries, and does not grow by it",
        arguments: [11, 12] as [UInt32])
    func writes(level: UInt32) {
        let write = Transaction.Step.write(space: "s", .init([.value(1)]), lease: .forever)
        let operations: [Operation] = [
            .statement(
                Transaction([.init(.always, [.write(space: "s", .init([.value(Self.large)]), lease: .forever)])])),
            .keyed(
                key: "k", digest: [], .statement(Transaction([.init(.always, Array(repeating: write, count: 999))]))),
            .job(JobRequest(.add, queue: "q", ["jobs": .list(Array(repeating: "mail", count: 200))])),
            .job(JobRequest(.add, queue: "q", ["job": Self.large, "unique": "u"])),
        ]
        var test = site(level: level, isInDebt: true)
        let debts = test.machine.work.shares.debts.map(\.paidAt)
        for operation in operations {
            #expect(test.send(operation, as: "ann")?.failure == (level == 12 ? nil : .shareOfWorkIsUsed))
        }
        #expect((test.machine.work.shares.debts.map(\.paidAt) == debts) == (level == 12))
    }

    @Test("A costly command leaves its caller's cheap waiters their free work", arguments: [11, 12] as [UInt32])
    func ownWaiter(level: UInt32) {
        var budget = WorkBudget()
        budget.terms = site(level: level).machine.termsOfWork
        Array("ann".utf8).withUnsafeBytes { name in
            let (command, waiter) = (WorkBudget.Payer(name, hasWaited: false), WorkBudget.Payer(name, hasWaited: true))
            func spends(_ work: Int, as payer: WorkBudget.Payer) -> Bool {
                var allowance = budget.allowance(for: payer)
                defer { budget.charge(allowance, to: payer) }
                return allowance.spend(work)
            }
            let results = [
                spends(Limits.workPerCommand, as: command), spends(Limits.freeWork, as: waiter), spends(1, as: waiter),
            ]
            #expect(results == [true, level == 12, false])
        }
    }

    @Test("A worker in debt can end a large job", arguments: [JobVerb.finish, .fail, .release])
    func ending(verb: JobVerb) {
        var test = site(level: 12)
        test.write("job", Self.large, in: "q jobs")
        let job = TestQueue.fields(
            test.send(.job(JobRequest(.take, queue: "q", ["worker": "w", "timeout": 0])), as: "ann"))
        test.harness.machine.work.shares.charge(
            Limits.workPerCommand, to: CallerCounts.key(Array("ann".utf8)), at: 1_000)
        let arguments: JobFields = ["error": verb == .fail ? "no" : nil, "ticket": job["ticket"]]
        #expect(test.send(.job(JobRequest(verb, queue: "q", arguments)), as: "ann")?.failure == nil)
        #expect(test.machine.heldCount == 0)
    }

    @Test("Carried bytes pay for no search, and for no copies of a variable")
    func padding() {
        var test = site(level: 12, isInDebt: true)
        for _ in 0..<100 { test.write("a") }
        let padding = Transaction.Step.write(space: "t", .init([.value(Self.large)]), lease: .forever)
        let search = Transaction.Step.absent(space: "s", .init([.plain(.prefix("z"))]))
        for step in [search, .write(space: "t", .init([.formal(0)]), lease: .forever)] {
            let steps = [padding] + Array(repeating: step, count: step == search ? 40 : 150)
            let transaction = Transaction([.init(.read(space: "s", .init([.bind(0, nil)])), steps)])
            #expect(test.send(.statement(transaction), as: "ann") == .failed(.shareOfWorkIsUsed))
        }
    }

    @Test("Only an entry's first copies are cheap, so that a share still limits its memory")
    func copies() {
        var test = site(level: 12)
        test.write(Self.large)
        for number in stride(from: 100, to: 500, by: 2) as StrideTo<UInt64> {
            test.harness.add(1, number, .take(.any, holds: true), caller: "ann", below: number)
            test.harness.add(1, number + 1, .release(sequence: number), caller: "ann")
        }
        #expect((100..<160).contains(test.harness.commit().count { $0.reply.first != nil }))
        test.send(.take(.any), as: "bob", session: 2)
        #expect(test.harness.applied.work < 500_000)
    }

    @Test("A list is charged by its values", arguments: [11, 12] as [UInt32])
    func lists(level: UInt32) {
        var test = site(level: level)
        test.write(.list([Self.large]), 1)
        #expect(test.send(.take(.type(.list), .type(.string))) == .noMatch)
        #expect((test.harness.applied.work < 1_000) == (level == 12))
    }
}
