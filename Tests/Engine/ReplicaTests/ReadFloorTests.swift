import Raft
import Testing
import TupleSpace

@testable import Replica

@Suite("No server goes back in time")
struct ReadFloorTests {
    /// All servers are down. Their snapshots have a tuple that was taken since.
    private func stopped(_ servers: Int, _ mutations: ReplicaMutations = []) -> World {
        var world = World(servers) { $0.mutations = mutations }
        let leader = world.elect()
        world.open(leader)
        world.command(leader, write(1), 1)
        world.run(milliseconds: 300)
        for server in 0..<servers { world.pass(server) { $0.takeSnapshot() } }
        world.command(leader, take(), 2)
        world.run(milliseconds: 300)
        for server in 0..<servers { world.crash(server) }
        return world
    }

    @Test("A server that restarts alone answers no read and no subscription", arguments: [true, false])
    func alone(hasFloor: Bool) {
        var world = stopped(3, hasFloor ? [] : .readsBelowFloor)
        world.restart(0)
        let reads = [
            world.query(0, count(), .local), world.query(0, count(), .sequential(Position(index: 1, ordinal: 0))),
        ]
        let subscription = world.token()
        world.pass(0) { $0.subscribe(subscription, space: "s", template: nil, after: nil) }
        world.run(milliseconds: 5_000)
        for read in reads { #expect(world.reply(0, read) == (hasFloor ? .failed(.belowFloor) : .count(1))) }
        #expect(world.servers[0].ended[subscription] == (hasFloor ? .belowFloor : nil))
    }

    @Test("Early reads and subscriptions wait for a leader, and a server that loses it later goes on serving")
    func withLeader() {
        var world = stopped(3)
        world.restart(0)
        let (early, subscription) = (world.query(0, count(), .local), world.token())
        world.pass(0) { $0.subscribe(subscription, space: "s", template: nil, after: nil) }
        world.restart(1)
        world.run(milliseconds: 2_000)
        #expect(world.reply(0, early) == .count(0))
        #expect(world.servers[0].batches[subscription] != nil && world.events(0, subscription) == [])
        world.crash(0)
        world.run(milliseconds: 2_000)
        let late = world.query(1, count(), .local)
        #expect(world.leader == nil && world.reply(1, late) == .count(0))
    }

    @Test("A single server that restarts with a full disk shows the end of its log")
    func fullDisk() {
        var world = stopped(1)
        world.restart(0)
        world.pass(0)
        // The vote has reserved room, and the first entry of the term has none.
        world.sync(0)
        world.servers[0].diskIsStuck = true
        world.pass(0) { $0.setDiskFull("full") }
        let reads = [world.query(0, count(), .local), world.query(0, count())]
        world.run(milliseconds: 100)
        #expect(world.servers[0].replica.status.commit < world.servers[0].replica.status.last)
        #expect(reads.allSatisfy { world.reply(0, $0) == .count(0) })
    }
}
