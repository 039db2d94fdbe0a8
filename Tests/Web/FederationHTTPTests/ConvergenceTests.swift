import Foundation
import Testing

@Suite("A site and Mastodon end up with the same")
struct ConvergenceTests {
    /// `STARLING_SEEDS=1-500` runs others.
    private static let seeds: ClosedRange<UInt64> = {
        let ends = (ProcessInfo.processInfo.environment["STARLING_SEEDS"] ?? "").split(separator: "-").compactMap {
            UInt64($0)
        }
        return (ends.first ?? 1)...(ends.last ?? 4)
    }()
    private static let actions = 40

    @Test("after random actions on both sides, with outages, blocks, restores and lost activities", arguments: seeds)
    func randomActions(seed: UInt64) async throws {
        let world = try await ConvergenceWorld(seed: seed)
        var isDone = false
        while !isDone {
            try await world.site.run {
                if world.history.isEmpty { try await world.begin() }
                while world.history.count < Self.actions, !world.wantsRestore { try await world.act() }
                try await world.expectAgreement()
            }
            isDone = !world.wantsRestore
            if world.wantsRestore { try await world.restore() }
        }
    }
}
