import Raft
import Replica
import Testing
import TupleSpace

@testable import Simulation

/// Scenarios that need a whole cluster: real logs on simulated disks, clients, and a script. `RaftTests` and `WriteAheadLogTests` have those
/// that need less; the seeds of `SeedTests` mix all faults.
@Suite("Scenarios with a whole cluster")
struct ScenarioTests {
    @Test("Scenario 32: wall clocks jump an hour forward and back, and no session or lease ends early or late")
    func wallClocks() {
        for mutations in [[], .leaseTimeFromWallClock] as [ReplicaMutations] {
            let cluster = SimulatedCluster.scripted(servers: 3, replicaMutations: mutations)
            let client = cluster.addScriptedClient()
            guard let first = cluster.awaitLeader() else { Issue.record("no leader"); return }
            let take = TupleSpace.Operation.take(
                space: "jobs", template: Template([.literal(.string("none")), .any]), timeout: .milliseconds(2_000),
                holds: false)
            let waiting = cluster.begin(take, by: client)
            cluster.run(milliseconds: 200)
            cluster.jumpWallClock(first, milliseconds: 3_600_000)
            cluster.run(milliseconds: 800)
            cluster.jumpWallClock(first, milliseconds: -3_600_000)
            let isEarly = client.replies[waiting] != nil || !client.isOpen
            cluster.run(milliseconds: 3_000)
            let isLate = client.replies[waiting] != .noMatch
            #expect((isEarly || isLate) == !mutations.isEmpty, "early \(isEarly), late \(isLate)")
            if mutations.isEmpty { #expect(cluster.recover() == nil) }
        }
    }

    @Test("Scenario 33: a forwarded write whose answer is lost is done once, wherever it is repeated")
    func lostAnswer() {
        for seed in 1...8 as ClosedRange<UInt64> {
            let cluster = SimulatedCluster.scripted(servers: 3, seed: seed)
            let client = cluster.addScriptedClient()
            guard let leader = cluster.awaitLeader() else { Issue.record("no leader"); return }
            let follower = (leader + 1) % 3
            // It gets to the leader; the follower dies before it can answer.
            let operation = cluster.begin(Scripts.write(1), by: client, at: follower)
            let before = cluster.commit
            cluster.run(upTo: 1_000) { $0.commit > before }
            cluster.crash(follower)
            client.redirect(operation)
            #expect(cluster.reply(to: operation, of: client)?.isWritten == true)
            let counted = cluster.begin(Scripts.count, by: client, at: leader)
            #expect(cluster.reply(to: counted, of: client) == .count(1))
            cluster.restart(follower)
            #expect(cluster.recover() == nil)
        }
    }
}
