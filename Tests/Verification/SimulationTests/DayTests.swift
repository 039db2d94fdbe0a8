import Raft
import Testing

@testable import Simulation

/// `starling simulate --day` runs whole days. Here is a minute of one for each distance, with five failovers.
@Suite("Quiet days")
struct DayTests {
    private static let distances = [0.1, 20, 150, 300]

    @Test(
        "There are no needless elections, and a dead leader is replaced within the time limit",
        arguments: distances)
    func quiet(_ linkMilliseconds: Double) {
        let result = Simulator.day(linkMilliseconds: linkMilliseconds, hours: 0.02)
        #expect(result.holds, "\(result)")
        #expect(result.failoverMilliseconds.count == 5)
        #expect(result.events > 2_000)
    }

    @Test("A simulated day fails if an invariant is violated")
    func canFail() {
        #expect(!Simulator.day(linkMilliseconds: 20, hours: 0.01, mutations: .commitWithoutMajority).holds)
    }

    @Test("A first leader is elected within seconds, although the network is still unknown", arguments: distances)
    func firstLeader(_ linkMilliseconds: Double) {
        for seed in 1...20 as ClosedRange<UInt64> {
            let cluster = Simulator.quietCluster(linkMilliseconds, seed: seed)
            #expect(cluster.awaitLeader(within: 12_000) != nil, "seed \(seed)")
        }
    }

    @Test("The election timeout adapts when the network becomes slow, and then fast again")
    func changingNetwork() {
        let cluster = Simulator.quietCluster(0.1)
        #expect(cluster.awaitLeader() != nil)
        let changes: [(UInt64, ClosedRange<UInt64>)] = [
            (0, 300...300), (20, 300...1_500), (150, 2_000...3_000), (0, 300...300),
        ]
        for (milliseconds, timeouts) in changes {
            for from in 0..<3 {
                for to in 0..<3 { cluster.setDistance(from: from, to: to, milliseconds: milliseconds) }
            }
            cluster.run(milliseconds: 60_000)
            let timeout = cluster.leader.flatMap { cluster.status($0) }?.electionTimeoutMilliseconds ?? 0
            #expect(timeouts.contains(timeout), "\(milliseconds) ms: \(timeout) ms")
        }
        #expect(cluster.elections <= 4)
    }
}
