import Testing
import WriteAheadLog

@testable import Simulation

/// Few and short runs: `script/test` makes more with `starling simulate`, and `script/verify` a thousand.
@Suite("Seeds")
struct SeedTests {
    static func options(_ milliseconds: UInt64) -> SimulationOptions {
        var options = SimulationOptions()
        options.faultMilliseconds = milliseconds
        return options
    }

    static func describe(_ result: ManyRunsResult) -> Comment {
        "\(result.failures.prefix(3).map(\.description).joined(separator: "\n"))"
    }

    @Test("Every seed keeps all invariants and recovers, despite its faults")
    func all() async {
        let result = await Simulator.runMany(
            seeds: 1..<36, options: Self.options(800), threads: 2)
        #expect(result.failures.isEmpty, Self.describe(result))
        #expect(result.statistics.commandsAnswered > UInt64(result.seeds))
        #expect(result.statistics.crashes > 0 && result.statistics.snapshotsTaken > 0)
        #expect(result.statistics.transactionsDone > 0 && result.statistics.leasesEnded > 0)
    }

    @Test("A client that is near the limits repeats a release until it is answered")
    func patientRelease() async {
        let result = await Simulator.runMany(seeds: 489_823_251..<489_823_252, options: SimulationOptions(), threads: 1)
        #expect(result.failures.isEmpty, Self.describe(result))
    }

    @Test(
        "Rare runs hold: a backlog of rejections, a rejection in the step of a retreat, and a failed sync of a mark on a full disk",
        arguments: [127_762_327, 127_764_102, 127_764_402] as [UInt64])
    func rare(seed: UInt64) async {
        let result = await Simulator.runMany(seeds: seed..<seed + 1, options: SimulationOptions(), threads: 1)
        #expect(result.failures.isEmpty, Self.describe(result))
    }

    @Test("Small histories are linearizable by Wing & Gong")
    func small() async {
        var options = Self.options(800)
        options.isSmallHistory = true
        let result = await Simulator.runMany(
            seeds: 1_000_000..<1_000_005, options: options, threads: 2)
        #expect(result.failures.isEmpty, Self.describe(result))
    }

    @Test("One seed gives one run: the same trace, and another seed another")
    func deterministic() {
        var options = Self.options(1_500)
        let first = Simulator.run(seed: 42, options: options)
        let other = Simulator.run(seed: 43, options: options)
        // Keeping a readable trace changes nothing.
        options.traceLines = 1_000
        let second = Simulator.run(seed: 42, options: options)
        #expect(first.traceHash == second.traceHash)
        #expect(first.events == second.events)
        #expect(first.traceHash != other.traceHash)
    }

    @Test(
        "After disk damage or a restore from an old copy, servers are repaired and nothing is lost",
        arguments: [Faults.rot, .oldCopies])
    func repairs(_ fault: Faults) async {
        var options = Self.options(2_500)
        options.certainFaults = [fault]
        options.usesPlainOperations = true
        options.servers = 3
        options.clients = 3
        options.calmMilliseconds = 200
        let result = await Simulator.runMany(seeds: 1..<13, options: options, threads: 2)
        #expect(result.failures.isEmpty, Self.describe(result))
        #expect(result.statistics.repairs > 0)
    }

    @Test("A cluster survives damage to the tuple files of a majority, because its servers keep their logs")
    func damagedMajority() async throws {
        var options = try #require(KnownMutation.named("lostStateCostsLog")?.first).huntOptions(mutated: false)
        let result = await Simulator.runMany(seeds: 1..<13, options: options, threads: 2)
        #expect(result.failures.isEmpty, Self.describe(result))
        options.storageMutations = .lostStateCostsLog
        #expect((1..<13 as Range<UInt64>).contains { Simulator.run(seed: $0, options: options).failure != nil })
    }

    @Test(
        "Servers of the last release and of this one work together, and the feature level rises when all are new",
        arguments: 1...4 as ClosedRange<UInt64>)
    func upgrade(_ seed: UInt64) {
        var options = Self.options(4_000)
        options.servers = 3
        options.allowedFaults = [.upgrades]
        options.certainFaults = [.upgrades]
        let result = Simulator.run(seed: seed, options: options)
        #expect(result.failure == nil, "\(result.failure?.description ?? "")")
        #expect(result.statistics.configurations > 0, "the level rises by a configuration")
    }
}
