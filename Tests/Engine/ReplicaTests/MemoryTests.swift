import Raft
import Testing
import TupleSpace

@testable import Replica

@Suite("Memory of the smallest server")
struct MemoryTests {
    private func limits(_ world: World) -> [UInt64] {
        world.servers.filter { !$0.isDown }.map(\.replica.machine.memoryLimit)
    }

    /// Restarts a server with so many MiB for tuples.
    private func restart(_ server: Int, with mebibytes: UInt64, _ world: inout World) {
        world.settings.memoryForTuples = mebibytes << 20
        world.crash(server)
        world.run(milliseconds: 1_500)
        world.restart(server)
        world.elect()
        world.run(milliseconds: 2_000)
    }

    private func write(_ sequence: UInt64, _ world: inout World) {
        let leader = world.elect()
        let token = world.command(leader, .write(space: "s", tuple: Tuple([.int(1)])), sequence)
        world.settle()
        #expect(world.written(leader, token) != nil)
        world.run(milliseconds: 500)
    }

    @Test("Every server has the limit of the smallest, also when that one changes, and an idle cluster writes nothing")
    func smallest() {
        var world = World(3) { $0.memoryForTuples = 1_000 << 20 }
        let leader = world.elect()
        world.open(leader)
        world.run(milliseconds: 1_000)
        write(1, &world)
        #expect(limits(world) == [UInt64](repeating: 1_000 << 20, count: 3))
        restart(world.followers[0], with: 300, &world)
        let before = world.servers[0].replica.appliedIndex
        world.run(milliseconds: 2_000)
        #expect(world.servers[0].replica.appliedIndex == before)
        write(2, &world)
        write(3, &world)
        #expect(limits(world) == [UInt64](repeating: 300 << 20, count: 3))
    }

    @Test("The limit does not grow before all servers have reported their memory")
    func unknown() {
        var world = World(3) { $0.memoryForTuples = 300 << 20 }
        world.open(world.elect())
        world.run(milliseconds: 1_000)
        write(1, &world)
        restart(0, with: 1_000, &world)
        restart(1, with: 1_000, &world)
        let last = 2
        world.crash(last)
        // The current leader started while the last server was down, and has never heard from it.
        for server in [0, 1] {
            world.crash(server)
            world.run(milliseconds: 1_500)
            world.restart(server)
        }
        world.run(milliseconds: 1_500)
        write(2, &world)
        #expect(limits(world) == [300 << 20, 300 << 20])
        world.restart(last)
        world.run(milliseconds: 2_000)
        write(3, &world)
        write(4, &world)
        #expect(limits(world) == [UInt64](repeating: 1_000 << 20, count: 3))
    }
}
