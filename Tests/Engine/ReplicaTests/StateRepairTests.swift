import Raft
import Testing
import TupleSpace

@testable import Replica

@Suite("Servers with a sound log, but no state")
struct StateRepairTests {
    /// All servers have five tuples, and a snapshot of them.
    private func filled(level: UInt32 = FeatureLevels.stateRepair) -> (World, leader: Int) {
        var world = World(3, featureLevel: level) {
            $0.raft.supportedFeatureLevel = level
            $0.snapshotChunkBytes = 300
        }
        let leader = world.elect()
        world.open(leader, timeout: 3_600_000)
        add(1...5, to: &world)
        world.run(milliseconds: 300)
        for server in 0..<3 { world.pass(server) { $0.takeSnapshot() } }
        world.settle()
        return (world, leader)
    }

    private func add(_ numbers: ClosedRange<UInt64>, to world: inout World) {
        for number in numbers {
            let leader = world.leader!
            let token = world.command(leader, write(Int64(number)), number)
            world.settle()
            #expect(world.written(leader, token) != nil)
        }
    }

    private func damage(_ servers: [Int], in world: inout World) {
        for server in servers {
            world.crash(server)
            world.servers[server].images = [:]
            world.restart(server, hasState: false)
        }
    }

    private func expectRepair(of world: inout World, tuples: Int) {
        world.heal()
        world.run(milliseconds: 8_000)
        #expect(world.servers.map(\.replica.machine.tupleCount) == [tuples, tuples, tuples])
        #expect(world.servers.allSatisfy { $0.replica.obstacle(of: $0.replica.id) == nil && !$0.givesUpLog })
    }

    @Test("Two such servers elect the third, acknowledge its entries, serve nothing, and are repaired")
    func majority() {
        var (world, leader) = filled()
        let (other, sound) = (world.followers[0], world.followers[1])
        world.loses = { $0.isPiece }
        damage([leader, other], in: &world)
        world.run(milliseconds: 3_000)
        #expect(world.leader == sound)
        add(6...9, to: &world)
        let tokens = [world.query(other, count(), .local), world.command(other, write(99), 99)]
        #expect(tokens.allSatisfy { world.reply(other, $0) == .failed(.lacksState) })
        expectRepair(of: &world, tuples: 9)
    }

    @Test("One with the longest log is elected, brings the sound server up to date, and hands over")
    func longestLog() {
        var (world, leader) = filled()
        let (other, sound) = (world.followers[0], world.followers[1])
        world.crash(sound)
        add(6...9, to: &world)
        world.loses = { $0.isPiece }
        damage([leader, other], in: &world)
        world.run(milliseconds: 6_000)
        #expect(world.leader != nil && world.servers[leader].notices.contains(.nobodyHasState))
        world.restart(sound)
        world.run(milliseconds: 3_000)
        #expect(world.leader == sound && world.servers[sound].replica.machine.tupleCount == 9)
        expectRepair(of: &world, tuples: 9)
    }

    @Test("A peer whose snapshot is too old for the log takes a new one, and a peer that cannot is passed over")
    func sources() {
        var (world, _) = filled()
        let (damaged, full) = (world.followers[0], world.followers[1])
        add(6...9, to: &world)
        world.pass(damaged) { $0.takeSnapshot() }
        world.settle()
        world.servers[full].snapshotDiskFails = true
        damage([damaged], in: &world)
        world.run(milliseconds: 5_000)
        expectRepair(of: &world, tuples: 9)
    }

    @Test("The entries that wait for the state have a limit")
    func memory() {
        var (world, leader) = filled()
        let damaged = world.followers[0]
        world.settings.longestLogBytes = 200
        world.loses = { $0.isPiece }
        damage([damaged], in: &world)
        world.run(milliseconds: 1_000)
        add(6...60, to: &world)
        world.run(milliseconds: 2_000)
        #expect(world.leader == leader)
        #expect(world.servers[leader].replica.status.last - world.servers[damaged].replica.status.last > 30)
        expectRepair(of: &world, tuples: 60)
    }

    @Test(
        "Among servers of an earlier release, the log is given up only if the others have a majority",
        arguments: [1, 2])
    func earlierRelease(count: Int) {
        var (world, _) = filled(level: FeatureLevels.disk)
        world.settings.raft.supportedFeatureLevel = FeatureLevels.stateRepair
        damage(Array(world.followers.prefix(count)), in: &world)
        world.run(milliseconds: 3_000)
        #expect(world.servers.count(where: \.givesUpLog) == (count == 1 ? 1 : 0))
    }

    @Test("A leader whose gateways cannot serve hands over, but only to a server that can")
    func unfitLeader() {
        var (world, leader) = filled()
        let fit = world.followers[1]
        for server in 0..<3 { world.servers[server].replica.gatewaysServe = false }
        let term = world.servers[leader].replica.status.term
        world.run(milliseconds: 3_000)
        #expect(world.servers[leader].replica.status.term == term)
        world.servers[fit].replica.gatewaysServe = true
        world.run(milliseconds: 2_000)
        #expect(world.leader == fit)
    }
}
