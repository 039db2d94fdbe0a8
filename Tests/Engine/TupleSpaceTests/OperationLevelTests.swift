import ByteCoding
import Testing

@testable import TupleSpace

@Suite("The feature level decides what an entry means")
struct OperationLevelTests {
    private static let pause = Operation.job(JobRequest(.pause, queue: "q"))
    private static let samples: [Operation] = [
        .dropHeld(space: "s", before: TupleID(1)), .clear(user: "ann"), .limitMemory(1), .limitDisk(1),
        .statement(Transaction([.init(.hold(space: "s", .init([.plain(.any)])))])),
        .releaseLater(sequence: 1, milliseconds: 5), .dropHidden(user: "ann"), pause,
    ]

    private func unknown(_ what: String, at offset: Int) -> Reply {
        .failed(Failure(.malformed, "malformed bytes at offset \(offset): unknown \(what)"))
    }

    @Test(
        "Below its level, an operation is unknown, also under a key",
        arguments: OperationCode.allCases.filter { $0.level > 0 })
    func operations(code: OperationCode) throws {
        let operation = try #require(Self.samples.first { bytes($0.encode)[0] == code.rawValue })
        for level in [0, code.level - 1] {
            var old = TestMachine(level: level)
            #expect(old.send(operation, as: "!") == unknown("operation", at: 0))
            #expect(old.send(.keyed(key: "k", digest: [], operation), as: "!") == unknown("operation", at: 4))
            #expect(old.outcome(1) == unknown("operation", at: 0) && old.machine.keyCount == 0 && old.kinds == [])
        }
        var new = TestMachine(level: code.level)
        #expect(new.send(operation, as: "!")?.failure?.code != .malformed)
    }

    @Test("Below its level, a verb is unknown", arguments: JobVerb.allCases.filter { !$0.isQuery })
    func verbs(verb: JobVerb) {
        let refusal = verb.level == FeatureLevels.jobs ? unknown("operation", at: 0) : unknown("verb of a queue", at: 1)
        var (old, new) = (TestMachine(level: verb.level - 1), TestMachine(level: verb.level))
        #expect(old.send(.job(JobRequest(verb, queue: "q"))) == refusal)
        #expect(new.send(.job(JobRequest(verb, queue: "q"))) != refusal)
    }

    @Test("Below its level, a part of a policy is unknown")
    func policies() {
        let folding = Operation.setPolicy(space: "s", Policy(read: Rule([[.exists(space: "r", [.folded(0)])]])))
        var (old, new) = (TestMachine(level: 5), TestMachine(level: 6))
        #expect(old.send(folding, as: "!")?.failure?.message.hasSuffix("unknown part of a condition") == true)
        #expect(new.send(folding, as: "!") == .done)
    }

    @Test("A log keeps the effect of an early verb only if 0.4.0 has built on it", arguments: [10, 11, 12] as [UInt32])
    func replay(lastLevel: UInt32) {
        var harness = TestMachine(level: 10).harness
        harness.add(1, 1, Self.pause)
        let early = harness.finish()
        harness.add(0, 0, .raiseLevel(lastLevel))
        let log = [early, harness.finish()]
        harness.machine.prepareReplay(of: log)
        for batch in log { harness.apply(batch) }
        #expect(harness.machine.tupleCount == (lastLevel == 11 ? 1 : 0))
    }

    @Test("An entry that ends with a new level can have the operations of that level", arguments: [1, Int.max])
    func raisingEntry(commandsPerPart: Int) {
        // Only the leader's announcement counts.
        for (session, tuples) in [(0, 1), (2, 0)] as [(UInt64, Int)] {
            var test = TestMachine(level: 10)
            test.harness.commandsPerPart = commandsPerPart
            test.harness.add(1, 1, Self.pause)
            test.harness.add(session, 0, .raiseLevel(11))
            test.harness.commit()
            #expect(test.machine.tupleCount == tuples)
        }
    }
}
