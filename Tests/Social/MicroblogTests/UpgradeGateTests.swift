import BlogIndexing
import BlogStore
import Foundation
import Repository
import Synchronization
import Testing
import TupleSpace
import Waiting

@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures

@Suite("Beside servers before the previous release")
struct UpgradeGateTests {
    @Test("the microblog builds its index, but serves and writes nothing until the level has risen")
    func pause() async throws {
        let directory = NSTemporaryDirectory() + "/starling-upgrade-\(UUID())"
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let file = RestoreService.latestStateFile(inData: directory)
        try Data([1]).write(to: URL(fileURLWithPath: file))

        // This leaves due work: a scheduled post, and the policies of a new site.
        let test = TestMicroblog()
        try await test.following(test.microblog) {
            _ = try await test.microblog.accounts.setUp(name: "alice", password: TestMicroblog.password, access: .open)
            _ = try await test.microblog.posts.postWhenProcessed(Draft(message: "due"), as: test.signIn("alice"))
        }
        let level = Mutex(Feature.previousRelease.level - 1)
        var settings = Microblog.Settings(featureLevel: { level.withLock { $0 } })
        (settings.directory, settings.viewPatience) = (directory, .seconds(2))
        let blog = Microblog(store: test.store, settings: settings)
        func position() async throws -> Position {
            try await test.raw(nil).count(Timeline.everyone.template, in: BlogSpaces.posts, consistency: .local)
                .position
        }
        let before = try await position()
        let running = Task { await blog.run() }
        defer { running.cancel() }

        try await eventually("the index is built") { blog.index.isServing }
        #expect(await blog.view.awaitState() == .upgrading)
        #expect(!blog.view.isServing && blog.view.upgradeRefusal?.kind == .notReady)
        #expect(try await position() == before)
        #expect(FileManager.default.fileExists(atPath: file))

        level.withLock { $0 += 1 }
        #expect(blog.view.state == .serving && blog.view.upgradeRefusal == nil)
        try await eventually("the post is published") {
            try await blog.database.readAll(Timeline.everyone.template, from: BlogSpaces.posts).count == 1
        }
        #expect(!FileManager.default.fileExists(atPath: file))
    }

    @Test("an unknown level counts as too low, and the first requests wait for it to rise")
    func patience() async {
        let calls = Mutex(0)
        let gate = UpgradeGate(
            level: {
                calls.withLock { calls in
                    calls += 1
                    return calls > 4 ? FeatureLevels.highest : nil
                }
            }, patience: .seconds(60))
        #expect(!gate.isOpen)
        #expect(await gate.opensSoon())
    }

    @Test("no feature has a gate that the last release already covers")
    func gates() throws {
        let rows = try Repository.text("docs/administration/upgrade.md").matches(
            of: #/\| `[0-9a-f]{7,}` \|[^|]+\| (\d+) \|/#)
        let released = try #require(rows.compactMap { UInt32($0.1) }.max())
        #expect(Feature.previousRelease.level == released)
        #expect(Feature.allCases.filter { $0.level <= released } == [.previousRelease])
    }
}
