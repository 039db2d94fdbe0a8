@testable import AccountArchives
@testable import IndexFixtures
import Microblog
@testable import MicroblogFixtures
import Testing
import TupleJSON
import TupleSpace

@Suite("Importing and exporting an account")
struct ImportTests {
    private static let longAgo: UInt64 = 1_600_000_000_000

    private func post(_ message: String, _ seconds: UInt64 = 0, id: String = "", answers: String? = nil)
        -> AccountExport.Post
    {
        var post = AccountExport.Post(time: WallTime(milliseconds: Self.longAgo + seconds * 1_000), message: message)
        post.id = id
        post.answers = answers.map { .init(id: $0, user: "") }
        return post
    }

    private func export(_ posts: [AccountExport.Post]) -> AccountExport {
        var export = AccountExport()
        export.posts = posts
        return export
    }

    @Test("imported posts are sorted by their original time, and notify nobody")
    func oldPosts() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let today = try await blog.posts.post(.init(message: "today"), as: carol)
            let file = export([post("thank you @bob", 2), post("hello", 1)])
            #expect(try await blog.imports.importData(file, as: carol).posts == 2)
            let posts = try await blog.timelines.statuses(.by("carol"), StatusPage(limit: 9), for: nil).statuses
            #expect(posts.map { $0.original.post.message } == ["today", "thank you @bob", "hello"])
            #expect(posts[0].id == today && posts[2].id.milliseconds / 1_000 == Self.longAgo / 1_000 + 1)
            #expect(try await blog.notifications.notifications(of: bob, StatusPage(limit: 9)).isEmpty)
        }
    }

    @Test("importing the same file again adds nothing, and completes an interrupted import")
    func again() async throws {
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            // Some say the same each day.
            let long = String(repeating: "a word ", count: 200)
            var file = export([post("good morning", 1), post("good morning", 90_000), post(long, 2), post("a\r\nb", 3)])
            file.posts[1].imageDescriptions = ["the sun", ""]
            _ = try await blog.imports.importData(export(Array(file.posts.prefix(1))), as: carol)
            let first = try await blog.imports.importData(file, as: carol)
            #expect(first.knownPosts == 1 && first.posts == 5, "\(first)")
            #expect(first.leftOut.reasons.map(\.count) == [2])
            let again = try await blog.imports.importData(file, as: carol)
            #expect(again.posts == 0 && again.knownPosts == 6, "\(again)")
            // An export can be imported again.
            let own = try await blog.exports.export(of: carol)
            #expect(own.posts.contains { $0.message == "good morning\n\u{1F5BC} the sun" })
            #expect(try await blog.imports.importData(own, as: carol).posts == 0)
        }
    }

    @Test("threads stay together in any order of posts in the file, and long posts are split")
    func threads() async throws {
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            let long = String(repeating: "words ", count: 100)
            let file = export([
                post("third", 3, id: "c", answers: "b"), post("second", 2, id: "b", answers: "a"),
                post("first", 1, id: "a"),
                post("to somebody elsewhere", 4, answers: "https://other.example/1"), post(long, 5, id: "l"),
                // A circle, as no service makes one.
                post("x", 6, id: "x", answers: "y"), post("y", 7, id: "y", answers: "x"),
            ])
            #expect(try await blog.imports.importData(file, as: carol).posts == 8)
            let posts = try await blog.timelines.statuses(.by("carol"), StatusPage(limit: 9), for: nil).statuses
            func messages(above message: String) async throws -> [String] {
                let id = try #require(posts.first { $0.original.post.message.contains(message) }?.id)
                return try await blog.timelines.context(of: id, for: nil).ancestors.map {
                    String($0.original.post.message.prefix(6))
                }
            }
            #expect(try await messages(above: "third") == ["first", "second"])
            #expect(try await messages(above: "(2/2)") == ["(1/2) "])
            #expect(try await messages(above: "elsewhere").isEmpty)
        }
    }

    @Test("content warnings and visibility survive an export and import")
    func limits() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            var draft = Draft(message: "the gardener did it")
            draft.details.warning = "the last chapter"
            draft.details.isSensitive = true
            draft.details.language = "en"
            let hidden = try await blog.posts.post(draft, as: bob)
            draft = .init(message: "only for those who follow", inReplyTo: hidden)
            draft.visibility = .private
            _ = try await blog.posts.post(draft, as: bob)
            var own = try await blog.exports.export(of: bob)
            #expect(
                own.posts.map(\.visibility) == [.public, .private] && own.posts[0].details.warning == "the last chapter"
            )
            #expect(own.posts[1].answers == .init(id: hidden.description, user: "bob"))

            // Posts from the same millisecond could be in any order.
            for number in own.posts.indices { own.posts[number].time = own.posts[number].time.map { $0 - .minutes(1) } }
            #expect(try await blog.imports.importData(own, as: carol).posts == 2)
            let posts = try await blog.exports.export(of: carol).posts
            #expect(posts.map(\.details) == own.posts.map(\.details) && posts.map(\.visibility) == [.public, .private])
            let seen = try await blog.timelines.statuses(.by("carol"), StatusPage(limit: 9), for: "alice").statuses
            #expect(seen.map { $0.original.post.message } == ["the gardener did it"])
        }
    }

    @Test("an imported direct post is not shown to a local user who has the name of its recipient")
    func namesakes() async throws {
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            var letter = post("@bob you know what I think of Alice")
            (letter.visibility, letter.audience) = (.direct, ["bob"])
            #expect(try await blog.imports.importData(export([letter]), as: carol).posts == 1)
            #expect(try await blog.timelines.statuses(.by("carol"), StatusPage(limit: 9), for: "bob").statuses.isEmpty)
            #expect(try await blog.exports.export(of: carol).posts.map(\.message) == [letter.message])
        }
    }

    @Test("follows, bookmarks and the profile are imported, and skipped items are counted with a reason")
    func rest() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let id = try await blog.posts.post(.init(message: "worth keeping"), as: bob)
            _ = try await blog.posts.mark(id, .bookmark, true, as: bob)
            _ = try await blog.posts.mark(id, .favourite, true, as: carol)
            try await blog.relationships.relate("alice", .follow, true, as: bob)
            try await blog.relationships.follow(topic: "tea", true, as: bob)
            var profile = Profile()
            profile.note = "I like tea"
            _ = try await blog.accounts.update(profile, of: bob)
            var own = try await blog.exports.export(of: try await test.signIn("bob"))
            #expect(own.bookmarks == [.init(id: id.description, user: "bob")])
            #expect(try await blog.exports.export(of: carol).likes == own.bookmarks)

            own.posts = [post(" ")]
            own.posts[0].imageDescriptions = [""]
            own.following += ["nobody_here", "nobody_else"]
            own.bookmarks.append(.init(id: "17", user: "eve"))
            let result = try await blog.imports.importData(own, as: carol)
            #expect(result.posts == 0 && result.marks == 3, "\(result)")
            #expect(result.leftOut.reasons.map(\.count) == [1, 2, 1], "\(result.leftOut)")
            #expect(result.leftOut.reasons[1].examples == ["nobody_here", "nobody_else"])
            let moved = try await blog.exports.export(of: try await test.signIn("carol"))
            #expect(moved.following == ["alice"] && moved.topics == ["tea"] && moved.profile.note == "I like tea")
            #expect(moved.bookmarks.map(\.id) == [id.description])
        }
    }

    @Test("bookmarks keep their order")
    func bookmarkOrder() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            var export = AccountExport()
            for number in 1...20 {
                let id = try await blog.posts.post(.init(message: "post \(number)"), as: bob)
                export.bookmarks.insert(.init(id: id.description, user: "bob"), at: number / 2)
            }
            #expect(try await blog.imports.importData(export, as: bob).marks == 20)
            #expect(try await blog.exports.export(of: bob).bookmarks == export.bookmarks)
        }
    }

    @Test("follows and mutes get the settings of the file, also a follow that was here")
    func followSettings() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            try await blog.relationships.relate("alice", .follow, true, as: bob)
            var options = FollowOptions()
            (options.wantsNotifications, options.hidesBoosts, options.hearsMuted) = (true, true, true)
            var file = export([])
            (file.following, file.muted) = (["alice", "carol", "mallory"], ["carol"])
            file.blocked = ["mallory"]
            file.followOptions = ["alice": options, "carol": options]
            file.personal.lists = [.init(title: "Choir", people: ["Carol", "alice"])]
            let result = try await blog.imports.importData(file, as: bob)
            #expect(result.leftOut.reasons.flatMap(\.examples) == ["mallory"], "\(result)")
            func relationship(_ name: AccountName) -> Relationship {
                blog.relationships.relationship(of: "bob", to: name)
            }
            #expect(relationship("alice").isFollowing && relationship("alice").followOptions.hidesBoosts)
            #expect(relationship("carol").isFollowing && relationship("carol").isMuting)
            #expect(relationship("carol").followOptions == options)
            #expect(relationship("mallory").isBlocking && !relationship("mallory").isFollowing)
            let own = try await blog.exports.export(of: bob)
            #expect(
                own.followOptions["carol"] == options && own.personal.lists.map(\.people) == [["alice", "carol"]])
        }
    }

    @Test("lists, filters, notes, pins and preferences survive an export and import, without duplicates")
    func personal() async throws {
        var personal = PersonalExport()
        personal.lists = [.init(title: "Friends", replies: .nobody, isExclusive: true, people: ["carol"])]
        personal.filters = [
            .init(
                title: "No tea", places: [.home], action: .hide, end: 5_000, words: [.init(text: "tea", isWhole: true)])
        ]
        personal.notes = [.init(user: "carol", text: "owes me a book")]
        (personal.featuredTopics, personal.endorsed) = (["tea"], ["carol"])
        personal.collections = [.init(name: "Bakers")]
        (personal.collections[0].topic, personal.collections[0].people) = ("bread", ["carol"])
        (personal.preferences.visibility, personal.preferences.language) = (.unlisted, "de")
        var file = export([post("first", 1, id: "a")])
        (file.following, file.personal) = (["carol"], personal)
        file.personal.pins = [.init(id: "a", user: "")]
        try await TestMicroblog.use { [file] test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let first = try await blog.imports.importData(file, as: bob)
            #expect(first.leftOut.isEmpty && first.marks == 9, "\(first)")
            var reader = AccountFileReader(address: "http://here")
            try reader.add(try await blog.exports.export(of: bob).json(of: "bob").bytes)
            try reader.end(fileName: "starling-bob.json")
            var own = reader.export
            let pin = try #require(own.personal.pins.first)
            #expect(own.posts.map(\.id) == [pin.id])
            #expect(try await blog.imports.importData(own, as: bob).marks == 0)
            own.personal.pins = []
            #expect(own.personal == personal)
        }
    }
}
