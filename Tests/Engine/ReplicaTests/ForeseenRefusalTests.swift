import Raft
import Testing
import TupleSpace

@testable import Replica

@Suite("Commands that are refused before they cost anything")
struct ForeseenRefusalTests {
    private static let ann = Credential.token(.ofAnn).text

    /// A cluster in which writing to the space s needs a token.
    private func world() -> (World, leader: Int) {
        var world = World(3)
        let leader = world.elect()
        world.open(leader)
        let policy = Policy(write: .signedIn, read: .signedIn, take: .signedIn)
        world.command(leader, .setPolicy(space: "s", policy), 1, caller: "!")
        world.settle()
        world.run(milliseconds: 100)
        return (world, leader)
    }

    private func lastIndex(_ world: World, _ i: Int) -> LogIndex { world.servers[i].replica.status.last }

    @Test(
        "An anonymous client's forbidden command is refused at any server, and stays out of the log", arguments: [0, 1])
    func strangers(follower: Int) {
        var (world, leader) = world()
        let asked = follower == 0 ? leader : world.followers[0]
        let before = lastIndex(world, leader)
        let operations = [
            write(1), take(.none), .keyed(key: "k", digest: [], write(1)),
            .setToken(TokenRecord(digest: .ofAnn, user: "ann")),
            .statement(Transaction([.init(.always, [.write(space: "s", .init([.value(.int(1))]), lease: .forever)])])),
            .leave([FailureTuple(Tuple([.int(1)]), to: "s")]),
        ]
        for (number, operation) in operations.enumerated() {
            let token = world.command(asked, operation, UInt64(number + 2))
            world.settle()
            #expect(world.failure(asked, token) == .notAllowed, "\(operation)")
        }
        let unknown = world.command(asked, write(1), 20, caller: Self.ann)
        let nowhere = world.command(asked, write(1), session: 99, 1)
        world.settle()
        #expect(world.failure(asked, unknown) == .unknownToken)
        #expect(world.failure(asked, nowhere) == .notAllowed, "in a session that nobody knows, too")
        #expect(lastIndex(world, leader) == before)
    }

    @Test("A server that is behind does not refuse a command that another server has already allowed")
    func behind() {
        var (world, leader) = world()
        let follower = world.followers[0]
        let id = NodeID(UInt64(follower + 1))
        world.loses = { letter in
            guard letter.to == id, case .raft(let message)? = letter.message else { return false }
            if case .appendRequest = message.body { return true }
            return false
        }
        let known = world.command(leader, .setToken(TokenRecord(digest: .ofAnn, user: "ann")), 2, caller: "!")
        world.settle()
        #expect(world.reply(leader, known) == .done)
        let token = world.command(follower, write(1), 3, caller: Self.ann)
        world.settle()
        #expect(world.reply(follower, token) == nil)
        world.heal()
        world.run(milliseconds: 1_500)
        #expect(world.written(follower, token) != nil)
    }

    @Test("A command that the screen refuses stays out of the log, also if its token is still unknown when it arrives")
    func screen() {
        var (world, leader) = world()
        let follower = world.followers[0]
        world.servers[follower].replica.screen = { _, _, header, _ in
            header.sequence == 3 ? Failure(.invalidTuple, "refused") : nil
        }
        world.loses = { letter in
            guard case .raft(let message)? = letter.message, case .appendRequest = message.body else { return false }
            return letter.to == NodeID(UInt64(follower + 1))
        }
        world.command(leader, .setToken(TokenRecord(digest: .ofAnn, user: "ann")), 2, caller: "!")
        world.settle()
        let before = lastIndex(world, leader)
        let refused = world.command(follower, write(1), 3, caller: Self.ann)
        world.heal()
        world.run(milliseconds: 1_500)
        #expect(world.failure(follower, refused) == .invalidTuple && lastIndex(world, leader) == before)
        let passed = world.command(follower, write(2), 4, caller: Self.ann)
        world.run(milliseconds: 100)
        #expect(world.written(follower, passed) != nil)
    }

    @Test(
        "A refusal before the log acknowledges a held tuple only if it is final",
        arguments: [(Failure.Code.busy, 1), (.limitReached, 1), (.notAllowed, 0)])
    func heldTuple(code: Failure.Code, held: Int) {
        var (world, leader) = world()
        world.command(leader, write(1), 2, caller: "ann")
        world.command(
            leader, .take(space: "s", template: Template([.any]), timeout: .none, holds: true), 3, caller: "ann")
        world.run(milliseconds: 100)
        world.servers[leader].replica.screen = { _, _, _, _ in Failure(code, "refused") }
        let refused = world.command(leader, write(2), 4, acknowledged: 4, caller: "ann")
        world.run(milliseconds: 500)
        #expect(world.failure(leader, refused) == code && world.servers[leader].replica.machine.heldCount == held)
    }

    @Test("The repetition of an applied command gets its outcome, although the screen would refuse it now")
    func screenedRepetition() {
        var (world, leader) = world()
        let keyed = TupleSpace.Operation.keyed(key: "k", digest: [], write(2))
        let first = [world.command(leader, write(1), 2, caller: "ann"), world.command(leader, keyed, 3, caller: "ann")]
        world.run(milliseconds: 100)
        world.servers[leader].replica.screen = { _, _, _, _ in Failure(.invalidTuple, "refused") }
        let again = [world.command(leader, write(1), 2, caller: "ann"), world.command(leader, keyed, 4, caller: "ann")]
        let new = world.command(leader, write(3), 5, caller: "ann")
        world.run(milliseconds: 500)
        #expect(first.allSatisfy { world.written(leader, $0) != nil })
        #expect(again.allSatisfy { world.failure(leader, $0) == nil && world.written(leader, $0) != nil })
        #expect(world.failure(leader, new) == .invalidTuple)
    }

    @Test("An anonymous client's oversized templates and keys are refused, and stay out of the log")
    func size() {
        var (world, leader) = world()
        world.command(
            leader, .setPolicy(space: "own", Policy(read: Rule([[.fieldIsCaller(0)]]))), 2, caller: "!")
        world.settle()
        let before = lastIndex(world, leader)
        let long = Template([.literal(.string(String(repeating: "x", count: 100_000)))])
        let step = Transaction.Step.absent(space: "own", .init(long.fields.map { .plain($0) }))
        let operations: [TupleSpace.Operation] = [
            .take(space: "own", template: long, timeout: .forever, holds: false),
            .keyed(key: String(repeating: "k", count: 100_000), digest: [], write(1)),
            .statement(Transaction([.init(.always, [step])])),
        ]
        for (number, operation) in operations.enumerated() {
            let token = world.command(leader, operation, UInt64(number + 3))
            world.settle()
            #expect(world.failure(leader, token) != nil, "\(number)")
        }
        #expect(lastIndex(world, leader) == before)
    }

    @Test("The acknowledgements of a refused command take effect")
    func acknowledged() {
        var (world, leader) = world()
        world.command(leader, .write(space: "open", tuple: Tuple([.int(1)])), 2)
        world.command(leader, .take(space: "open", template: anything(), timeout: .none, holds: true), 3)
        world.settle()
        #expect(world.servers[leader].replica.machine.heldCount == 1)
        let refused = world.command(leader, write(1), 4, acknowledged: 4)
        world.settle()
        #expect(world.failure(leader, refused) == .notAllowed)
        #expect(world.servers[leader].replica.machine.heldCount == 0)
    }

    @Test("An older leader is not sent commands that it would not know")
    func olderLeader() {
        var world = World(3, featureLevel: 5) { $0.raft.supportedFeatureLevel = 5 }
        let leader = world.elect()
        world.open(leader)
        world.run(milliseconds: 100)
        let follower = world.followers[0]
        let policy = Policy(read: Rule([[.absent(space: "rights", [.folded(0)])]]))
        let token = world.command(follower, .setPolicy(space: "s", policy), 1, caller: "!")
        #expect(world.failure(follower, token) == .unsupported, "before anybody was asked")
    }

    @Test("A command that was done before it was forbidden gets its original reply")
    func repeated() {
        var world = World(3)
        let leader = world.elect()
        world.open(leader)
        let first = world.command(leader, write(1), 1)
        world.settle()
        world.command(leader, .setPolicy(space: "s", Policy(write: .signedIn)), 2, caller: "!")
        world.settle()
        let again = world.command(leader, write(1), 1)
        world.settle()
        #expect(world.written(leader, first) != nil)
        #expect(world.reply(leader, again) == world.reply(leader, first))
    }

    @Test("The bytes of commands that wait to be refused are limited")
    func bytes() {
        var (world, leader) = world()
        world.isolate(leader)
        let large = Operation.write(space: "s", tuple: Tuple([.bytes([UInt8](repeating: 0, count: 1 << 20 - 100))]))
        let tokens = (0..<20).map { world.command(leader, large, UInt64($0 + 2)) }
        #expect(world.failure(leader, tokens[0]) == nil)
        #expect(world.failure(leader, tokens[19]) == .busy)
    }
}
