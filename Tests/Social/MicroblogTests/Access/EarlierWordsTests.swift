import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("Earlier words get no new readers")
struct EarlierWordsTests {
    @Test(
        "A private topic with any post cannot be opened, however the post spells it",
        arguments: [("board", "board"), ("board", "BoArD"), ("r&d", "R&D"), ("łódź", "ŁÓDŹ"), ("board", "ｂoard")])
    func opening(topic: String, spelling: String) async throws {
        try await TestMicroblog.use { test in
            let (site, program) = (test.microblog.site, test.raw("bob"))
            try await site.change(topic, .isPrivate(true), by: "a test")
            for other in ["boards", "ünrelated"] {
                _ = try await program.write(
                    PostTuple.plain(user: "bob", topic: other, message: "Hello"), to: BlogSpaces.posts, key: nil)
            }
            // Release 0.4.0 wrote the posts of pages and apps like those of programs.
            let post = try await program.write(
                PostTuple.plain(user: "bob", topic: spelling, message: "Secret"), to: BlogSpaces.posts, key: nil)
            await #expect(throws: BlogError.topicStaysPrivate) {
                try await site.change(topic, .isPrivate(false), by: "a test")
            }
            _ = try await program.take(post.id, from: BlogSpaces.posts)
            try await site.change(topic, .isPrivate(false), by: "a test")
            #expect(try await !site.rights(of: topic).isPrivate)
        }
    }

    @Test(
        "A topic that was closed by mistake opens again, if the records show that its posts were open",
        arguments: ["unchanged", "edited", "earlier release"])
    func reopening(history: String) async throws {
        try await TestChoir.use { (choir) async throws in
            let (site, id) = (choir.blog.site, try await choir.post("#tea Earl Grey", as: choir.bob))
            for change in [TopicChange.isPrivate(true), .reader("bob", true)] {
                try await site.change("tea", change, by: "a test")
            }
            if history == "edited" { try await choir.blog.posts.edit(id, "#tea Secret", PostDetails(), as: choir.bob) }
            if history == "earlier release" {
                try await choir.blog.database.commit(BlogTransaction([TopicClosing.removal(of: GroupID(topic: "tea"))]))
            }
            var refusal: BlogError?
            do { try await site.change("tea", .isPrivate(false), by: "a test") } catch let error as BlogError {
                refusal = error
            }
            #expect(refusal == (history == "unchanged" ? nil : .topicStaysPrivate))
            #expect(choir.readers(id).hasSuffix("visitor") == (history == "unchanged"))
        }
    }

    @Test("Somebody whom an edit adds reads only the versions since then", arguments: [Visibility.direct, .private])
    func versions(visibility: Visibility) async throws {
        try await TestChoir.use { (choir) async throws in
            let blog = choir.blog
            try await blog.relationships.relate("bob", .follow, true, as: choir.alice)
            let id = try await choir.post("@carol one", visibility, as: choir.bob)
            for text in ["@carol two", "@carol @mallory @alice three", "@carol four"] {
                try await blog.posts.edit(id, text, PostDetails(), as: choir.bob)
            }
            var counts: [Int] = []
            for reader in ["bob", "carol", "mallory", "alice"] as [Reader] {
                counts.append(try await blog.timelines.history(of: id, for: reader).count)
            }
            #expect(counts == [4, 4, 2, visibility == .direct ? 2 : 4])
        }
    }
}
