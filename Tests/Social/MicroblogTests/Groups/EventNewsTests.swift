import BlogStore
import BlogEvents
import Testing
import TupleSpace

@testable import BlogIndexing
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures

@Suite("News of a group's events")
struct EventNewsTests {
    /// carol posts a rehearsal. bob gives no answer. mallory is coming, but wants to hear nothing. alice was removed.
    private func use(_ body: (TestChoir, TupleID) async throws -> Void) async throws {
        try await TestChoir.use { (choir) async throws in
            let blog = choir.blog
            try await choir.groups.add(["mallory", "alice"], to: choir.id, by: choir.owner)
            var draft = Draft(message: "Rehearsal", topic: choir.id.topic)
            let start = EventTime(blog.clock.now + .days(9), offsetMinutes: 0)
            draft.details.question = .event(
                EventPlan(Occasion(start: start, end: nil, zone: "UTC", place: "Hall", isWeekly: false)))
            let id = try await blog.posts.post(draft, as: choir.carol)
            for user in [choir.mallory, choir.alice] { _ = try await blog.posts.vote([0], in: id, as: user) }
            try await blog.notifications.groups.setAlerts(.nothing, in: choir.id, as: choir.mallory)
            try await choir.groups.remove("alice", from: choir.id, by: choir.owner)
            try await body(choir, id)
        }
    }

    private func told(of kind: NotificationKind, at blog: Microblog) -> [AccountName] {
        (["alice", "bob", "mallory"] as [AccountName]).flatMap { name in
            blog.index.read { $0.notificationFeed.notifications(of: .member(name), only: .init(for: .mail)) }
                .filter { $0.kind == kind }.map { _ in name }
        }
    }

    @Test(
        "A cancellation is a post that reaches the silent and the guests, also at a new server",
        arguments: [false, true])
    func cancellation(isDeletion: Bool) async throws {
        try await use { (choir, id) async throws in
            if isDeletion {
                try await choir.blog.posts.remove(id, as: choir.carol)
            } else {
                for _ in 0..<2 { try await choir.blog.events.setCancelled(true, id, as: choir.carol) }
            }
            let page = try await choir.blog.timelines.statuses(.group(choir.id), StatusPage(limit: 1), for: "bob")
            let news = try #require(page.statuses.first)
            #expect(news.original.post.message.hasPrefix("Cancelled: Rehearsal, "))
            #expect(choir.readers(news.id) == "bob carol mallory")
            let next = Microblog(store: choir.test.store)
            try await choir.test.following(next) {
                for blog in [choir.blog, next] { #expect(told(of: .eventChange, at: blog) == ["bob", "mallory"]) }
            }
        }
    }

    @Test("An event that returns on another day asks for new answers", arguments: [false, true])
    func returning(isMoved: Bool) async throws {
        try await TestRehearsal.use { (rehearsal) async throws in
            let (blog, carol) = (rehearsal.blog, rehearsal.carol)
            try await rehearsal.answer(.coming, as: rehearsal.mallory)
            try await blog.events.setCancelled(true, rehearsal.id, as: carol)
            if isMoved {
                try await rehearsal.change(as: carol) {
                    $0.start = EventTime(rehearsal.start + .days(1), offsetMinutes: 60)
                }
            }
            try await blog.events.setCancelled(false, rehearsal.id, as: carol)
            let page = try await blog.timelines.statuses(.group(rehearsal.group), StatusPage(limit: 1), for: "mallory")
            let news = try #require(page.statuses.first).original.post.message
            #expect(news.hasPrefix("No longer cancelled: ") && news.hasSuffix("Please answer again.") == isMoved)
        }
    }

    @Test(
        "However an event vanishes, the same people hear of it once",
        arguments: ["group", "suspension", "account", "moderator"])
    func vanishing(way: String) async throws {
        try await use { (choir, id) async throws in
            let blog = choir.blog
            switch way {
            case "group": try await choir.groups.delete(choir.id, by: .operator("a test"))
            case "suspension": _ = try await blog.accounts.change("carol", byOperator: "a test", standing: .suspended)
            case "account": try await blog.accounts.deleteAccount(of: choir.carol, password: TestMicroblog.password)
            default:
                _ = try await blog.moderation.report("carol", [id], category: "spam", comment: "", as: choir.bob)
                try await blog.posts.delete(id, as: choir.alice)
            }
            let job = HiddenEvents(posts: blog.posts)
            if job.search() { try await job.tell(blog.database.permit()) }
            #expect(told(of: .eventGone, at: blog) == ["bob", "mallory"])
            #expect(!job.search())
        }
    }

    @Test("An announcement is a pinned post, and changes and goes with it", arguments: [false, true])
    func announcements(asPost: Bool) async throws {
        try await TestChoir.use { (choir) async throws in
            let (blog, admin) = (choir.blog, Administrator.operator("a test"))
            try await blog.announcements.publish("The hall is flooded.", by: admin)
            let id = try #require(blog.posts.groupPins.posts(in: .everybody).first)
            #expect(
                told(of: .groupNews, at: blog) == ["bob", "mallory"] && choir.readers(id) == "alice bob carol mallory")
            if asPost {
                try await blog.posts.edit(id, "Dry.", PostDetails(), as: choir.alice)
            } else {
                try await blog.announcements.edit(id, text: "Dry.", by: admin)
            }
            #expect(try await blog.timelines.status(id, for: "bob").original.post.message == "Dry.")
            #expect(try await blog.announcements.read().map(\.text) == ["Dry."])
            if asPost {
                try await blog.posts.remove(id, as: choir.alice)
            } else {
                try await blog.announcements.delete(id, by: admin)
            }
            try await blog.database.catchUp(.linearizable)
            #expect(choir.readers(id).isEmpty && blog.announcements.current(for: nil).isEmpty)
        }
    }
}
