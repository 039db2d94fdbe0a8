import BlogIndexing
import Federation
import Foundation
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace
import Waiting

/// `STARLING_INBOX_SEEDS=1000` runs a thousand seeds.
@Suite("The real inbox at three servers")
struct InboxSimulationTests {
    private static let seeds = ProcessInfo.processInfo.environment["STARLING_INBOX_SEEDS"].flatMap { UInt64($0) } ?? 3

    @Test("follows, blocks, mutes and posts agree with a model through renames, moves and suspensions")
    func model() async throws {
        let key = try #require(SigningKey.make())
        for seed in 0..<Self.seeds { try await run(seed: seed, key) }
    }

    private func run(seed: UInt64, _ key: SigningKey) async throws {
        // The server that sets the site up stops afterwards, so that maintenance runs only when the seed says so.
        var prepared: (site: FederatedMicroblog, carol: SignedInUser, post: TupleID)?
        try await FederatedMicroblog.use { site in
            prepared = (site, try await site.test.signIn("carol"), try await site.post("hello"))
        }
        let (site, carol, post) = try #require(prepared)
        let store = site.test.store
        var settings = Microblog.Settings()
        settings.endpoint = { FederatedMicroblog.endpoint }
        let servers = (0..<3).map { _ in Microblog(store: store, settings: settings) }
        let tasks = servers.map { server in Task { await server.index.follow(store) } }
        defer { for task in tasks { task.cancel() } }
        try await eventually("the indexes are current") { servers.allSatisfy { $0.index.isServing } }

        let simulation = InboxSimulation(
            seed: seed, servers: servers, admin: site.alice, users: [site.bob, carol], post: post, key: key)
        do {
            try await simulation.run(steps: 120)
        } catch {
            let report = "seed \(seed): \(error)\n" + simulation.history.joined(separator: "\n")
            Issue.record("\(report)")
        }
    }
}
