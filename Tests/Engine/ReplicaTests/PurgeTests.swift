import Raft
import Testing
import TupleSpace

@testable import Replica

@Suite("Removed tuples leave logs and snapshots")
struct PurgeTests {
    private static let day: UInt64 = 86_400_000

    /// An idle cluster that has removed the tuple "regretted", and still has "wanted".
    private func world() -> World {
        var world = World(3)
        let leader = world.elect()
        world.open(leader, timeout: 2_000)
        world.command(leader, .write(space: "s", tuple: Tuple([.string("regretted")])), 1)
        world.command(leader, .write(space: "s", tuple: Tuple([.string("wanted")])), 2)
        world.command(leader, .take(space: "s", template: anything(), timeout: .none, holds: false), 3)
        world.run(milliseconds: 5_000)
        return world
    }

    private func pass(days: UInt64, in world: inout World) {
        for i in world.servers.indices { world.servers[i].wallOffset += days * Self.day }
        world.run(milliseconds: 40_000, step: 50)
    }

    /// Whether one of a server's two newest snapshots has a text.
    private func keeps(_ text: String, _ server: World.Server) -> Bool {
        server.images.sorted { $0.key < $1.key }.suffix(2).contains { $0.value.contains(Array(text.utf8)) }
    }

    @Test("within six days on an idle cluster, also if it was off meanwhile", arguments: [1, 6] as [UInt64])
    func withinAWeek(step: UInt64) {
        var world = world()
        let removal = world.servers[0].replica.appliedIndex
        for _ in 0..<6 / step { pass(days: step, in: &world) }
        for server in world.servers {
            #expect(server.snapshotsToTake.count == 3)
            #expect(!keeps("regretted", server) && keeps("wanted", server))
            #expect(server.replica.status.first > removal)
        }
    }

    @Test("Subscribers can resume for two days, and restarts do not delay the purge")
    func events() {
        var world = world()
        let start = Position(index: 0, ordinal: 0)
        pass(days: 2, in: &world)
        #expect(world.servers.allSatisfy { $0.replica.machine.events(after: start, limit: 9)?.count == 3 })
        for i in world.servers.indices {
            world.crash(i)
            world.restart(i)
        }
        pass(days: 2, in: &world)
        #expect(world.servers.allSatisfy { $0.replica.machine.events(after: start, limit: 9) == nil })
    }
}
