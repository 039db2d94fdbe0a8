import Raft
import Replica
import Testing

@testable import Simulation

@Suite("The leader moves to a better place")
struct PlacementTests {
    private func begin(servers: Int = 3) throws -> (cluster: SimulatedCluster, leader: Int) {
        let cluster = SimulatedCluster.scripted(servers: servers) { $0 = ReplicaSettings() }
        cluster.run(milliseconds: 3_000)
        return (cluster, try #require(cluster.awaitLeader()))
    }

    /// Moves a server away in steps, so that the timeouts follow and no election happens.
    private func move(_ server: Int, to distance: UInt64, in cluster: SimulatedCluster) {
        for step in 1...5 as ClosedRange<UInt64> {
            for other in cluster.servers.indices where other != server {
                cluster.setDistance(from: server, to: other, milliseconds: distance * step / 5)
                cluster.setDistance(from: other, to: server, milliseconds: distance * step / 5)
            }
            cluster.run(milliseconds: 1_000)
        }
    }

    @Test("A far leader hands over once, after half a minute", arguments: [3, 5]) func far(servers: Int) throws {
        let (cluster, far) = try begin(servers: servers)
        let elections = cluster.elections
        move(far, to: 40, in: cluster)
        cluster.run(milliseconds: 20_000)
        #expect(cluster.leader == far)
        cluster.run(milliseconds: 25_000)
        #expect(cluster.leader != nil && cluster.leader != far)
        cluster.run(milliseconds: 120_000)
        #expect(cluster.elections == elections + 1 && cluster.violationText == nil)
    }

    @Test("A leader stays if another place is only a little nearer") func near() throws {
        let (cluster, leader) = try begin()
        let elections = cluster.elections
        move(leader, to: 8, in: cluster)
        cluster.run(milliseconds: 90_000)
        #expect(cluster.leader == leader && cluster.elections == elections)
    }

    @Test("The server that hears both others takes over", arguments: [(true, true), (true, false), (false, true)])
    func bridge(losesOutgoing: Bool, losesIncoming: Bool) throws {
        let (cluster, leader) = try begin()
        let (shut, bridge) = ((leader + 1) % 3, (leader + 2) % 3)
        if losesOutgoing { cluster.block(from: leader, to: shut) }
        if losesIncoming { cluster.block(from: shut, to: leader) }
        cluster.run(milliseconds: 35_000)
        #expect(cluster.leader == bridge)
        let elections = cluster.elections
        cluster.run(milliseconds: 90_000)
        #expect(cluster.elections == elections && cluster.status(shut)?.leader == cluster.id(bridge))
    }

    @Test("A link that comes and goes moves nobody") func flappingLink() throws {
        let (cluster, leader) = try begin()
        let elections = cluster.elections
        for _ in 0..<5 {
            cluster.block(from: (leader + 1) % 3, to: leader)
            cluster.run(milliseconds: 20_000)
            cluster.healNetwork()
            cluster.run(milliseconds: 3_000)
        }
        #expect(cluster.elections == elections)
    }

    @Test("A dead voter is no reason to move") func dead() throws {
        let (cluster, leader) = try begin(servers: 5)
        let elections = cluster.elections
        cluster.crash((leader + 1) % 5)
        cluster.run(milliseconds: 70_000)
        #expect(cluster.elections == elections)
    }
}
