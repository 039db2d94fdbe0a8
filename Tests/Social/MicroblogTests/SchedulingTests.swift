@testable import AccountArchives
import BlogStore
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleJSON
import TupleSpace
import Waiting

@Suite("Scheduled posts")
struct SchedulingTests {
    private static let hour: TimeSpan = 3_600_000

    private func posts(_ test: TestMicroblog, by name: AccountName = "bob") async throws -> [PostContent] {
        try await test.microblog.timelines.statuses(.by(name), StatusPage(), for: .member(name)).statuses.map(
            \.original.post)
    }

    @Test("are published once when they are due, even if two servers try at the same time")
    func once() async throws {
        try await TestMicroblog.use { test in
            let (blog, other) = (test.microblog, Microblog(store: test.store))
            let (bob, time) = (try await test.signIn("bob"), BlogClock().now + Self.hour)
            try await test.following(other) {
                var closed = Draft(message: "psst, @carol")
                closed.visibility = .direct
                for draft in [Draft(message: "good morning"), closed] {
                    _ = try await blog.posts.schedule(draft, at: time, as: bob)
                }
                try await eventually("the other server knows of them") {
                    other.posts.scheduledPosts(StatusPage(), of: bob).count == 2
                }
                // Nobody has to be signed in then.
                try await blog.sessions.signOut(bob)
                try await blog.posts.postScheduled(upTo: time - 1)
                #expect(try await posts(test).isEmpty)
                async let first: Void = blog.posts.postScheduled(upTo: time)
                async let second: Void = other.posts.postScheduled(upTo: time)
                _ = try await (first, second)
                try await eventually("nothing is left, and the posts are heard of") {
                    try await posts(test).count >= 2 && blog.posts.scheduledPosts(StatusPage(), of: bob).isEmpty
                }
                #expect(try await posts(test).map(\.message).sorted() == ["good morning", "psst, @carol"])
            }
        }
    }

    @Test("wait for the leader's clock if a server's own clock is ahead")
    func clocks() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let time = BlogClock().now + Self.hour
            _ = try await blog.posts.schedule(.init(message: "x"), at: time, as: bob)
            let pause = try await blog.posts.postScheduled(blog.database.permit(at: time + 1))
            #expect(try await posts(test).isEmpty && pause == .seconds(30))
            #expect(try await blog.database.clusterTime() < time)
            #expect(try await blog.posts.postScheduled(blog.database.permit(at: time - 1)) == .zero)
        }
    }

    @Test("are not published if their author is suspended when they are due, until the author reschedules them")
    func suspended() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let time = BlogClock().now + Self.hour
            _ = try await blog.posts.schedule(.init(message: "x"), at: time, as: bob)
            _ = try await blog.accounts.change("bob", byOperator: "a test", standing: .suspended)
            try await blog.posts.postScheduled(upTo: time)
            _ = try await blog.accounts.change("bob", byOperator: "a test", standing: .active)
            try await blog.posts.postScheduled(upTo: time)
            #expect(try await posts(test).isEmpty)
            let later = try #require(blog.posts.scheduledPosts(StatusPage(), of: bob).first)
            #expect(later.isMissed(at: blog.clock.now))
            // A server that starts afterwards does not publish it, either.
            let other = Microblog(store: test.store)
            try await test.following(other) {
                try await other.posts.postScheduled(upTo: time)
                let published = try await posts(test)
                #expect(published.isEmpty)
            }
            let moved = try await blog.posts.reschedule(
                later.id, to: time + Self.hour, as: try await test.signIn("bob"))
            #expect(!moved.isMissed(at: blog.clock.now))
            try await blog.posts.postScheduled(upTo: time + Self.hour)
            #expect(try await posts(test).map(\.message) == ["x"])
        }
    }

    @Test("can be published at once by their author, and by nobody else")
    func publishing() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let later = try await blog.posts.schedule(.init(message: "x"), at: BlogClock().now + Self.hour, as: bob)
            await expectProblem(.notFound) { _ = try await blog.posts.publish(scheduled: later.id, as: carol) }
            _ = try await blog.posts.publish(scheduled: later.id, as: bob)
            await expectProblem(.notFound) { _ = try await blog.posts.publish(scheduled: later.id, as: bob) }
            #expect(try await posts(test).map(\.message) == ["x"])
        }
    }

    @Test("are not published more than a day late, and stay in their author's list")
    func tooLate() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let time = BlogClock().now + Self.hour
            _ = try await blog.posts.schedule(.init(message: "open tonight"), at: time, as: bob)
            try await blog.posts.postScheduled(upTo: time + .hours(25))
            #expect(try await posts(test).isEmpty && blog.posts.scheduledPosts(StatusPage(), of: bob).count == 1)
        }
    }

    @Test("can be rescheduled and cancelled only by their author, and keep their poll's duration")
    func changing() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let time = BlogClock().now + Self.hour
            var draft = Draft(message: "Tea?")
            draft.details.question = .poll(try Poll(options: ["yes", "no"], lasting: 600, from: BlogClock().now))
            let later = try await blog.posts.schedule(draft, at: time, as: bob)
            #expect(later.pollSeconds == 600)
            let moved = try await blog.posts.reschedule(later.id, to: time + Self.hour, as: bob)
            #expect(moved.id == later.id && moved.pollSeconds == 600)
            #expect(try blog.posts.scheduledPost(later.id, of: bob) == moved)
            let carol = try await test.signIn("carol")
            await expectProblem(.notFound) { _ = try await blog.posts.reschedule(later.id, to: time, as: carol) }
            await expectProblem(.notFound) { try await blog.posts.cancel(scheduled: later.id, as: carol) }
            try await blog.posts.cancel(scheduled: later.id, as: bob)
            #expect(blog.posts.scheduledPosts(StatusPage(), of: bob).isEmpty)
            await expectProblem(.notFound) { try await blog.posts.cancel(scheduled: later.id, as: bob) }
        }
    }

    @Test("can be cancelled at a server that has not yet seen that they were rescheduled")
    func movedAMomentAgo() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let store = LateStore(test.store, late: BlogSpaces.own)
            let other = Microblog(store: store)
            try await test.following(other, store) {
                let time = BlogClock().now + Self.hour
                let later = try await blog.posts.schedule(.init(message: "x"), at: time, as: bob)
                try await eventually("it knows of it") { other.posts.scheduledPosts(StatusPage(), of: bob).count == 1 }
                store.gate.open(false)
                _ = try await blog.posts.reschedule(later.id, to: time + Self.hour, as: bob)
                // An action there waits until the server's index has applied it.
                let opening = Task {
                    try await Task.sleep(for: .milliseconds(20))
                    store.gate.open(true)
                }
                try await other.posts.cancel(scheduled: later.id, as: bob)
                try await opening.value
                try await eventually("it is gone") { blog.posts.scheduledPosts(StatusPage(), of: bob).isEmpty }
            }
        }
    }

    @Test("protect their pictures from removal, and show later changes to the descriptions")
    func pictures() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let gif = Array(smallGIF().utf8)
            var draft = Draft(message: "Tea!")
            draft.details.attachments = [try await blog.pictures.upload(gif, description: "a cup", as: bob)]
            let later = try await blog.posts.schedule(draft, at: BlogClock().now + Self.hour, as: bob)
            let id = draft.details.attachments[0].id
            await expectProblem(.invalid) { try await blog.pictures.removePicture(id, as: bob) }
            _ = try await blog.posts.describe(id, "two cups", as: bob)
            let described = try blog.posts.scheduledPost(later.id, of: bob).draft.details.attachments
            #expect(described.map(\.description) == ["two cups"])
            try await blog.posts.cancel(scheduled: later.id, as: bob)
            try await blog.pictures.removePicture(id, as: bob)
        }
    }

    @Test("are exported, and scheduled only once by repeated imports")
    func ownData() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let time = BlogClock().now + Self.hour
            _ = try await blog.posts.schedule(.init(message: "later"), at: time, as: bob)
            var reader = AccountFileReader(address: "https://starling.example")
            try reader.add(try await blog.exports.export(of: bob).json(of: "bob").bytes)
            try reader.end(fileName: "bob.json")
            for _ in 1...2 { _ = try await blog.imports.importData(reader.export, as: carol) }
            let posts = blog.posts.scheduledPosts(StatusPage(), of: carol)
            #expect(posts.map(\.draft.message) == ["later"] && posts.map(\.time) == [time])
        }
    }

    @Test("still reply to their parent after an export and import")
    func ownReplies() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let alice = try await test.signIn("alice")
            let question = try await blog.posts.post(.init(message: "tea?"), as: alice)
            let gone = try await blog.posts.post(.init(message: "a slip"), as: alice)
            let own = try await blog.posts.post(.init(message: "one"), as: bob)
            for (message, answered) in [("yes", question), ("what slip?", gone), ("two", own)] {
                let draft = Draft(message: message, inReplyTo: answered)
                _ = try await blog.posts.schedule(draft, at: BlogClock().now + Self.hour, as: bob)
            }
            var reader = AccountFileReader(address: "https://starling.example")
            try reader.add(try await blog.exports.export(of: bob).json(of: "bob").bytes)
            try reader.end(fileName: "bob.json")
            try await blog.posts.delete(gone, as: alice)
            #expect(try await blog.imports.importData(reader.export, as: carol).posts == 4)
            let copy = try await blog.exports.export(of: carol).posts.first?.id
            let answered = blog.posts.scheduledPosts(StatusPage(), of: carol).map { $0.draft.inReplyTo?.description }
            #expect(copy != own.description && answered == [copy, nil, question.description])
        }
    }

    @Test("are limited per day, and must follow the rules of posts")
    func limits() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let noon = WallTime(dayNumber: BlogClock().now.dayNumber + 2) + .hours(12)
            for number in 1...BlogLimits.scheduledPostsPerDay {
                _ = try await blog.posts.schedule(.init(message: "\(number)"), at: noon, as: bob)
            }
            await expectProblem(.invalid) { _ = try await blog.posts.schedule(.init(message: "x"), at: noon, as: bob) }
            _ = try await blog.posts.schedule(.init(message: "x"), at: noon + .days(1), as: bob)
            await #expect(throws: PostError.self) {
                _ = try await blog.posts.schedule(.init(message: ""), at: noon, as: bob)
            }
            let newest = blog.posts.scheduledPosts(StatusPage(limit: 2), of: bob)
            let next = blog.posts.scheduledPosts(StatusPage(limit: 40, maxID: newest[1].id), of: bob)
            #expect(newest.map(\.draft.message) == ["x", "25"] && next.count == 24)
        }
    }

    @Test("stay in the topic of their parent, also if that is gone by then")
    func topic() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice, bob) = (test.microblog, try await test.signIn("alice"), try await test.signIn("bob"))
            let asked = try await blog.posts.post(.init(message: "between us", topic: "board"), as: alice)
            let time = BlogClock().now + Self.hour
            _ = try await blog.posts.schedule(.init(message: "yes", inReplyTo: asked), at: time, as: bob)
            try await blog.posts.delete(asked, as: alice)
            try await blog.posts.postScheduled(upTo: time)
            #expect(try await posts(test).map(\.topic) == ["board"])
        }
    }

    @Test("in invalid tuples are skipped, and block no others", arguments: [Value.int(0), .int(.max), .string("now")])
    func rawRecords(time: Value) async throws {
        try await TestMicroblog.use { test in
            let post = Value.map(["message": .string(String(repeating: "x", count: 600))])
            let fields: [Value] = [.string("scheduled"), .string("mallory"), time, post]
            _ = try await test.raw("mallory").write(Tuple(fields), to: BlogSpaces.own, key: nil)
            let bob = try await test.signIn("bob")
            let time = BlogClock().now + Self.hour
            _ = try await test.microblog.posts.schedule(.init(message: "on time"), at: time, as: bob)
            try await test.microblog.posts.postScheduled(upTo: time)
            #expect(try await posts(test).map(\.message) == ["on time"])
            #expect(try await posts(test, by: "mallory").isEmpty)
        }
    }
}
