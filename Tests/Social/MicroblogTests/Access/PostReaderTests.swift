@testable import BlogActions
import BlogIndexing
@testable import BlogModel
import BlogStore
@testable import IndexFixtures
import Localization
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("A post's readers are those whom it shows")
struct PostReaderTests {
    /// The members other than bob who can read his post, and those whom it mentions.
    private func publish(_ draft: Draft, _ test: TestMicroblog) async throws -> (
        readers: [AccountName], post: PostContent
    ) {
        let status = try await test.microblog.posts.publish(draft, as: try await test.signIn("bob"))
        let others: [AccountName] = ["alice", "carol", "mallory"]
        let readers = others.filter { name in
            test.microblog.index.read { $0.access(for: .member(name)).allows(status.id) }
        }
        return (readers, status.original.post)
    }

    @Test(
        "Markdown is read before mentions",
        arguments: [
            ("@carol see [@alice](https://code.example/alice)", ["carol"]), ("_thanks @carol_", ["carol"]),
            ("@carol, not \\@alice or `@mallory`", ["carol"]), ("~~~\n@alice\n~~~\n**@carol**", ["carol"]),
            ("@_carol and @alice_", []),
        ] as [(String, [AccountName])])
    func markdown(_ message: String, _ expected: [AccountName]) async throws {
        try await TestMicroblog.use { test in
            var draft = Draft(message: message)
            draft.visibility = .private
            draft.details.isMarkdown = true
            let (readers, post) = try await publish(draft, test)
            #expect(readers == expected && post.mentioned.map(\.name) == expected)
        }
    }

    @Test(
        "An app's reply reaches the parent's author only if it mentions them, or is direct and names nobody",
        arguments: [
            ("@carol dreadful", .direct, ["carol"]), ("dreadful", .direct, ["alice"]), ("dreadful", .private, []),
            ("@alice fine", .private, ["alice"]),
        ] as [(String, Visibility, [AccountName])])
    func replies(_ message: String, _ visibility: Visibility, _ expected: [AccountName]) async throws {
        try await TestMicroblog.use { test in
            let parent = try await test.microblog.posts.post(
                Draft(message: "a poem"), as: try await test.signIn("alice"))
            var draft = Draft(message: message, inReplyTo: parent)
            draft.visibility = visibility
            draft.addressesParent = false
            let (readers, post) = try await publish(draft, test)
            #expect(readers == expected && post.mentioned.map(\.name) == expected)
        }
    }

    @Test("A private topic wins wherever its hashtag stands, and is an ordinary word for outsiders")
    func hashtags() async throws {
        try await TestMicroblog.use { test in
            let site = test.microblog.site
            for topic in ["board", "staff"] { try await site.change(topic, .isPrivate(true), by: "a test") }
            try await site.change("board", .reader("carol", true), by: "a test")
            for message in ["#board #budget", "#budget #Board"] {
                let (readers, post) = try await publish(Draft(message: message), test)
                #expect(readers == ["carol"] && post.visibilityForApps == .private)
            }
            await #expect(throws: BlogError.self) { try await publish(Draft(message: "#staff #board"), test) }
            try await site.change("board", .restricted(true), by: "a test")
            #expect(try await publish(Draft(message: "a new #board for #surf"), test).post.topic == "surf")
        }
    }

    @Test("An import locks the account if its source was locked, and keeps the member's own stricter choices")
    func importing() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            var own = Preferences()
            own.hidesFollows = true
            try await blog.accounts.set(own, as: bob)
            var export = AccountExport()
            export.personal.preferences.approvesFollowers = true
            export.posts = [.init(time: 1_700_000_000_000, message: "old")]
            export.limit(to: .members())
            #expect(try await blog.imports.importData(export, as: bob).posts == 1)
            #expect(blog.accounts.preferences(of: "bob") == own.narrowed(by: export.personal.preferences))
            #expect(blog.accounts.preferences(of: "bob").approvesFollowers)
            #expect(try await blog.timelines.statuses(.by("bob"), StatusPage(limit: 5), for: nil).statuses.isEmpty)
        }
    }

    @Test("A scheduled post that is refused at its time tells its author why, once")
    func scheduled() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let time = blog.clock.now + 600_000
            _ = try await blog.posts.schedule(Draft(message: "the jackpot"), at: time, as: bob)
            var rules = SpamRules()
            rules.words = ["jackpot"]
            try await blog.database.commit(BlogTransaction([.write(rules.fields, to: BlogSpaces.settings)]))
            for _ in 0..<2 { try await blog.posts.postScheduled(upTo: time) }
            let shown = try await blog.notifications.notifications(of: bob, StatusPage(limit: 5))
            let texts = shown.compactMap { blog.notifications.accountNotice($0.notification)?.phrase.description }
            #expect(
                texts.count == 1 && texts.allSatisfy { $0.hasSuffix("Change the post, or ask an admin.") }, "\(texts)")
        }
    }

    @Test("A moderator reads a suspended user only through a session that may moderate")
    func staff() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice, bob) = (test.microblog, try await test.signIn("alice"), try await test.signIn("bob"))
            let post = try await blog.posts.publish(Draft(message: "spam"), as: bob).id
            _ = try await blog.accounts.setStanding(.suspended, of: "bob", by: alice)
            var session = alice.session
            session.scopes = Scopes("read write")
            let app = SignedInUser(account: alice.account, session: session)
            let withoutFactor = SignedInUser(account: alice.account, session: alice.session, lacksSecondFactor: true)
            for (reader, count) in [
                (alice.reader, 1), (app.reader, 0), (withoutFactor.reader, 0), (.member("alice"), 0),
            ] {
                #expect(try await blog.timelines.statuses([post], for: reader).count == count, "\(reader)")
            }
        }
    }
}
