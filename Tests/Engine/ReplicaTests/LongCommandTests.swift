import Raft
import Testing
import TupleSpace

@testable import Replica

/// A command that takes a second on a slow link delays no other, and is not sent again while it is in flight.
@Suite("Long commands")
struct LongCommandTests {
    private let long = Operation.write(space: "long", tuple: Tuple([.bytes([UInt8](repeating: 1, count: 900_000))]))

    private func index(_ reply: Reply?) -> UInt64? {
        if case .written(_, let position)? = reply { position.index } else { nil }
    }

    @Test("A short command goes into the log before long ones that came earlier and wait for their turn")
    func overtaking() throws {
        var world = World(3)
        let leader = world.elect()
        world.open(leader)
        // Nothing arrives anywhere before the world settles.
        let tokens = (1...6).map { world.command(leader, long, $0) }
        let short = world.command(leader, write(1), 7)
        #expect(world.servers[leader].replica.commands.queuedBytes > 3_000_000)
        world.run(milliseconds: 100)
        let indices = try tokens.map { try #require(index(world.reply(leader, $0))) }
        let own = try #require(index(world.reply(leader, short)))
        #expect(indices == indices.sorted() && own < indices[4], "\(own), \(indices)")
    }

    @Test("A leader appends a long command once, and waits longer for its commit")
    func once() {
        var world = World(3)
        let leader = world.elect()
        world.open(leader)
        for follower in world.followers { world.servers[follower].diskIsStuck = true }
        let last = world.servers[leader].replica.status.last
        let token = world.command(leader, long, 1)
        world.run(milliseconds: 5_000)
        #expect(world.servers[leader].replica.status.last.rawValue == last.rawValue + 1)
        #expect(world.reply(leader, token) == nil)
        for follower in world.followers { world.servers[follower].diskIsStuck = false }
        world.run(milliseconds: 500)
        #expect(world.written(leader, token) != nil)
    }

    @Test("A follower forwards a long command once, and again only after the connection broke")
    func forwarding() {
        final class Counter { var forwards = 0 }
        let counter = Counter()
        var world = World(3)
        let leader = world.elect()
        let follower = world.followers[0]
        world.open(follower)
        world.loses = { letter in
            guard case .forward? = letter.message else { return false }
            if letter.bytes.count > LongCommands.length { counter.forwards += 1 }
            return true
        }
        let token = world.command(follower, long, 1)
        world.run(milliseconds: 3_000)
        #expect(counter.forwards == 1)
        world.heal()
        world.pass(follower) { $0.connectionLost(NodeID(UInt64(leader + 1))) }
        world.run(milliseconds: 500)
        #expect(world.written(follower, token) != nil)
    }
}
