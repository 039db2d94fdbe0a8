import Raft
import Replica

/// Scripts about slow links under a steady load, with the timeouts of real servers.
extension Scripts {
    static let overload: [Script] = [
        Script(
            name: "slow links heal while a snapshot is on its way", claim: "the cluster returns to its usual rate",
            seeds: 2, failure: { healingDuringSnapshot($0, $1) })
    ]

    /// A follower with slow links needs a snapshot, and the leader compacts its log several times while it sends one. Then the leader's links become
    /// slow too, which makes the election timeout long. When all links heal, the follower's clients must not wait for that timeout.
    package static func healingDuringSnapshot(_ seed: UInt64, _ options: SimulationOptions) -> String? {
        let cluster = SimulatedCluster.scripted(servers: 3, seed: seed, options) { settings in
            settings = ReplicaSettings()
            settings.raft.mutations = options.mutations
            settings.mutations = options.replicaMutations
            settings.snapshotEntries = 40
            settings.trailingEntries = 3
        }
        guard let first = cluster.awaitLeader() else { return "no leader" }
        let slow = (first + 1) % 3
        let third = (first + 2) % 3
        cluster.beginSteadyLoad(bytes: 10_000)
        cluster.run(milliseconds: 240)
        cluster.slowLinks(bytesPerSecond: 12_500, of: slow)
        cluster.run(milliseconds: 1_160)
        cluster.isolate(first)
        cluster.run(milliseconds: 600)
        cluster.healNetwork()
        cluster.crash(third, loss: .nothing)
        cluster.restart(third)
        cluster.run(milliseconds: 10_400)
        guard let leader = cluster.awaitLeader() else { return cluster.violationText ?? "nobody is elected" }
        cluster.slowLinks(bytesPerSecond: 12_500, of: leader)
        cluster.run(milliseconds: 3_600)
        cluster.beginHealing()
        cluster.checkRecoveryOfRate()
        return cluster.violationText
    }
}
