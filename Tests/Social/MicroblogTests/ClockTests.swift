import BlogIndexing
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import Synchronization
import TestIDs
import Testing
import TupleSpace

@Suite("Posts have the right time again after a wrong clock")
struct ClockTests {
    private static let day: TimeSpan = 86_400_000
    /// 2026-03-04, 12:00 UTC.
    private static let noon: UInt64 = 1_772_625_600_000

    /// The time that the cluster reports.
    private final class Time: Sendable {
        private let milliseconds = Mutex(noon)
        var now: WallTime { WallTime(milliseconds: milliseconds.withLock { $0 }) }
        func pass(_ time: TimeSpan) { milliseconds.withLock { $0 += time.milliseconds } }
        func goBack(_ time: TimeSpan) { milliseconds.withLock { $0 -= time.milliseconds } }
    }

    /// Gives the body a site where the time was 400 days ahead for a moment, in which bob posted.
    private func use(_ body: (TestMicroblog, Time, SignedInUser, TupleID) async throws -> Void) async throws {
        let time = Time()
        try await TestMicroblog.use(clock: ClusterClock { time.now.milliseconds }) { test in
            let bob = try await test.signIn("bob")
            time.pass(.days(400))
            let during = try await test.microblog.posts.post(
                .init(message: "While a wrong clock led", topic: "tea"), as: bob)
            time.goBack(.days(400))
            time.pass(1_000)
            try await body(test, time, bob, during)
        }
    }

    @Test("and keep their order")
    func order() async throws {
        try await use { test, time, bob, during in
            let blog = test.microblog
            var ids = [during]
            for number in 1...3 {
                time.pass(60_000)
                ids.append(try await blog.posts.post(.init(message: "Post \(number)"), as: bob))
                #expect(blog.clock.time(of: ids[number]) == time.now)
            }
            let shown = try await blog.timelines.statuses(.by("bob"), StatusPage(), for: nil).statuses.map(\.id)
            #expect(shown == ids.reversed())
            let exported = try await blog.exports.export(of: bob).posts
            let times: [WallTime] = [61_000, 121_000, 181_000].map { WallTime(milliseconds: Self.noon + $0) }
            #expect(exported.dropFirst().map(\.time) == times)
        }
    }

    @Test("and count for the day and the week in which they were written")
    func days() async throws {
        try await use { test, time, bob, _ in
            let blog = test.microblog
            time.pass(.days(2))
            _ = try await blog.posts.post(.init(message: "On Friday", topic: "tea"), as: bob)
            time.pass(Self.day)
            _ = try await blog.posts.post(.init(message: "On Saturday", topic: "tea"), as: bob)
            #expect(blog.timelines.topic("tea", for: nil, now: time.now).summary.postsToday == 1)
            #expect(blog.site.activity(weeks: 1, now: time.now).map(\.posts) == [3])
            time.pass(.days(7))
            #expect(blog.site.activity(weeks: 2, now: time.now).map(\.posts) == [0, 3])
            #expect(blog.site.counts(now: time.now + .days(40)).active == 0)
        }
    }

    @Test("Polls take votes until their end, and notify then")
    func polls() async throws {
        try await use { test, time, bob, _ in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            var draft = Draft(message: "Tea?")
            draft.details.question = .poll(try Poll(options: ["yes", "no"], lasting: 600, from: time.now))
            let id = try await blog.posts.post(draft, as: bob)
            let voted = try await blog.posts.vote([0], in: id, as: alice)
            #expect(voted.original.post.results?.voters == 1)
            time.pass(600_000)
            blog.index.endPolls(upTo: time.now)
            let told = try await blog.notifications.notifications(of: alice, StatusPage()).first?.notification
            #expect(told?.kind == .poll && told.map { blog.clock.time(of: $0.id.tuple) } == time.now)
            await expectProblem(.invalid) { _ = try await blog.posts.vote([0], in: id, as: test.signIn("carol")) }
        }
    }

    @Test("An imported post is sorted by its own time, and is imported once")
    func imports() async throws {
        try await use { test, time, bob, during in
            let blog = test.microblog
            let first = try await blog.posts.post(.init(message: "The first"), as: bob)
            time.pass(Self.day)
            let last = try await blog.posts.post(.init(message: "The last"), as: bob)
            var export = AccountExport()
            export.posts = [.init(time: time.now - 3_600_000, topic: "tea", message: "Elsewhere")]
            export.posts[0].id = "1"
            for count in [1, 0] {
                let result = try await blog.imports.importData(export, as: bob)
                #expect(result.posts == count)
            }
            let shown = try await blog.timelines.statuses(.by("bob"), StatusPage(), for: "bob").statuses.map(\.id)
            try #require(shown.count == 4)
            #expect([shown[0], shown[2], shown[3]] == [last, first, during])
            #expect(blog.clock.time(of: shown[1]) == time.now - 3_600_000)
        }
    }

    @Test("A scheduled post waits while a server does not know what time it is")
    func later() async throws {
        let time = Time()
        try await TestMicroblog.use(clock: ClusterClock { time.now.milliseconds }) { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            _ = try await blog.posts.schedule(.init(message: "x"), at: time.now + .days(10), as: bob)
            // Its own clock is wrong, and it has not heard the others'.
            time.pass(.days(400))
            blog.clock.cluster.set(ahead: nil, isCertain: false, ClockCorrections())
            #expect(blog.clock.certainNow == nil)
            #expect(try await blog.posts.postScheduled(blog.database.permit()) == .zero)
            #expect(blog.posts.scheduledPosts(StatusPage(), of: bob).count == 1)
        }
    }
}
