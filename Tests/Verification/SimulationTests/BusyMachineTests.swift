import Raft
import Replica
import Testing

@testable import Simulation

@Suite("A busy machine")
struct BusyMachineTests {
    /// Every few seconds one of three servers stands still for 200 to 600 ms. A client writes, because servers at rest are more patient.
    private func elections(_ mutations: Mutations) -> UInt64 {
        let cluster = SimulatedCluster.scripted(servers: 3, mutations: mutations) {
            $0.raft.adaptiveTimeoutMilliseconds = 150...3_000
            $0.statusIntervalMilliseconds = 1_000
        }
        cluster.tick = 18_000_000...20_000_000
        let client = cluster.addScriptedClient()
        #expect(cluster.awaitLeader() != nil)
        cluster.run(milliseconds: 2_000)
        let before = cluster.elections
        var random = SeededRandom(seed: 7)
        for round in 0..<30 {
            cluster.pause(round % 3, milliseconds: random.within(200...600 as ClosedRange<UInt64>))
            for number in 0..<12 {
                _ = cluster.begin(Scripts.write(12 * round + number), by: client)
                cluster.run(milliseconds: 500)
            }
        }
        #expect(cluster.violationText == nil)
        return cluster.elections - before
    }

    @Test("On a busy machine, the defences keep needless elections rare")
    func rare() {
        let (now, without) = (elections([]), elections([.pauseIsSilence, .needlessElectionsForgotten]))
        #expect(now <= 3 && without >= max(4, 3 * now), "\(now) elections, and \(without) without the defences")
    }
}
