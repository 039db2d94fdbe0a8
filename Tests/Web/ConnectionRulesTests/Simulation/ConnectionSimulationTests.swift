import Foundation
import TestPlan
import Testing

/// docs/connection-checks.md describes the simulation.
@Suite("Simulated connections")
struct ConnectionSimulationTests {
    private static let environment = ProcessInfo.processInfo.environment
    private static let replayedSeed = environment["STARLING_SEED"].flatMap { UInt64($0) }
    private static let quickSeeds: Range<UInt64> = 0..<500
    /// A failure shows this many of its last steps. A replay shows all.
    private static let shownSteps = 60

    private func violation(_ simulation: ConnectionSimulation) -> Violation? {
        do {
            try simulation.run()
            return nil
        } catch {
            return error
        }
    }

    private func history(of seed: UInt64, fault: PlantedFault? = nil) -> [String] {
        let simulation = ConnectionSimulation(seed: seed, fault: fault, keepsHistory: true)
        let end = violation(simulation).map { "BROKEN: \($0.rule): \($0.detail)" } ?? "No rule is broken."
        return (simulation.history ?? []) + [end]
    }

    private func check(_ seeds: Range<UInt64>) {
        guard let seed = seeds.first(where: { violation(ConnectionSimulation(seed: $0)) != nil }) else { return }
        Issue.record(
            """
            Seed \(seed) fails. Replay it with: STARLING_SEED=\(seed) script/try ConnectionRules replay
            \(history(of: seed).suffix(Self.shownSteps).joined(separator: "\n"))
            """)
    }

    @Test("no seed breaks a rule")
    func seeds() { check(Self.quickSeeds) }

    @Test("nor does any of many more", .thorough, arguments: UInt64(0)..<4)
    func manySeeds(part: UInt64) {
        let start = Self.quickSeeds.upperBound + part * 10_000
        check(start..<start + 10_000)
    }

    @Test("each planted fault breaks its rule", arguments: PlantedFault.allCases)
    func plantedFaults(_ fault: PlantedFault) throws {
        let seed = (0..<UInt64(20_000)).first {
            violation(ConnectionSimulation(seed: $0, fault: fault))?.rule == fault.rule
        }
        let found = try #require(seed, "no seed finds \(fault)")
        #expect(violation(ConnectionSimulation(seed: found)) == nil, "seed \(found) also fails without \(fault)")
        print("\(fault): seed \(found) breaks the rule \(fault.rule)")
    }

    @Test("a seed always has the same history")
    func determinism() {
        for seed in UInt64(0)..<5 { #expect(history(of: seed) == history(of: seed)) }
    }

    @Test(
        "the seed in STARLING_SEED breaks no rule",
        .enabled(if: replayedSeed != nil, "STARLING_SEED names no seed to replay"))
    func replay() throws {
        let seed = try #require(Self.replayedSeed)
        let fault = try Self.environment["STARLING_FAULT"].map { try #require(PlantedFault(rawValue: $0)) }
        print(history(of: seed, fault: fault).joined(separator: "\n"))
        #expect(violation(ConnectionSimulation(seed: seed, fault: fault)) == nil)
    }
}
