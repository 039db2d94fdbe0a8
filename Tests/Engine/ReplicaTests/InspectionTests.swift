import Raft
import Testing
import TupleSpace

@testable import Replica

@Suite("Texts are inspected on other threads")
struct InspectionTests {
    /// A single server that inspects all writes but the operator's, and refuses that with number 13.
    private func world(_ change: (inout ReplicaSettings) -> Void = { _ in }) -> World {
        var world = World(1) { change(&$0) }
        world.elect()
        world.open(0)
        world.command(0, .setPolicy(space: "posts", Policy(write: Rule([[.fieldIsCaller(0)]]))), 1, caller: "!")
        world.settle()
        world.servers[0].longReadsAreSlow = true
        world.servers[0].replica.inspector = { _, _, header, _ in
            guard header.caller != "!" else { return nil }
            return { _ in header.sequence == 13 ? Failure(.invalidTuple, "refused") : nil }
        }
        return world
    }

    private func post(by name: String, bytes: Int = 10) -> TupleSpace.Operation {
        .write(space: "posts", tuple: Tuple([.string(name), .string(String(repeating: "x", count: bytes))]))
    }

    private func finish(_ world: inout World, turns: Int) {
        for _ in 0..<turns {
            world.answerLongReads(0)
            world.run(milliseconds: 20)
        }
    }

    @Test("A command waits for its inspection, and other commands do not")
    func waiting() {
        var world = world()
        let tokens = [12, 13].map { world.command(0, post(by: "ann"), $0, caller: "ann") }
        let other = world.command(0, write(1), 2, caller: "!")
        world.run(milliseconds: 50)
        #expect(world.written(0, other) != nil && tokens.allSatisfy { world.reply(0, $0) == nil })
        finish(&world, turns: 3)
        #expect(world.written(0, tokens[0]) != nil && world.failure(0, tokens[1]) == .invalidTuple)
        #expect(world.servers[0].replica.machine.tupleCount == 2)
    }

    @Test("Senders take turns, have shares, and short texts do not wait for long ones")
    func flood() {
        var world = world { $0.maximumLongReads = 10 }
        let flood = (20..<26).map { world.command(0, post(by: "eve", bytes: 9_000), $0, caller: "eve") }
        let long = world.command(0, post(by: "ann", bytes: 9_000), 2, caller: "ann")
        let short = world.command(0, post(by: "ann"), 3, caller: "ann")
        finish(&world, turns: 1)
        #expect(world.failure(0, flood[5]) == .busy && world.written(0, short) != nil)
        finish(&world, turns: 2)
        #expect(world.written(0, long) != nil && world.reply(0, flood[2]) == nil)
        world.run(milliseconds: 6_000)
        finish(&world, turns: 3)
        #expect(world.failure(0, flood[4]) == .busy)
    }

    @Test("A visitor's transaction in a member's name is refused without an inspection")
    func visitor() {
        var world = world()
        let step = Transaction.Step.write(space: "posts", .init([.value(.string("ann"))]), lease: .forever)
        let token = world.command(0, .statement(Transaction([.init(.always, [step])])), 2)
        world.run(milliseconds: 50)
        #expect(world.failure(0, token) == .notAllowed && world.servers[0].longReads.isEmpty)
    }
}
