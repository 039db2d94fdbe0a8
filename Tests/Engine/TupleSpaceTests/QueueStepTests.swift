import ByteCoding
import Testing

@testable import TupleSpace

/// Tests the features of transactions that queues need: guards that hold, delayed tuples, and sums.
@Suite("A transaction for a queue")
struct QueueStepTests {
    private let jobs = Transaction.TemplateExpression([.plain(.any)])

    private func hold(timeout: Timeout = .none, _ steps: Transaction.Step...) -> TupleSpace.Operation {
        .statement(Transaction([.init(.hold(space: "jobs", jobs), steps)], timeout: timeout))
    }

    private func write(_ value: Value, after milliseconds: UInt64) -> TupleSpace.Operation {
        let step = Transaction.Step.writeHidden(
            space: "jobs", .init([.value(value)]), lease: .forever, until: .after(milliseconds: milliseconds))
        return .statement(Transaction([.init(.always, [step])]))
    }

    @Test("holds a job until the session acknowledges it, releases it or ends")
    func holds() {
        var harness = TestMachine(level: FeatureLevels.queues).harness
        harness.apply(1, 1, .write("a", in: "jobs"))
        let isHeld = harness.reply(1, 2, hold())?.isStatement
        #expect(isHeld == true && harness.machine.heldCount == 1)
        #expect(harness.reply(2, 1, hold()) == .noMatch, "nobody else finds it")
        harness.apply(1, 3, .release(sequence: 2))
        #expect(harness.reply(2, 2, hold())?.isStatement == true)
        harness.apply(2, 3, .endSession)
        #expect(harness.machine.heldCount == 0 && harness.machine.tupleCount == 1)
        #expect(harness.reply(1, 4, hold())?.isStatement == true)
        harness.apply(1, 5, .acknowledge, singles: [4])
        #expect(harness.machine.tupleCount == 0)
    }

    @Test("waits for a job, and still holds it after the server was restored")
    func waits() throws {
        var harness = TestMachine(level: FeatureLevels.queues).harness
        harness.apply(1, 1, hold(timeout: .forever))
        harness.machine = try harness.restored()
        let answers = harness.apply(2, 1, .write("a", in: "jobs"))
        #expect(answers.contains { $0.session == 1 && $0.reply.isStatement })
        harness.machine = try harness.restored()
        #expect(harness.machine.heldCount == 1)
        harness.apply(1, 2, .endSession)
        #expect(harness.reply(2, 2, hold())?.isStatement == true)
    }

    @Test("brings a released job back later, under its id")
    func releasesLater() {
        var harness = TestMachine(level: FeatureLevels.queues).harness
        harness.apply(1, 1, .write("a", in: "jobs"))
        harness.apply(1, 2, hold())
        harness.apply(1, 3, .releaseLater(sequence: 2, milliseconds: 1_000))
        harness.apply(1, 4, .endSession)
        harness.leaseTime += 999
        #expect(harness.reply(2, 1, hold()) == .noMatch, "also without the session")
        harness.leaseTime += 1
        #expect(harness.reply(2, 2, hold())?.isStatement == true)
        #expect(harness.events().map(\.kind) == [.write, .take, .giveBack, .take])
        #expect(Set(harness.events().map(\.tuple.id)).count == 1)
    }

    @Test("writes a job that shows after a time, or at one")
    func showsLater() throws {
        var harness = TestMachine(level: FeatureLevels.queues).harness
        harness.apply(1, 1, write("a", after: 500))
        let step = Transaction.Step.writeHidden(
            space: "jobs", .init([.value("b")]), lease: .forever, until: .at(milliseconds: harness.wallStamp + 800))
        harness.apply(1, 2, .statement(Transaction([.init(.always, [step])])))
        guard
            case .hidden(let hidden, more: false) = harness.machine.answer(.hidden(space: "jobs", after: nil, limit: 9))
        else {
            Issue.record("hidden tuples are listed")
            return
        }
        #expect(hidden.map(\.milliseconds) == [500, 800])
        #expect(harness.machine.answer(.count(space: "jobs", template: Template([.any]))) == .count(0))
        for count in [UInt64(0), 0, 1, 2] {
            #expect(harness.machine.answer(.count(space: "jobs", template: Template([.any]))) == .count(count))
            harness.leaseTime += 300
            harness.wallStamp += 300
            harness.apply(2, count + harness.leaseTime, .acknowledge)
        }
    }

    @Test("shows a job at its time of day after an outage, while a delay goes on where it stood")
    func timeOfDay() throws {
        var harness = TestMachine(level: FeatureLevels.queues).harness
        harness.apply(0, 0, .raiseLevel(FeatureLevels.timesOfDay))
        harness.apply(1, 1, write("a", after: 500))
        let step = Transaction.Step.writeHidden(
            space: "jobs", .init([.value("b")]), lease: .forever, until: .at(milliseconds: harness.wallStamp + 800))
        harness.apply(1, 2, .statement(Transaction([.init(.always, [step])])))
        #expect(harness.machine.nextTimeOfDay == harness.wallStamp + 800)
        for (passed, shown) in [(UInt64(799), UInt64(0)), (1, 1), (60_000, 1)] {
            harness.wallStamp += passed
            harness.apply(2, passed, .acknowledge)
            #expect(harness.machine.answer(.count(space: "jobs", template: Template([.any]))) == .count(shown))
        }
    }

    @Test("adds to a number, unless the field is not a number or the sum would be too large")
    func adds() {
        var harness = TestMachine(level: FeatureLevels.queues).harness
        let template = Transaction.TemplateExpression([.bind(0, nil)])
        func add(_ more: Int64) -> TupleSpace.Operation {
            .statement(
                Transaction([.init(.read(space: "n", template), [.replace(step: 0, .init([.sum(0, more)]))])]))
        }
        harness.apply(1, 1, .write(.int(.max - 2), in: "n"))
        #expect(harness.reply(1, 2, add(2))?.isStatement == true)
        #expect(harness.reply(1, 3, add(1))?.failure?.code == .statementFailed)
        let left = harness.machine.answer(.count(space: "n", template: Template([.literal(.int(.max))])))
        #expect(left == .count(1))
        harness.apply(1, 4, .takeAll(space: "n", template: Template([.any]), page: Page(limit: 9)))
        harness.apply(1, 5, .write("three", in: "n"))
        #expect(harness.reply(1, 6, add(1))?.failure?.message.contains("a sum is of ints") == true)
    }

    @Test("needs its feature level and its own operation code, and is malformed under the old code")
    func isNew() throws {
        for operation in [hold(), write("a", after: 5), .releaseLater(sequence: 1, milliseconds: 5)] {
            #expect(FeatureLevels.needed(byCommand: operation) == FeatureLevels.queues)
        }
        let plain = Transaction([.init(.always, [.absent(space: "s", .init([.plain(.any)]))])])
        #expect(FeatureLevels.needed(byCommand: .statement(plain)) == 0)
        for (operation, words) in [(hold(), "unknown kind of guard"), (write("a", after: 5), "unknown kind of step")] {
            var bytes = encoded(operation)
            bytes[0] = OperationCode.statement.rawValue
            let failure = bytes.withUnsafeBytes { Failure.malformed($0) }
            #expect(failure.message.contains(words))
        }
        var bytes = encoded(.statement(plain))
        bytes[0] = OperationCode.extendedStatement.rawValue
        #expect(bytes.withUnsafeBytes { OperationView($0) } == nil, "nothing has two codes")
    }

    private func encoded(_ operation: TupleSpace.Operation) -> [UInt8] {
        var writer = ByteWriter()
        operation.encode(into: &writer)
        return writer.bytes
    }
}

extension Reply {
    fileprivate var isStatement: Bool { if case .statement = self { true } else { false } }
}

extension FeatureLevels {
    fileprivate static func needed(byCommand operation: TupleSpace.Operation) -> UInt32 {
        var writer = ByteWriter()
        CommandHeader(session: SessionID(1), sequence: 1).encode(into: &writer)
        operation.encode(into: &writer)
        return writer.bytes.withUnsafeBytes { needed(byCommand: $0) }
    }
}
