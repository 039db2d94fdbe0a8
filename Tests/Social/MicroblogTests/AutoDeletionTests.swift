@testable import BlogActions
import BlogIndexing
import BlogStore
import Federation
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import Synchronization
import Testing
import TupleSpace
import Waiting

@Suite("Automatic deletion of old posts")
struct AutoDeletionTests {
    private static let (minute, day): (UInt64, UInt64) = (60_000, 86_400_000)

    private final class Time: Sendable {
        private let milliseconds = Mutex<UInt64>(1_772_625_600_000)
        var now: UInt64 { milliseconds.withLock { $0 } }
        func pass(_ time: UInt64) { milliseconds.withLock { $0 += time } }
        func goBack(_ time: UInt64) { milliseconds.withLock { $0 -= time } }
    }

    private struct World {
        let test: TestMicroblog
        let time: Time
        let bob: SignedInUser
        var blog: Microblog { test.microblog }
        var worker: AutoDeletionWorker { AutoDeletionWorker(database: blog.database, posts: blog.posts) }
        var count: Int { blog.index.read { $0.person("bob")?.posts.count ?? 0 } }

        @discardableResult
        func post(_ text: String, _ visibility: Visibility = .public) async throws -> TupleID {
            var draft = Draft(message: text)
            draft.visibility = visibility
            return try await blog.posts.post(draft, as: bob)
        }

        func has(_ post: TupleID) -> Bool { blog.index.read { $0.posts[post] != nil } }
        func confirm() async throws { try await blog.autoDeletion.set(AutoDeletionRule(days: 7), as: bob) }

        /// Lets both clocks advance. Then two servers try to do a round at once.
        func round(after minutes: UInt64 = 11) async throws {
            time.pass(minutes * AutoDeletionTests.minute)
            await test.store.pass(milliseconds: minutes * AutoDeletionTests.minute)
            let worker = worker
            async let other: Void = worker.round()
            try await worker.round()
            try await other
            let claim = Claim(.autoDeletion, of: blog.database)
            try await eventually("the round is over") { try await claim.state() != .claimed }
        }
    }

    private func use(_ body: (World) async throws -> Void) async throws {
        let time = Time()
        try await TestMicroblog.use(clock: ClusterClock { time.now }) { test in
            try await body(World(test: test, time: time, bob: try await test.signIn("bob")))
        }
    }

    @Test("deletes the posts that it counted, and keeps the exceptions")
    func exceptions() async throws {
        try await use { world in
            let (blog, bob) = (world.blog, world.bob)
            let old = [try await world.post("same"), try await world.post("friends", .private)]
            try await blog.accounts.pin(try await world.post("same"), true, as: bob)
            try await blog.posts.mark(try await world.post("marked"), .bookmark, true, as: bob)
            try await world.post("@carol psst", .direct)
            let foreign = try await blog.posts.post(Draft(message: "hers"), as: try await world.test.signIn("carol"))
            world.time.pass(8 * Self.day)
            let young = try await world.post("young")
            var rule = AutoDeletionRule(days: 7)
            #expect(try await blog.autoDeletion.forecast(rule, for: "bob") == .init(due: 2, kept: 3))
            try await world.confirm()
            try await world.round(after: 9)
            #expect(world.count == 6)
            try await world.round()
            #expect(world.count == 4 && !old.contains(where: world.has))
            (rule.keepsPinned, rule.keepsBookmarked, rule.keepsDirect) = (false, false, false)
            try await blog.autoDeletion.set(rule, as: bob)
            try await world.round()
            #expect(world.count == 1 && world.has(young) && world.has(foreign))
            #expect(blog.exports.personalExport(of: "bob").autoDeletion == rule)
            try await blog.accounts.deleteAccount(of: bob, password: TestMicroblog.password)
            #expect(blog.autoDeletion.rule(of: "bob") == nil)
        }
    }

    @Test("all servers together keep to the rate")
    func rate() async throws {
        try await use { world in
            for number in 0..<BlogLimits.autoDeletionsPerMinute + 3 { try await world.post("post \(number)") }
            world.time.pass(8 * Self.day)
            try await world.confirm()
            try await world.round()
            try await world.round(after: 0)
            #expect(world.count == 3)
            try await world.round(after: 2)
            #expect(world.count == 0)
        }
    }

    @Test("a clock that jumps ahead deletes no young post, and posts go on ageing", arguments: [0, 1])
    func clockAhead(roundsBefore: Int) async throws {
        try await use { world in
            let nearlyOld = try await world.post("nearly old")
            world.time.pass(7 * Self.day - 60 * Self.minute)
            let young = try await world.post("young")
            try await world.confirm()
            for _ in 0..<roundsBefore { try await world.round() }
            world.time.pass(400 * Self.day)
            for _ in 0..<2 { try await world.round() }
            #expect(world.count == 2)
            world.time.goBack(400 * Self.day)
            for _ in 0..<5 { try await world.round() }
            #expect(!world.has(nearlyOld) && world.has(young))
        }
    }

    @Test("a post that was written while the clock was behind is not old")
    func clockBehind() async throws {
        try await use { world in
            try await world.post("before")
            try await world.confirm()
            world.time.goBack(400 * Self.day)
            try await world.post("during")
            world.time.pass(400 * Self.day)
            for _ in 0..<2 { try await world.round() }
            #expect(world.count == 2)
        }
    }

    @Test("imported posts stay until their author confirms the rule again")
    func imports() async throws {
        try await use { world in
            try await world.confirm()
            var archive = AccountExport()
            archive.posts = [AccountExport.Post(time: 1_600_000_000_000, message: "long ago")]
            _ = try await world.blog.imports.importData(archive, as: world.bob)
            try await world.round()
            #expect(world.count == 1 && world.blog.autoDeletion.progress(of: "bob") == .init(held: 1))
            try await world.confirm()
            #expect(world.blog.autoDeletion.progress(of: "bob") == .init(due: 1, imported: 1))
            try await world.round()
            #expect(world.count == 0)
        }
    }

    @Test("the posts of a suspended user stay until the suspension ends")
    func suspension() async throws {
        try await use { world in
            try await world.post("old")
            world.time.pass(8 * Self.day)
            try await world.confirm()
            for (standing, count) in [(Account.Standing.suspended, 1), (.active, 0)] {
                _ = try await world.blog.accounts.change("bob", byOperator: "a test", standing: standing)
                try await world.round()
                #expect(world.count == count)
            }
        }
    }

    @Test("a restore pauses the rule")
    func restore() async throws {
        try await use { world in
            try await world.post("old")
            world.time.pass(8 * Self.day)
            try await world.confirm()
            let origin = SiteOrigin(cluster: "former", restored: WallTime(milliseconds: world.time.now))
            try await world.blog.database.commit(BlogTransaction([.write(origin.fields, to: BlogSpaces.settings)]))
            try await world.round()
            #expect(world.count == 1 && world.blog.autoDeletion.isPaused(for: "bob"))
            try await world.confirm()
            try await world.round()
            #expect(world.count == 0)
        }
    }

    @Test("other instances hear of a deletion; a late bookmark or a withdrawn rule prevents it")
    func transaction() async throws {
        try await FederatedMicroblog.use { site in
            let worker = AutoDeletionWorker(database: site.blog.database, posts: site.blog.posts)
            let (first, second, third) = (
                try await site.post("one"), try await site.post("two"), try await site.post("three")
            )
            try await site.blog.autoDeletion.set(AutoDeletionRule(days: 7), as: site.bob)
            let rule = try #require(site.blog.index.read { $0.autoDeletions["bob"] })
            _ = try await site.takeEntries()
            try await worker.delete(first, by: rule)
            try await site.blog.posts.mark(second, .bookmark, true, as: site.bob)
            await expectProblem(.conflict) { try await worker.delete(second, by: rule) }
            try await site.blog.autoDeletion.set(nil, as: site.bob)
            await expectProblem(.signedOut) { try await worker.delete(third, by: rule) }
            let entries = try await site.takeEntries()
            #expect(entries.map(\.action) == [.delete] && entries.first?.object == first)
        }
    }
}
