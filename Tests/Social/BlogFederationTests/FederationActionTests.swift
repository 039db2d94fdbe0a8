import BlogStore
import Federation
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace

@Suite("Outbox entries for local actions")
struct FederationActionTests {
    @Test("posts, edits and deletions are queued in their own transactions, and an undone deletion is not")
    func posts() async throws {
        try await FederatedMicroblog.use { site in
            let post = try await site.post("hello")
            try await site.blog.posts.edit(post, "hello again", PostDetails(), as: site.bob)
            let told = try await site.takeEntries()
            #expect(told.map(\.action) == [.post, .edit] && told.allSatisfy { $0.object == post })
            #expect(told.allSatisfy { $0.person == "bob" && !$0.isByServer })
            try await site.blog.posts.delete(post, canUndo: true, as: site.bob)
            let server = site.blog.database.server
            #expect(try await server.count(OutboxEntry.template, in: FederationSpaces.out).count == 1)
            try await site.blog.posts.restore(post, as: site.bob)
            #expect(try await site.takeEntries().isEmpty)
            try await site.blog.posts.delete(post, as: site.bob)
            let deletion = try #require(try await site.takeEntries().first)
            #expect(deletion.action == .delete && deletion.object == post && deletion.person == "bob")
        }
    }

    @Test("an edit is queued even if another post has the same text")
    func alike() async throws {
        try await FederatedMicroblog.use { site in
            _ = try await site.post("hello")
            let post = try await site.post("hello")
            _ = try await site.takeEntries()
            try await site.blog.posts.edit(post, "hi", PostDetails(), as: site.bob)
            // The second one comes after the new text.
            #expect(try await site.takeEntries().map(\.action) == [.edit, .edit])
        }
    }

    @Test("direct posts, private topics, imported posts and raw tuples are not federated")
    func secrets() async throws {
        try await FederatedMicroblog.use { site in
            var rights = TopicRights()
            (rights.isPrivate, rights.readers) = (true, ["bob"])
            try await site.blog.site.setRights(rights, of: "board", by: site.alice)
            let address = try #require(SiteAddress(FederatedMicroblog.address))
            var secrets = [try await site.post("@alice", .direct)]
            secrets.append(try await site.blog.posts.post(Draft(message: "x", topic: "board"), as: site.bob))
            for secret in secrets {
                #expect(try await site.outbox.publicPost(secret, isSent: false) == nil)
                #expect(try await site.outbox.uri(of: secret, at: address) == nil)
                try await site.blog.posts.edit(secret, "@alice again", PostDetails(), as: site.bob)
            }
            // Readers of a private topic can boost its posts.
            try await site.blog.posts.mark(secrets[1], .boost, true, as: site.bob)
            for secret in secrets { try await site.blog.posts.delete(secret, as: site.bob) }
            var draft = Draft(message: "from my archive")
            draft.written = 1_700_000_000_000
            let imported = try await site.blog.posts.post(draft, as: site.bob)
            #expect(try await site.outbox.publicPost(imported, isSent: true) == nil)
            #expect(try await site.outbox.publicPost(imported, isSent: false) != nil)
            let raw = PostTuple.plain(user: "bob", topic: "tea", message: "raw")
            _ = try await site.test.raw("bob").write(raw, to: BlogSpaces.posts, key: nil)
            #expect(try await site.takeEntries().isEmpty)
        }
    }

    @Test("likes and boosts are sent to those whom they concern")
    func marks() async throws {
        try await FederatedMicroblog.use { site in
            let own = try await site.post("hello")
            await site.receive(.post(try FederatedMicroblog.note("hi"), answers: try site.known(own)))
            let answer = try #require(site.federation.post(uri: "https://b.example/p/1"))
            _ = try await site.takeEntries()
            let (posts, alice) = (site.blog.posts, site.alice)
            for isSet in [true, false] { try await posts.mark(own, .favourite, isSet, as: alice) }
            #expect(try await site.takeEntries().isEmpty, "a like of a post here")
            for mark in [Mark.favourite, .boost] {
                for isSet in [true, false] { try await posts.mark(answer.id, mark, isSet, as: alice) }
            }
            let entries = try await site.takeEntries()
            #expect(entries.map(\.action) == [.like, .undoLike, .boost, .undoBoost])
            #expect(entries.allSatisfy { $0.post == answer.id && $0.person == "alice" && $0.object > answer.id })
            // An undone activity names the same tuple.
            #expect(entries[0].object == entries[1].object && entries[2].object == entries[3].object)
            #expect(site.outbox.hosts(for: entries[0]) == ["b.example"])
        }
    }

    @Test("profiles, suspensions and deleted accounts are federated")
    func accounts() async throws {
        try await FederatedMicroblog.use { site in
            await site.receive(.follow("bob"))
            #expect(site.blog.timelines.accounts(like: "@Bea@b.example", limit: 9, for: "alice").count == 1)
            _ = try await site.takeEntries()
            var profile = site.bob.account.profile
            profile.note = "tea"
            _ = try await site.blog.accounts.update(profile, of: site.bob)
            for standing in [Account.Standing.suspended, .active] {
                _ = try await site.blog.accounts.setStanding(standing, of: "bob", by: site.alice)
            }
            try await site.blog.accounts.deleteAccounts(["bob"], by: site.alice, password: TestMicroblog.password)
            let entries = try await site.takeEntries()
            #expect(entries.map(\.action) == [.profile, .profile, .profile, .deleteAccount])
            #expect(entries.allSatisfy { $0.person == "bob" && $0.object == site.bob.account.id })
            // The follow is gone, and that instance still learns why.
            #expect(!site.isLinked("bea@b.example"))
            let last = try #require(entries.last)
            #expect(site.outbox.hosts(for: last) == ["b.example"])
        }
    }

    @Test("nothing is written while federation is off")
    func off() async throws {
        try await TestMicroblog.use { test in
            let bob = try await test.signIn("bob")
            let post = try await test.microblog.posts.post(.init(message: "hello @bea@b.example"), as: bob)
            try await test.microblog.posts.delete(post, as: bob)
            for space in FederationSpaces.all {
                for arity in 1...6 {
                    let any = Template(Array(repeating: .any, count: arity))
                    #expect(try await test.microblog.database.server.count(any, in: space).count == 0)
                }
            }
        }
    }

    @Test("users can write only outbox entries in their own names")
    func rights() async throws {
        try await FederatedMicroblog.use { site in
            let (bob, space) = (site.test.raw("bob"), FederationSpaces.out)
            _ = try await bob.write(Tuple(OutboxEntry(.post, by: "bob", object: 1).fields), to: space, key: nil)
            for forged in [OutboxEntry(.post, by: "alice", object: 1), .init(.delete, by: "bob", isByServer: true)] {
                await #expect(throws: Failure.self) {
                    _ = try await bob.write(Tuple(forged.fields), to: space, key: nil)
                }
            }
            for space in FederationSpaces.all {
                await #expect(throws: Failure.self) {
                    _ = try await bob.readAll(Template([.any, .any, .any]), from: space, page: Page(limit: 1))
                }
            }
        }
    }
}
