import BlogIndexing
import BlogStore
import Federation
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace

@Suite("Approvals of quotes and replies")
struct ApprovalTests {
    private typealias Site = FederatedMicroblog

    /// Writes or takes a fact as a user's program does.
    private func set(_ fact: Fact, to isSet: Bool = true, _ site: Site) async throws {
        let step: Transaction.Step =
            isSet ? .write(fact.fields, to: fact.space) : .take(space: fact.space, .init(fact.template))
        try await site.blog.database.commit(BlogTransaction([step], federating: .nothing))
    }

    @Test("an approved reply stays after the follow ends, and its seal cannot be reused for another post")
    func seal() async throws {
        try await Site.use { site in
            var draft = Draft(message: "Rain")
            draft.details.replyPolicy = .followers
            let post = try await site.blog.posts.post(draft, as: site.alice)
            try await set(.follow(by: "bob", "alice"), site)
            let reply = try await site.post("Yes", answers: post)
            try await set(.follow(by: "bob", "alice"), to: false, site)

            let sealed = try #require(site.blog.index.read { $0.details(of: reply) })
            let forged = try await PostStore(store: site.test.raw("mallory")).post(
                user: "mallory", topic: "general", message: "No"
            ).id
            try await set(.details(by: "mallory", post: forged, sealed), site)
            try await set(
                try #require(
                    Fact([.string("reply"), .name("mallory"), .id(forged), .id(post), .name("alice")])), site)
            #expect(site.blog.index.read { $0.parent(of: forged)?.post } == post)
            #expect(try await site.blog.timelines.context(of: post, for: nil).descendants.map(\.id) == [reply])
        }
    }

    @Test("a reply goes to nobody else before its approval", arguments: [Visibility.public, .unlisted, .private])
    func held(visibility: Visibility) async throws {
        try await Site.use { site in
            await site.receive(.follow("bob"), by: Site.person("cy", at: "c.example"))
            var note = try Site.note("Ask first")
            note.replyRule = InteractionRule(automatic: .nobody, manual: .everybody)
            let parent = try await site.deliver(note)
            let reply = try await site.post("@bea@b.example @di@d.example may I", visibility, answers: parent)
            let entry = try #require(try await site.takeEntries().last)
            // A mentioned actor who is found later gets an activity of their own.
            try await site.federation.remember(Site.person("di", at: "d.example"), resending: entry)
            let entries = try await [entry] + site.takeEntries()
            #expect(entries.map(site.outbox.hosts) == [["b.example"], []])
            await site.receive(.response(.reply, to: try site.known(reply), approval: "https://b.example/ok"))
            let approved = try #require(try await site.takeEntries().last)
            #expect(site.outbox.hosts(for: approved) == ["b.example", "c.example", "d.example"])
        }
    }

    @Test("the withdrawal of a quote goes only to the instances that got one of the two posts")
    func withdrawal() async throws {
        try await Site.use { site in
            try await site.federation.remember(Site.person("bea"))
            await site.receive(.follow("alice"), by: Site.person("cy", at: "c.example"))
            let post = try await site.post("Rain")
            var draft = Draft(message: "Look")
            draft.quoted = QuotedAddress(post, url: "https://blog.example/posts/\(post)")
            let quote = try await site.blog.posts.post(draft, as: site.alice)
            try await site.blog.posts.withdraw(from: quote, as: site.bob)
            let entry = try #require(try await site.takeEntries().last)
            #expect(entry.action == .revokeQuote && site.outbox.hosts(for: entry) == ["c.example"])
        }
    }

    @Test("an approval holds only for the post that was quoted")
    func target() async throws {
        try await Site.use { site in
            var posts: [TupleID] = []
            for number in 1...2 {
                var note = try Site.note("Rain", id: "https://b.example/p/\(number)")
                note.quoteRule = InteractionRule(automatic: .nobody, manual: .everybody)
                posts.append(try await site.deliver(note))
            }
            var draft = Draft(message: "Look")
            draft.quoted = QuotedAddress(posts[0], url: "https://blog.example/posts/\(posts[0])")
            let id = try await site.blog.posts.post(draft, as: site.bob)
            func state() async throws -> Quote.State? {
                try await site.blog.timelines.status(id, for: "alice").original.post.quote?.state
            }
            await site.receive(.response(.quote, to: try site.known(id), approval: "https://b.example/ok"))
            #expect(try await state() == .accepted)
            try await set(.quote(by: "bob", post: id, of: posts[0]), to: false, site)
            try await set(.quote(by: "bob", post: id, of: posts[1]), site)
            #expect(try await state() == .pending)
        }
    }

    @Test("one instance gets at most half of an author's approvals, and admins see which")
    func quota() async throws {
        try await Site.use { site in
            let post = try site.known(try await site.post("Rain"))
            for batch in Array(1..<FederationLimits.approvals / 2).batches(of: 500) {
                let steps = batch.flatMap {
                    GrantedApproval.steps(true, .quote, "https://b.example/p/\($0)", about: post.id, by: "bob").suffix(
                        1)
                }
                try await site.blog.database.commit(BlogTransaction(steps, federating: .nothing))
            }
            _ = try await site.takeEntries()
            for (host, path) in [
                ("b.example", "last"), ("b.example", "more"), ("b.example", "last"), ("c.example", "first"),
            ] {
                await site.receive(
                    .request(.quote, about: post, instrument: "https://\(host)/\(path)", nil),
                    by: Site.person("bea", at: host))
            }
            #expect(
                try await site.takeEntries().map(\.action) == [.acceptQuote, .rejectQuote, .acceptQuote, .acceptQuote])
            #expect(try await site.federationAdmin.refusals().map(\.host) == ["b.example"])
        }
    }
}
