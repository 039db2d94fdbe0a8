import Testing

@testable import TupleSpace

@Suite("A command that may be repeated has changed nothing")
struct HarmlessRefusalTests {
    private static let text = Value.string(String(repeating: "x", count: 100_000))
    private static let result = Transaction.Step.write(space: "results", .init([.value(text)]), lease: .forever)
    private static let search = Transaction.Step.absent(space: "many", .init([.plain(.prefix("z"))]))

    private func finish(_ steps: Transaction.Step...) -> Operation { .statement(Transaction([.init(.always, steps)])) }

    /// In session 1, ann holds a tuple, has a reply, and waits under a key. These are the last three commands.
    private func site(level: UInt32 = FeatureLevels.highest, holding field: Value = "job") -> TestMachine {
        var test = TestMachine(level: level)
        test.setPolicy(Policy(), of: "other")
        for _ in 0..<100 { test.write("a", in: "many") }
        test.write(field, as: "ann")
        test.send(.take(.any, holds: true), as: "ann")
        test.send(.write(1, in: "notes"), as: "ann")
        _ = test.wait(.keyed(key: "k", digest: [], .take(.any, in: "results", timeout: .forever)), as: "ann")
        return test
    }

    @Test("`busy` acknowledges nothing, and the repetition does", arguments: [false, true], [11, 12] as [UInt32])
    func busy(bySingles: Bool, level: UInt32) {
        var test = site(level: level)
        test.harness.machine.work.shares.charge(
            Limits.workPerCommand, to: CallerCounts.key(Array("ann".utf8)), at: 1_000)
        let (number, before) = (test.sequence + 1, test.machine)
        let costly = Transaction([.init(.always, Array(repeating: Self.search, count: 100) + [Self.result])])
        func send() -> Reply? {
            test.harness.reply(
                1, number, .statement(costly), caller: "ann", below: bySingles ? 0 : number,
                singles: bySingles ? Array(number - 3..<number) : [])
        }
        #expect(send() == .failed(.shareOfWorkIsUsed))
        func state(_ machine: StateMachine) -> [[UInt8]] {
            SnapshotBlocks(machine).blocks.filter { ![.header, .workDebts].contains($0.kind) }.map(\.bytes)
        }
        // Entries of level 11 keep their meaning.
        #expect((state(test.machine) == state(before)) == (level == 12))
        #expect((test.machine.memoryUse == before.memoryUse && test.machine.keyCount == 1) == (level == 12))
        test.pass(milliseconds: 40_000)
        #expect(send()?.failure == nil && test.count(in: "results") == .count(1))
        #expect([test.machine.heldCount, test.machine.waiterCount, test.machine.keyCount] == [0, 0, 0])
    }

    @Test("A full memory leaves the tuple held, and its refusals do not fill the session")
    func memory() throws {
        var test = site()
        test.harness.apply(0, 0, .limitMemory(100_000))
        let count = test.machine.unacknowledgedCount
        for _ in 0..<20 {
            let number = test.sequence + 1
            #expect(test.send(finish(Self.result), as: "ann", below: number)?.failure?.code == .limitReached)
            let repeated = test.harness.reply(1, number, finish(Self.result), caller: "ann", below: number)
            #expect(repeated?.failure?.code == .limitReached)
        }
        #expect(test.machine.unacknowledgedCount == count && test.machine.waiterCount == 1)
        #expect(try test.harness.restored().memoryUse == test.machine.memoryUse)
        test.send(.endSession, as: "ann")
        #expect(test.count() == .count(1))
    }

    @Test("A session with too many large replies keeps its held tuple")
    func fullSession() {
        var test = site()
        let take = test.sequence - 2
        test.write(.bytes(Array(repeating: 0, count: 1_000_000)), in: "large")
        for _ in 0..<17 { test.send(finish(.read(space: "large", .init([.plain(.any)]))), as: "!") }
        #expect(test.send(.take(.any), as: "ann", singles: [take]) == .failed(.keepsTooMuch))
        #expect(test.machine.heldCount == 1)
    }

    @Test("A result may use the memory of the tuple that it finishes")
    func room() {
        var test = site(holding: Self.text)
        test.harness.apply(0, 0, .limitMemory(280_000))
        #expect(test.send(finish(Self.result), as: "ann")?.failure?.code == .limitReached)
        #expect(test.send(finish(Self.result), as: "ann", below: test.sequence + 1)?.failure == nil)
    }

    @Test("A final failure still acknowledges, because clients rely on that")
    func finalFailure() {
        var test = site()
        let missing = finish(.take(space: "none", .init([.plain(.any)])))
        #expect(test.send(missing, as: "ann", below: test.sequence + 1)?.failure?.code == .statementFailed)
        #expect(test.machine.heldCount == 0 && test.count() == .count(0))
    }
}
