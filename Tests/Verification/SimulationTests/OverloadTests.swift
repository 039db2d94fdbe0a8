import Raft
import Replica
import Testing

@testable import Simulation

/// A steady load with the settings of real servers, over links of 8 Mbit/s.
@Suite("Overload ends when its cause ends")
struct OverloadTests {
    private func loaded(
        bytes: Int = 10_000, mutations: Mutations = [], replicaMutations: ReplicaMutations = []
    ) -> SimulatedCluster {
        let cluster = SimulatedCluster.scripted(servers: 3) { settings in
            settings = ReplicaSettings()
            (settings.raft.mutations, settings.mutations) = (mutations, replicaMutations)
        }
        cluster.beginSteadyLoad(bytes: bytes)
        cluster.run(milliseconds: 2_000)
        return cluster
    }

    private func outcome(_ cluster: SimulatedCluster) -> String? {
        cluster.beginHealing()
        cluster.checkRecoveryOfRate()
        return cluster.violationText
    }

    @Test(
        "After slow links, all writes succeed again, and little waits on the links",
        arguments: [12_500, 62_500] as [UInt64])
    func slowLinks(speed: UInt64) throws {
        let cluster = loaded()
        cluster.slowLinks(bytesPerSecond: speed)
        cluster.run(milliseconds: 40_000)
        let load = try #require(cluster.load)
        let done = load.writes.suffix(400).count(where: load.isDone)
        #expect(UInt64(done * load.bytes) >= speed * 20 / 3, "the slow links are still used: \(done) writes in 20 s")
        #expect(cluster.largestBacklog < 300_000)
        #expect(outcome(cluster) == nil)
    }

    @Test("A follower passes on long commands no faster than its link carries them")
    func longCommandsFollowTheLink() throws {
        let cluster = loaded(bytes: 200)
        let follower = (try #require(cluster.leader) + 1) % 3
        cluster.slowLinks(bytesPerSecond: 250_000)
        cluster.burst(100, bytes: 100_000, at: follower)
        var backlog = 0
        for _ in 0..<100 {
            cluster.run(milliseconds: 100)
            backlog = max(backlog, cluster.largestBacklog)
        }
        // The window of long commands lasts for five seconds.
        #expect((100_000...1_500_000).contains(backlog))
    }

    @Test("After a burst of 10 MB, all writes succeed again", arguments: [50_000, 100_000], 0...2)
    func burst(bytes: Int, server: Int) {
        let cluster = loaded(bytes: 2_000)
        cluster.burst(10_000_000 / bytes, bytes: bytes, at: server)
        #expect(outcome(cluster) == nil)
    }

    /// A leader that keeps no log for the follower stands for one whose limit for that log is exceeded.
    @Test(
        "After slow links, a follower that needed a snapshot serves its clients again in time",
        arguments: [[], .compactionIgnoresCatchUps] as [ReplicaMutations], 1...2 as ClosedRange<UInt64>)
    func snapshotOnSlowLinks(mutations: ReplicaMutations, seed: UInt64) {
        var options = SimulationOptions()
        options.replicaMutations = mutations
        #expect(Scripts.healingDuringSnapshot(seed, options) == nil)
    }

    @Test("After slow disks, all writes succeed again")
    func slowDisks() {
        let cluster = loaded()
        for server in cluster.servers { server.diskBytesPerSecond = 50_000 }
        cluster.run(milliseconds: 20_000)
        #expect(outcome(cluster) == nil)
    }

    @Test(
        "Without a defence, the checkers find the fault",
        arguments: [
            (ReplicaMutations.appendsRepetitions, "a leader appends a command once"),
            (.admitsEverything, "the cluster returns to its usual rate"),
        ])
    func undefended(mutation: ReplicaMutations, invariant: String) {
        let cluster = loaded(replicaMutations: mutation)
        cluster.slowLinks(bytesPerSecond: 12_500)
        cluster.run(milliseconds: 40_000)
        #expect(outcome(cluster)?.hasPrefix(invariant) == true, "\(cluster.violationText ?? "no violation")")
    }

    @Test("Links that become slow depose no leader")
    func elections() {
        func count(_ mutations: Mutations) -> UInt64 {
            let cluster = loaded(bytes: 20_000, mutations: mutations)
            let before = cluster.elections
            cluster.slowLinks(bytesPerSecond: 31_250)
            cluster.run(milliseconds: 10_000)
            return cluster.elections - before
        }
        #expect(count([]) == 0)
        #expect(count(.heartbeatsWaitBehindData) > 0)
    }
}
