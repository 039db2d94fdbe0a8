import Testing

@testable import Simulation

@Suite("Clusters with tuple files")
struct TupleFileTests {
    @Test(
        "Servers that keep none, some or all tuples in memory agree, through crashes, moves and transfers of snapshots")
    func seeds() {
        var options = SimulationOptions()
        options.certainFaults = [.tupleFiles, .crashes, .powerLoss]
        options.allowedFaults = options.certainFaults
        options.servers = 3
        var total = RunStatistics()
        // Few runs transfer a snapshot, and each change of the servers shifts which.
        for seed in UInt64(1)...40 where seed <= 4 || total.snapshotsInstalled == 0 {
            let result = Simulator.run(seed: seed, options: options)
            #expect(
                result.failure == nil,
                "\(result.failure.map { "seed \($0.seed): \($0.invariant): \($0.details)" } ?? "")")
            total = total + result.statistics
        }
        #expect(total.moves > 20 && total.longEntries > 20 && total.snapshotsInstalled > 0)
    }
}
