import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("Lists of people")
struct UserListTests {
    /// Gives the body bob, who follows carol and mallory, and his list, on which carol is.
    private func use(_ body: (Microblog, SignedInUser, TupleID, TestMicroblog) async throws -> Void) async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            for name in ["carol", "mallory"] as [AccountName] {
                try await blog.relationships.relate(name, .follow, true, as: bob)
            }
            let list = try await blog.relationships.add(UserList(title: "Friends"), as: bob)
            try await blog.relationships.add(["carol"], toList: list.id, as: bob)
            try await body(blog, bob, list.id, test)
        }
    }

    private func shown(_ blog: Microblog, _ selection: PostSelection) async throws -> [TupleID] {
        try await blog.timelines.statuses(selection, StatusPage(), for: "bob").statuses.map(\.id)
    }

    @Test("show their members' posts and boosts, and replies according to the list's setting")
    func timeline() async throws {
        try await use { blog, bob, list, test in
            let (carol, mallory) = (try await test.signIn("carol"), try await test.signIn("mallory"))
            let theirs = try await blog.posts.post(.init(message: "by mallory"), as: mallory)
            let post = try await blog.posts.post(.init(message: "by carol"), as: carol)
            let boost = try #require(try await blog.posts.mark(theirs, .boost, true, as: carol))
            let answer = try await blog.posts.post(.init(message: "to mallory", inReplyTo: theirs), as: carol)
            let toSelf = try await blog.posts.post(.init(message: "to herself", inReplyTo: post), as: carol)
            #expect(try await shown(blog, .list(list)) == [toSelf, boost, post])
            _ = try await blog.relationships.changeList(list, as: bob) { $0.replies = .followed }
            #expect(try await shown(blog, .list(list)) == [toSelf, answer, boost, post])
            #expect(blog.relationships.isOnList(answer, by: "carol", list: list, of: "bob"))
            _ = try await blog.relationships.changeList(list, as: bob) { $0.replies = .nobody }
            #expect(try await shown(blog, .list(list)) == [toSelf, boost, post])
            #expect(!blog.relationships.isOnList(answer, by: "carol", list: list, of: "bob"))
            #expect(!blog.relationships.isOnList(theirs, by: "mallory", list: list, of: "bob"))
            try await blog.relationships.relate("carol", .mute, true, as: bob)
            #expect(try await shown(blog, .list(list)).isEmpty)
        }
    }

    @Test("hide their members from the home timeline if they are exclusive")
    func exclusive() async throws {
        try await use { blog, bob, list, test in
            let post = try await blog.posts.post(.init(message: "by carol"), as: try await test.signIn("carol"))
            #expect(try await shown(blog, .home) == [post])
            _ = try await blog.relationships.changeList(list, as: bob) { $0.isExclusive = true }
            #expect(try await shown(blog, .home).isEmpty)
            #expect(try await shown(blog, .list(list)) == [post])
            #expect(!blog.timelines.isAtHome(post, by: "carol", for: "bob"))
        }
    }

    @Test("contain only people whom their owner follows, each once, and only the owner can change them")
    func people() async throws {
        try await use { blog, bob, list, test in
            let carol = try await test.signIn("carol")
            func names() throws -> [AccountName] {
                try blog.relationships.accounts(onList: list, of: "bob", nil).accounts.map(\.name)
            }
            await expectProblem(.notFound) { try await blog.relationships.add(["alice"], toList: list, as: bob) }
            await expectProblem(.invalid) { try await blog.relationships.add(["carol"], toList: list, as: bob) }
            await expectProblem(.notFound) { try await blog.relationships.add(["alice"], toList: list, as: carol) }
            await expectProblem(.notFound) {
                _ = try await blog.relationships.changeList(list, as: carol) { $0.title = "Mine" }
            }
            try await blog.relationships.add(["mallory", "bob"], toList: list, as: bob)
            #expect(try Set(names()) == ["bob", "mallory", "carol"])
            #expect(blog.relationships.lists(of: "bob", with: "mallory").map(\.id) == [list])
            try await blog.relationships.relate("mallory", .follow, false, as: bob)
            try await blog.relationships.relate("mallory", .follow, true, as: bob)
            #expect(try Set(names()) == ["bob", "carol"])
            try await blog.relationships.remove(["carol", "alice"], fromList: list, as: bob)
            #expect(try names() == ["bob"])
            try await blog.relationships.deleteList(list, as: bob)
            #expect(blog.relationships.lists(of: "bob").isEmpty)
            let left = try await test.raw(BlogSpaces.server).count(
                Template([.literal(.string("list-member")), .any, .any, .any]), in: BlogSpaces.own)
            #expect(left.count == 0)
        }
    }

    @Test("need a title, and are limited in number")
    func bounds() async throws {
        try await use { blog, bob, _, _ in
            await expectProblem(.invalid) { _ = try await blog.relationships.add(UserList(title: " "), as: bob) }
            let long = UserList(title: String(repeating: "a", count: 257))
            await expectProblem(.invalid) { _ = try await blog.relationships.add(long, as: bob) }
            for _ in 1..<BlogLimits.lists { _ = try await blog.relationships.add(UserList(title: "Friends"), as: bob) }
            await expectProblem(.tooMany) { _ = try await blog.relationships.add(UserList(title: "One more"), as: bob) }
        }
    }
}
