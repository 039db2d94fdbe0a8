import Foundation
import TestPlan
import Testing

@testable import Federation

/// Few runs: `STARLING_FEDERATION_SEEDS=1000` makes a thousand.
@Suite("Two clusters with a bad network between them")
struct FederationSimulationTests {
    private static let seeds =
        ProcessInfo.processInfo.environment["STARLING_FEDERATION_SEEDS"].flatMap { UInt64($0) }
        ?? (TestPlan.isThorough ? 24 : 8)

    @Test("posts, follows and boosts arrive once, in order, and only where they may, whatever fails")
    func all() async {
        let failures = await withTaskGroup(of: [String].self) { group in
            for part in 0..<2 as Range<UInt64> {
                group.addTask {
                    stride(from: 1 + part, through: Self.seeds, by: 2).compactMap { seed in
                        FederatedWorld(seed: seed).run().map { "seed \(seed): \($0)" }
                    }
                }
            }
            return await group.reduce([], +)
        }
        #expect(failures.isEmpty, "\(failures.count) of \(Self.seeds): \(failures.prefix(3).joined(separator: "\n"))")
    }

    @Test(
        "steps that are written apart from their transaction get lost or doubled",
        arguments: FederatedWorld.Mutation.allCases)
    func mutations(_ mutation: FederatedWorld.Mutation) {
        let isFound = (1...60).contains { FederatedWorld(seed: $0, mutation: mutation).run() != nil }
        #expect(isFound)
    }
}
