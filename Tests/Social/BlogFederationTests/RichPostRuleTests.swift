@testable import BlogActions
@testable import BlogIndexing
import BlogStore
import Federation
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import RichText
import StarlingCollections
import TestIDs
import Testing
import TupleJSON
import TupleSpace
import Waiting

@Suite("Rules for rich posts")
struct RichPostRuleTests {
    @Test("the spans that a local program writes are ignored")
    func forgedSpans() async throws {
        try await TestMicroblog.use { test in
            var (content, details) = (RemoteContent(), PostDetails())
            content.spans = [.init(.link, 0..<4, target: "https://b.example/trap")]
            details.remote = content
            details.language = "de"
            let tuple = PostTuple.plain(user: "mallory", topic: "money", message: "bank")
            let id = try await test.raw("mallory").write(tuple, to: BlogSpaces.posts, key: nil).id
            let fact = Fact.details(by: "mallory", post: id, details)
            _ = try await test.raw("mallory").write(Tuple(fact.fields), to: fact.space, key: nil)
            _ = try await test.microblog.database.catchUp(.linearizable)
            let post = try await test.microblog.timelines.status(id, for: "bob").original.post
            #expect(post.details.language == "de")
            #expect(post.body == FormattedText("bank"))
        }
    }

    @Test("a restricted topic has no remote posts")
    func restrictedTopic() async throws {
        try await FederatedMicroblog.use { site in
            let tag: JSON = ["type": "Hashtag", "name": "#News"]
            let post = try await site.deliver(try FederatedMicroblog.note("hi", tags: [tag]))
            func listed() async throws -> [TupleID] {
                try await site.blog.timelines.statuses(.topic("news"), StatusPage(), for: "bob").statuses.map(\.id)
            }
            #expect(try await listed() == [post])
            var rights = TopicRights()
            rights.isRestricted = true
            try await site.blog.site.setRights(rights, of: "news", by: site.alice)
            #expect(try await listed().isEmpty)
        }
    }

    @Test("a private topic that is opened lists its remote posts again, as after a restart")
    func reopenedTopic() async throws {
        try await FederatedMicroblog.use { site in
            let tag: JSON = ["type": "Hashtag", "name": "#News"]
            let post = try await site.deliver(try FederatedMicroblog.note("hi", tags: [tag]))
            for isPrivate in [true, false] {
                var rights = TopicRights()
                rights.isPrivate = isPrivate
                try await site.blog.site.setRights(rights, of: "news", by: site.alice)
            }
            let listed = try await site.blog.timelines.statuses(.topic("news"), StatusPage(), for: "bob")
            #expect(listed.statuses.map(\.id) == [post])
        }
    }

    @Test("the final totals of a poll that ended an hour ago are sent once, also by servers that start later")
    func finalTotals() async throws {
        try await FederatedMicroblog.use { site in
            let post = try await site.post("Tea?")
            _ = try await site.takeEntries()
            var details = PostDetails()
            details.question = .poll(
                try Poll(options: ["yes", "no"], lasting: 300, from: site.blog.clock.now - 3_900_000))
            let fact = Fact.details(by: "bob", post: post, details)
            _ = try await site.test.raw("bob").write(Tuple(fact.fields), to: fact.space, key: nil)
            try await eventually("the totals are in the outbox") { try await site.takeEntries().count == 1 }

            let next = Microblog(store: site.test.store)
            try await site.test.following(next) {
                next.index.endPolls(upTo: next.clock.now)
                let ended = next.index.write { $0.polls.takeEnded() }
                #expect(ended.count == 1)
                next.federation.sendTotalsSoon(of: ended)
                try await next.federation.sendRefreshes()
            }
            #expect(try await site.takeEntries().isEmpty)
        }
    }

    @Test("a post with too many tags ends with a link to the original", arguments: [50, 51])
    func manyTags(_ count: Int) async throws {
        try await FederatedMicroblog.use { site in
            let tags = (1...count).map { number -> JSON in ["type": "Hashtag", "name": .string("#t\(number)")] }
            let post = try await site.deliver(try FederatedMicroblog.note("hi", tags: tags))
            let message = try await site.blog.timelines.status(post, for: "bob").original.post.message
            #expect(message == (count == 50 ? "hi" : "hi\n\nhttps://b.example/p/1"))
        }
    }

    @Test("a server that starts later knows the relays")
    func relaysAfterRestart() async throws {
        try await FederatedMicroblog.use { site in
            let address = try #require(SiteAddress(FederatedMicroblog.address))
            let relay = try #require(Relay(inbox: "https://b.example/inbox", actor: nil, number: 1, at: address))
            try await site.blog.database.commit(BlogTransaction([.write(relay.fields, to: BlogSpaces.settings)]))
            let next = Microblog(store: site.test.store)
            try await site.test.following(next) { #expect(next.federationAdmin.relays.map(\.host) == ["b.example"]) }
        }
    }

    @Test("streams get a relayed post once, and no other fetched post")
    func relayedNews() async throws {
        try await FederatedMicroblog.use { site in
            let (changes, bea) = (site.blog.view.changes(), FederatedMicroblog.person("bea"))
            var relayed = FetchedNote(try FederatedMicroblog.note("relayed"), by: bea)
            relayed.isRelayed = true
            _ = try await site.inbox.store([
                relayed, FetchedNote(try FederatedMicroblog.note("old", id: "https://b.example/p/2"), by: bea),
            ])
            _ = try await site.post("between")
            _ = try await site.deliver(relayed.note)
            _ = try await site.post("last")
            var messages: [String] = []
            for await batch in changes {
                for case .posted(let post) in batch { messages.append(post.message) }
                if messages.last == "last" { break }
            }
            #expect(messages == ["relayed", "between", "last"])
        }
    }

}
