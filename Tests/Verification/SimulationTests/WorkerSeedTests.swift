import Testing

@testable import Simulation

@Suite("Simulated workers")
struct WorkerSeedTests {
    @Test("keep all promises about jobs, and drain their queues, despite faults of the servers")
    func seeds() async {
        var options = SeedTests.options(1_500)
        options.certainFaults = .workers
        let result = await Simulator.runMany(seeds: 1..<9, options: options, threads: 2)
        #expect(result.failures.isEmpty, SeedTests.describe(result))
        #expect(
            Simulator.run(seed: 1, options: options).traceHash == Simulator.run(seed: 1, options: options).traceHash)
    }

    @Test("meet deaths, late results, full memories and workers of the old kind")
    func outcomes() {
        var missing: Set = [
            "take job", "take died", "take alone", "take skipped", "finish done", "finish lost", "finish limit-reached",
            "fail retry", "fail failed", "release done", "add duplicate", "add limit-reached", "retry done",
            "cancel done", "delete running", "old take", "old take limit-reached", "stopping done",
            "take beside a suspect", "cancel in a chain",
        ]
        var options = SimulationOptions()
        options.servers = 1
        for seed in UInt64(1)...40 where !missing.isEmpty {
            let cluster = SimulatedCluster(
                seed: seed, options: options, faults: seed % 2 == 0 ? .workers : [.workers, .smallMemories])
            cluster.addWorkers()
            cluster.run(milliseconds: 4_000)
            #expect(cluster.recover() == nil, "seed \(seed)")
            missing.subtract(cluster.checker.reference.ledger?.outcomes ?? [])
        }
        #expect(missing.isEmpty)
    }

    @Test(
        "show each planted fault to the ledger, and pass without it",
        arguments: zip(KnownMutation.jobs, [JobLedger.Promise.refusals, .draining, .noIdling, .schedules]))
    func planted(_ mutation: KnownMutation, breaks promise: JobLedger.Promise) async {
        let finding = await Simulator.hunt(mutation, seeds: 40, threads: 1)
        #expect(finding.failure?.invariant == promise.rawValue)
        #expect(finding.defendedFailures.isEmpty)
    }
}
