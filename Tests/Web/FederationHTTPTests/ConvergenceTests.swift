import Foundation
import Testing

@Suite("A site and other instances end up with the same")
struct ConvergenceTests {
    /// `STARLING_SEEDS=1-500` runs others.
    private static let seeds: ClosedRange<UInt64> = {
        let ends = (ProcessInfo.processInfo.environment["STARLING_SEEDS"] ?? "").split(separator: "-").compactMap {
            UInt64($0)
        }
        return (ends.first ?? 1)...(ends.last ?? 4)
    }()
    private static let actions = 40
    /// The seeds that run at the same time. Hundreds of servers at once would miss their deadlines.
    private static let lanes: UInt64 = 4

    @Test(
        "after random actions on both sides, with outages, blocks, restores and lost activities", arguments: 0..<lanes)
    func randomActions(lane: UInt64) async throws {
        for seed in Self.seeds where seed % Self.lanes == lane {
            var random = SeededChoices(seed: seed &* 0xD1B5_4A32_D192_ED03)
            let traits = PeerTraits.drawn(by: &random)
            try await play((0..<Self.actions).map { _ in .drawn(by: &random) }, traits, seed: seed)
        }
    }

    @Test("after new keys, although the instances never fetch one again")
    func keys() async throws {
        try await play(
            [.agree, .backUpOrRestore, .replaceKey, .ada(.post), .backUpOrRestore, .replaceKey, .ada(.post)],
            PeerTraits(keepsFirstKey: true))
    }

    @Test("after a deletion that follows an unreadable activity")
    func unreadable() async throws {
        try await play([.withdrawQuote, .agree, .ada(.delete)], PeerTraits(failsOnUnknownTypes: true))
    }

    @Test("without needless requests, if each actor has an inbox and the instance a rate limit")
    func inboxes() async throws {
        try await play(
            [.ada(.post), .messageGroup, .agree, .ada(.delete)], PeerTraits(lacksSharedInbox: true, rateLimit: 4))
    }

    @Test("after two edits in one second, even if a cache has the first")
    func edits() async throws {
        try await play(Array(repeating: .remote(.editTwice), count: 12), PeerTraits(hasWholeSeconds: true))
    }

    /// The numbers say how often each was begun or ended before the backup, and after it.
    @Test("after a restored follow, block and boost are undone by their ids", arguments: [(0, 1), (1, 1), (1, 2)])
    func undoing(before: Int, after: Int) async throws {
        func change(_ times: Int) -> [ConvergenceAction] { [.follow(times), .block(times), .boost(times), .agree] }
        let story = [change(before), [.backUpOrRestore], change(after), [.backUpOrRestore, .agree], change(1)]
        try await play(story.flatMap { $0 }, PeerTraits(undoesByID: true))
    }

    private func play(_ actions: [ConvergenceAction], _ traits: PeerTraits, seed: UInt64 = 0) async throws {
        let world = try await ConvergenceWorld(seed: seed, traits)
        do {
            try await world.play(actions)
        } catch {
            let story = world.mock.use { $0.ledger.story }.joined(separator: "\n")
            Issue.record("seed \(seed): \(error)\n\(traits)\n\(story)")
        }
    }
}
