@testable import BlogIndexing
@testable import BlogModel
@testable import BlogOperations
import BlogStore
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace
import Waiting

@Suite("A site whose restore is not finished")
struct RunningRestoreTests {
    /// A server that was restored just now, and does not run yet. The present tuples are those of the backup.
    private func restoredServer(_ test: TestMicroblog, later: LatestState) async throws -> Microblog {
        let secret = try await test.microblog.database.clusterSecret()
        try await letTimePass()
        var settings = Microblog.Settings()
        settings.restored = RestoredData(cluster: "c1", time: test.microblog.clock.now, later: later.encoded(secret))
        try await letTimePass()
        return Microblog(store: test.store, settings: settings)
    }

    /// A restore orders events by their milliseconds.
    private func letTimePass() async throws { try await Task.sleep(for: .milliseconds(10)) }

    @Test("closes before its index is built, if it was closed after the backup")
    func closesEarly() async throws {
        try await TestMicroblog.use { test in
            try await letTimePass()
            var later = try await test.microblog.restoring.latestState()
            later.access = .closed
            let blog = try await restoredServer(test, later: later)
            let running = Task { await blog.restoring.finishRestore() }
            defer { running.cancel() }
            try await eventually("the site is closed") { try await blog.access.confirmClosed() }
            let seen = try? await test.raw(nil).count(.strings(nil, nil, nil, nil, nil), in: BlogSpaces.accounts).count
            #expect(seen ?? 0 == 0)
            #expect(!blog.index.isServing)
        }
    }

    @Test("stays open if it was opened between the latest state and the backup")
    func staysOpen() async throws {
        try await TestMicroblog.use { test in
            try await test.microblog.access.set(.closed, by: .operator("a test"))
            let later = try await test.microblog.restoring.latestState()
            try await letTimePass()
            try await test.microblog.access.set(.open, by: .operator("a test"))
            _ = try await test.signIn("bob")
            let blog = try await restoredServer(test, later: later)
            try await test.following(blog) { await blog.restoring.finishRestore() }
            #expect(try await blog.access.read() == .open)
        }
    }

    @Test("gives a new account neither the sessions nor the second factors of a lost one with its name")
    func takenName() async throws {
        try await TestMicroblog.use { test in
            var later = try await test.microblog.restoring.latestState()
            let secret = Secret()
            var factors = SecondFactors(key: "dora")
            (factors.version, factors.sealedKey) = (later.time.milliseconds, [1])
            later.accounts["dora"] = .init(role: .user, standing: .active)
            later.factors["dora"] = factors
            later.sessions[secret.digest] = SessionRecord(
                id: test.microblog.clock.firstID(at: later.time), digest: secret.digest, name: "dora", kind: .browser,
                application: "a test")
            let blog = try await restoredServer(test, later: later)
            _ = try await test.microblog.accounts.create(
                name: "dora", password: TestMicroblog.password, role: .user, by: "a test")
            try await test.following(blog) { await blog.restoring.finishRestore() }
            #expect(try await blog.sessions.user(showing: secret.text) == nil)
            #expect(try await test.signIn("dora").name == "dora")
        }
    }

    @Test("publishes no overdue post and deletes no file, also while it waits for its admin")
    func noJobs() async throws {
        let test = TestMicroblog()
        try await test.following(test.microblog) {
            _ = try await test.microblog.accounts.setUp(name: "alice", password: TestMicroblog.password, access: .open)
            let alice = try await test.signIn("alice")
            _ = try await test.microblog.posts.postWhenProcessed(Draft(message: "perhaps cancelled"), as: alice)
            var settings = Microblog.Settings()
            settings.restored = RestoredData(cluster: "c1", time: test.microblog.clock.now + 1, later: [])
            let blog = Microblog(store: test.store, settings: settings)
            try await test.following(blog) { #expect(await IrreversibleJobs(blog).runner.permit() == nil) }
            let running = Task { await blog.run() }
            defer { running.cancel() }
            try await eventually("the site waits") { try await blog.restoring.stage() == .awaitsAdmin }
            // The job looks once a second.
            try await Task.sleep(for: .milliseconds(1_500))
            #expect(blog.posts.scheduledPosts(StatusPage(), of: alice).count == 1)
            #expect(!IndexedBlobs(index: blog.index).isConfirmed)
            try await blog.restoring.reopen(by: .operator("a test"))
            try await eventually("the post is published") { blog.posts.scheduledPosts(StatusPage(), of: alice).isEmpty }
            try await eventually("files may be deleted") { IndexedBlobs(index: blog.index).isConfirmed }
        }
    }
}
