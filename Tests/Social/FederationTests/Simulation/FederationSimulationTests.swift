import Foundation
import TestPlan
import Testing

@testable import Federation

/// Few runs: `STARLING_FEDERATION_SEEDS=1000` makes a thousand.
@Suite("Two clusters with a bad network between them")
struct FederationSimulationTests {
    private static let seeds =
        ProcessInfo.processInfo.environment["STARLING_FEDERATION_SEEDS"].flatMap { UInt64($0) }
        ?? 4

    @Test("posts, follows and boosts arrive once, in order, and only where they may, whatever fails")
    func all() async { await run(1...Self.seeds) }

    @Test("posts, follows and boosts arrive correctly with further seeds", .thorough)
    func furtherSeeds() async { await run(5...24) }

    private func run(_ seeds: ClosedRange<UInt64>) async {
        let failures = await withTaskGroup(of: [String].self) { group in
            for part in 0..<2 as Range<UInt64> {
                group.addTask {
                    stride(from: seeds.lowerBound + part, through: seeds.upperBound, by: 2).compactMap { seed in
                        FederatedWorld(seed: seed).run().map { "seed \(seed): \($0)" }
                    }
                }
            }
            return await group.reduce([], +)
        }
        #expect(failures.isEmpty, "\(failures.count) of \(seeds.count): \(failures.prefix(3).joined(separator: "\n"))")
    }

    @Test(
        "steps that are written apart from their transaction get lost or doubled",
        arguments: FederatedWorld.Mutation.allCases)
    func mutations(_ mutation: FederatedWorld.Mutation) {
        let isFound = (1...60).contains { FederatedWorld(seed: $0, mutation: mutation).run() != nil }
        #expect(isFound)
    }
}
