import ReferenceModel
import Testing
import TupleSpace

@testable import Simulation

@Suite("Simulated clients reach the limits of work and memory")
struct LimitSeedTests {
    @Test("Runs have each kind of refusal, and recover")
    func refusals() {
        var options = SimulationOptions()
        (options.servers, options.clients) = (3, 6)
        var missing: Set<Failure.Code> = [.busy, .templateTooBroad, .limitReached, .tooManyWaiters]
        for seed in UInt64(1)...20 where !missing.isEmpty {
            let cluster = SimulatedCluster(seed: seed, options: options, faults: .limits)
            cluster.addClients()
            cluster.run(milliseconds: 2_000)
            #expect(cluster.recover() == nil, "seed \(seed)")
            missing.subtract(cluster.checker.reference.model.refusalsByLimits.keys)
        }
        #expect(missing.isEmpty)
    }
}
