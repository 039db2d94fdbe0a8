@testable import BlogActions
import BlogModel
import BlogStore
import Federation
@testable import IndexFixtures
import Localization
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("Edits and scheduled posts keep their audience")
struct CarriedAudienceTests {
    /// bob may post in the private topic 2027, and carol may read it.
    private func use(_ body: (TestMicroblog, PostService, SignedInUser) async throws -> Void) async throws {
        try await TestMicroblog.use { test in
            let changes: [TopicChange] = [
                .restricted(true), .isPrivate(true), .poster("bob", true), .reader("bob", true), .reader("carol", true),
            ]
            for change in changes { try await test.microblog.site.change("2027", change, by: "a test") }
            try await body(test, test.microblog.posts, try await test.signIn("bob"))
        }
    }

    private func draft(_ text: String, _ visibility: Visibility) -> Draft {
        var draft = Draft(message: text)
        draft.visibility = visibility
        return draft
    }

    private func send(_ draft: Draft, _ posts: PostService, _ user: SignedInUser) async throws -> Audience {
        try await posts.publish(draft, as: user).original.post.audience
    }

    @Test("A topic's name takes a poster's post there, is refused to a reader, and is a word for outsiders")
    func naming() async throws {
        try await use { test, posts, bob async throws in
            #expect(try await send(self.draft("@carol #2027", .direct), posts, bob).people == ["carol"])
            await expectProblem(.invalid) { _ = try await send(self.draft("@mallory #2027", .direct), posts, bob) }
            var draft = Draft(message: "plans for #2027", topic: "tea")
            #expect(try await send(draft, posts, bob) == Audience(.public, privateTopic: "2027"))
            await expectProblem(.notAllowed) { _ = try await send(draft, posts, try await test.signIn("carol")) }
            await expectProblem(.notAllowed) {
                _ = try await send(Draft(message: "x", topic: "2027"), posts, try await test.signIn("carol"))
            }
            draft.expected = Audience(.public)
            #expect(try await send(draft, posts, try await test.signIn("mallory")) == Audience(.public))
            await expectProblem(.conflict) { _ = try await send(draft, posts, bob) }
        }
    }

    @Test(
        "A scheduled quote stays for followers when the quoted post is gone, and an app's reply is for followers, too")
    func related() async throws {
        try await use { test, posts, bob async throws in
            let id = try await posts.post(draft("between us", .private), as: bob)
            #expect(try await posts.defaultVisibility(answering: id, as: bob) == .private)
            var quote = Draft(message: "as I said")
            quote.quoted = QuotedAddress(id, url: "https://blog.example/posts/\(id)")
            let later = try await posts.schedule(quote, at: test.microblog.clock.now + 600_000, as: bob)
            try await posts.delete(id, as: bob)
            #expect(try await posts.publish(scheduled: later.id, as: bob).original.post.visibility == .private)
        }
    }

    @Test("A scheduled post of a private topic is published neither by an import nor by opening the topic")
    func opened() async throws {
        try await use { test, posts, bob async throws in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            let later = try await posts.schedule(
                Draft(message: "#2027 without @mallory"), at: blog.clock.now + 600_000, as: bob)
            await expectProblem(.invalid) { try await blog.site.change("2027", .isPrivate(false), by: "a test") }
            #expect(later.audience?.label == Phrase("Group"))
            _ = try await blog.imports.importData(try await blog.exports.export(of: bob), as: carol)
            #expect(posts.scheduledPosts(StatusPage(limit: 5), of: carol).map(\.audience) == [Audience(.direct)])
        }
    }

    @Test("A post that an earlier release scheduled goes to the private topic that it names")
    func earlierRelease() async throws {
        try await use { test, posts, bob async throws in
            let draft = Draft(message: "for #2027", topic: .none)
            let later = ScheduledPost(by: "bob", draft, at: test.microblog.clock.now + 600_000)
            let id = try await posts.database.add(later.record(by: "bob"), as: bob)
            #expect(try await posts.publish(scheduled: id, as: bob).original.post.audience.privateTopic == "2027")
        }
    }

    @Test("An edit adds the people whom it newly names, and cannot add a private topic")
    func editing() async throws {
        try await use { _, posts, bob async throws in
            let id = try await posts.post(draft("@carol hello", .direct), as: bob)
            let audience = try await posts.audience(afterEditing: id, "@alice hello", PostDetails(), as: bob)
            #expect(audience == Audience(.direct, people: ["alice", "carol"]))
            await expectProblem(.invalid) { try await posts.edit(id, "@carol #2027", PostDetails(), as: bob) }
        }
    }
}
