import Raft
import Testing
import TupleSpace

@testable import Replica

@Suite("Lease time on a quiet cluster")
struct LeaseTimeTests {
    /// A tuple with a lease of 20 s, of which 15 have passed without an entry.
    private func quietWorld(servers: Int = 3, featureLevel: UInt32 = FeatureLevels.highest) -> (World, leader: Int) {
        var world = World(servers, featureLevel: featureLevel) { $0.raft.supportedFeatureLevel = featureLevel }
        let leader = world.elect()
        world.open(leader)
        world.command(leader, .writeLeased(space: "s", tuple: Tuple([.int(1)]), leaseMilliseconds: 20_000), 1)
        world.settle()
        let last = world.servers[leader].replica.status.last
        world.run(milliseconds: 15_000, step: 50)
        #expect(world.servers[leader].replica.status.last == last, "an idle cluster writes nothing")
        return (world, leader)
    }

    /// The milliseconds until the leader has no tuple.
    private func rest(_ world: inout World) -> UInt64 {
        let (leader, began) = (world.elect(), world.milliseconds)
        while world.servers[leader].replica.machine.tupleCount > 0, world.milliseconds - began < 30_000 {
            world.run(milliseconds: 50, step: 50)
        }
        return world.milliseconds - began
    }

    @Test(
        "goes on after the leader's death, once all servers can tell it",
        arguments: [(FeatureLevels.standings, 5_000), (FeatureLevels.standings - 1, 20_000)] as [(UInt32, UInt64)])
    func death(level: UInt32, expected: UInt64) {
        var (world, leader) = quietWorld(featureLevel: level)
        world.crash(leader)
        #expect((expected - 100...expected + 400).contains(rest(&world)))
    }

    @Test("goes on through leaders that follow each other at once") func transfers() {
        var (world, leader) = quietWorld()
        for next in [leader + 1, leader + 2] {
            _ = world.ask(next % 3, .transfer(to: NodeID(UInt64(next % 3 + 1))))
            world.settle()
            #expect(world.leader == next % 3)
        }
        #expect((4_900...5_400).contains(rest(&world)))
    }

    @Test("stands still without a leader, and a restarted server learns it from the one that remained") func outage() {
        var (world, leader) = quietWorld()
        let restarted = (leader + 1) % 3
        for server in [leader, restarted] { world.crash(server) }
        world.run(milliseconds: 30_000, step: 50)
        world.restart(restarted)
        #expect((4_500...5_600).contains(rest(&world)))
    }

    @Test("is written to the log at a clean stop") func stop() {
        var (world, leader) = quietWorld(servers: 1)
        world.pass(leader) { $0.recordLeaseTime() }
        world.settle()
        world.crash(leader)
        world.restart(leader)
        #expect((4_900...5_200).contains(rest(&world)))
    }

    @Test("A time from before a later leader's commands ends none of its leases") func staleTime() {
        var (world, former) = quietWorld()
        let stale = ToldLeaseTime(term: world.servers[former].replica.status.term, milliseconds: 1_000_000)
        world.crash(former)
        let leader = world.elect()
        world.command(leader, write(2), 2)
        world.settle()
        world.pass(leader) { $0.hear(stale) }
        world.run(milliseconds: 1_000)
        #expect(world.servers[leader].replica.machine.tupleCount == 2)
    }
}
