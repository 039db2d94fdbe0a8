import BlogIndexing
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("Moderators delete only what they can read, or what was reported")
struct ModeratorReachTests {
    @Test("one post", arguments: [false, true])
    func single(isInGroup: Bool) async throws {
        try await TestChoir.use { (choir) async throws in
            let id = try await choir.post(
                isInGroup ? "!choir hush" : "@carol hush", isInGroup ? .public : .direct, as: choir.bob)
            await expectProblem(.notFound) { try await choir.blog.posts.delete(id, as: choir.alice) }
            #expect(choir.readers(id) == "bob carol")
            _ = try await choir.blog.moderation.report("bob", [id], category: "spam", comment: "", as: choir.carol)
            try await choir.blog.posts.delete(id, as: choir.alice)
            #expect(choir.readers(id) == "")
        }
    }

    @Test("all posts of a person, even if that person blocks the moderator")
    func all() async throws {
        try await TestChoir.use { (choir) async throws in
            let posts = [
                try await choir.post("for all", as: choir.bob), try await choir.post("!choir reported", as: choir.bob),
                try await choir.post("!choir hush", as: choir.bob),
                try await choir.post("@carol hush", .direct, as: choir.bob),
            ]
            _ = try await choir.blog.moderation.report(
                "bob", [posts[1]], category: "spam", comment: "", as: choir.carol)
            try await choir.blog.relationships.relate("alice", .block, true, as: choir.bob)
            #expect(try await choir.blog.moderation.deletablePosts(of: "bob", by: choir.alice) == [posts[1], posts[0]])
            let result = try await choir.blog.moderation.deletePosts(of: "bob", by: choir.alice)
            #expect(result.count == 2 && result.isAll)
            #expect(posts.map { choir.readers($0) } == ["", "", "bob carol", "bob carol"])
        }
    }
}
