import Federation
import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace

@Suite("Remote recipients of posts that are not public")
struct FederationAudienceTests {
    private typealias Site = FederatedMicroblog

    private func approve(_ isSet: Bool, _ site: FederatedMicroblog, as user: SignedInUser) async throws {
        var preferences = site.blog.accounts.preferences(of: user.name)
        preferences.approvesFollowers = isSet
        try await site.blog.accounts.set(preferences, as: user)
    }

    private func follow(_ site: FederatedMicroblog, _ name: String, _ isAccepted: Bool = true) async throws {
        let (person, host) = (AccountName("\(name)@\(name).example"), "\(name).example")
        await site.receive(.follow("bob"), by: Site.person(name, at: host), id: "https://\(host)/f/1")
        guard isAccepted, site.blog.relationships.relationship(of: "bob", to: person).isAsked else { return }
        try await site.blog.relationships.answer(requestBy: person, isAccepted: true, as: site.bob)
    }

    @Test("posts for followers go to all of them, also if their author approves nobody")
    func open() async throws {
        try await Site.use { site in
            try await follow(site, "bea")
            let secret = try await site.post("psst", .private)
            try await site.blog.posts.edit(secret, "again", PostDetails(), as: site.bob)
            let entries = try await site.takeEntries().filter { $0.action != .accept }
            #expect(entries.map(\.action) == [.post, .edit])
            #expect(entries.allSatisfy { site.outbox.hosts(for: $0) == ["bea.example"] })
            #expect(site.federation.mayRead(secret, "bea@bea.example"))
            #expect(try await site.outbox.publicPost(secret, isSent: false) == nil)
            try await site.blog.posts.delete(secret, as: site.bob)
            #expect(try await site.takeEntries().map(site.outbox.hosts) == [["bea.example"]])
        }
    }

    @Test("posts for followers go to those who were accepted before, and to nobody else")
    func followers() async throws {
        try await Site.use { site in
            let (federation, blog) = (site.federation, site.blog)
            try await approve(true, site, as: site.bob)
            for name in ["bea", "former", "removed", "blocked", "hostile"] { try await follow(site, name) }
            try await follow(site, "waiting", false)
            await site.receive(
                .undo(.follow("bob"), id: "x"), by: Site.person("former", at: "former.example"))
            try await blog.relationships.removeFollower("removed@removed.example", as: site.bob)
            try await blog.relationships.relate("blocked@blocked.example", .block, true, as: site.bob)
            try await site.federationAdmin.set(HostRule(.block, "hostile.example"), by: site.alice)
            try await federation.remember(Site.person("named", at: "named.example"))
            try await federation.remember(Site.person("other", at: "other.example"))
            _ = try await site.takeEntries()

            let secret = try await site.post("for you, @named@named.example and @blocked@blocked.example", .private)
            let entry = try #require(try await site.takeEntries().first)
            #expect(entry.action == .post && site.outbox.hosts(for: entry) == ["bea.example", "named.example"])
            #expect(site.outbox.addressees(of: entry, at: "bea.example").required.map(\.name) == ["bea@bea.example"])
            let gone = ["former", "removed", "blocked", "hostile", "waiting", "other"]
            for name in gone {
                #expect(!site.outbox.isRecipient("\(name).example", of: entry), "\(name)")
                #expect(!federation.mayRead(secret, "\(name)@\(name).example"), "\(name)")
            }
            #expect(federation.mayRead(secret, "bea@bea.example"))
            #expect(federation.mayRead(secret, "named@named.example"))
            // It is sent in full, and nobody can fetch it.
            #expect(try await site.outbox.publicPost(secret, isSent: false) == nil)
            #expect(try await site.outbox.publicPost(secret, isSent: true)?.original.post.visibility == .private)

            // Later followers do not get it, however long an instance is unreachable.
            try await blog.relationships.answer(requestBy: "waiting@waiting.example", isAccepted: true, as: site.bob)
            try await follow(site, "late")
            #expect(site.outbox.hosts(for: entry) == ["bea.example", "named.example"])
            _ = try await site.takeEntries()
            try await blog.posts.edit(secret, "for @other@other.example, too", PostDetails(), as: site.bob)
            let edit = try #require(try await site.takeEntries().first)
            #expect(edit.action == .edit && site.outbox.isRecipient("other.example", of: edit))

            // The post keeps its readers if everybody can become a follower.
            try await approve(false, site, as: site.bob)
            for entry in [entry, edit] {
                let hosts = site.outbox.hosts(for: entry)
                #expect(hosts.isSuperset(of: ["bea.example", "named.example"]) && !hosts.contains("late.example"))
            }
            _ = try await site.takeEntries()
            try await blog.posts.delete(secret, as: site.bob)
            #expect(try await site.takeEntries().map(\.action).contains(.delete))
        }
    }

    @Test("only its readers' instances learn that a post for followers is deleted")
    func deletionForFollowers() async throws {
        try await Site.use { site in
            try await approve(true, site, as: site.bob)
            for name in ["bea", "blocked"] { try await follow(site, name) }
            try await follow(site, "waiting", false)
            try await site.blog.relationships.relate("blocked@blocked.example", .block, true, as: site.bob)
            for name in ["named", "other"] {
                try await site.federation.remember(Site.person(name, at: "\(name).example"))
            }
            let secret = try await site.post("for you, @named@named.example and @blocked@blocked.example", .private)
            _ = try await site.takeEntries()
            try await site.blog.posts.delete(secret, as: site.bob)
            let deletion = try #require(try await site.takeEntries().first { $0.action == .delete })
            #expect(site.outbox.hosts(for: deletion) == ["bea.example", "named.example"])
            for name in ["bea", "named", "blocked", "waiting", "other"] {
                let isRecipient = site.outbox.isRecipient("\(name).example", of: deletion)
                #expect(isRecipient == ["bea", "named"].contains(name), "\(name)")
            }
        }
    }

    @Test("direct posts go to the people whom they mention, also to those whom this instance does not know yet")
    func direct() async throws {
        try await Site.use { site in
            let federation = site.federation
            try await follow(site, "fan")
            try await federation.remember(Site.person("bea"))
            _ = try await site.takeEntries()
            _ = try await site.post("@alice hello", .direct)
            #expect(try await site.takeEntries().isEmpty, "it mentions nobody elsewhere")

            let secret = try await site.post("@Bea@B.example @evw@e.example hello", .direct)
            let entry = try #require(try await site.takeEntries().first)
            #expect(
                site.outbox.hosts(for: entry) == ["b.example"] && federation.mayRead(secret, "bea@b.example"))
            #expect(!federation.mayRead(secret, "fan@fan.example"))
            #expect(site.outbox.unknownPeople(in: secret) == ["evw@e.example"])
            // The name was wrong. Its owner must not get the post, even if the search for them ends only now.
            try await site.blog.posts.edit(secret, "@bea@b.example @eve@e.example hello", PostDetails(), as: site.bob)
            let edit = try #require(try await site.takeEntries().first)
            #expect(site.outbox.unknownPeople(in: secret) == ["eve@e.example"])
            try await federation.remember(Site.person("evw", at: "e.example"), resending: entry)
            for wrong in try await site.takeEntries() { #expect(site.outbox.hosts(for: wrong).isEmpty) }
            #expect(!federation.mayRead(secret, "evw@e.example"))
            try await federation.remember(Site.person("eve", at: "e.example"), resending: edit)
            let more = try #require(try await site.takeEntries().first)
            #expect(site.outbox.hosts(for: more) == ["e.example"])
            #expect(site.outbox.addressees(of: more, at: "e.example").required.map(\.name) == ["eve@e.example"])
            #expect(federation.mayRead(secret, "eve@e.example"))

            // Programs can write outbox entries about posts of others.
            var forged = OutboxEntry(.post, by: "mallory", id: more.id + 1, object: secret)
            #expect(site.outbox.hosts(for: forged).isEmpty)
            (forged.isByServer, forged.to) = (true, ["fan@fan.example"])
            #expect(site.outbox.hosts(for: forged).isEmpty)
        }
    }

    @Test("only its readers learn that a direct post is gone")
    func deletedDirect() async throws {
        try await Site.use { site in
            let (federation, posts) = (site.federation, site.blog.posts)
            try await follow(site, "fan")
            try await federation.remember(Site.person("bea"))
            let secret = try await site.post("@bea@b.example hello", .direct)
            _ = try await site.takeEntries()
            try await posts.delete(secret, canUndo: true, as: site.bob)
            try await posts.restore(secret, as: site.bob)
            #expect(try await site.takeEntries().isEmpty, "the deletion was undone")
            try await posts.delete(secret, as: site.bob)
            var deletion = try #require(try await site.takeEntries().first)
            // The sender does this after a minute.
            deletion.action = .delete
            #expect(site.outbox.hosts(for: deletion) == ["b.example"])
        }
    }

    @Test("an edit does not send a direct post to people whom it named before there was federation")
    func namedBefore() async throws {
        try await TestMicroblog.use({ $0.endpoint = { Site.endpoint } }) { test in
            let site = Site(test: test, alice: try await test.signIn("alice"), bob: try await test.signIn("bob"))
            // A new message with such a name would be refused.
            var draft = Draft(message: "@carol, do you trust @bea@b.example?")
            (draft.visibility, draft.isStored) = (.direct, true)
            let secret = try await site.blog.posts.post(draft, as: site.bob)
            try await site.prepare()
            try await site.federationAdmin.turnOn(by: site.alice)
            try await site.federationMaintenance.runMaintenance()
            try await site.federation.remember(Site.person("bea"))
            let posts = site.blog.posts
            try await posts.edit(secret, "@carol, did you trust @bea@b.example?", PostDetails(), as: site.bob)
            #expect(try await site.takeEntries().isEmpty)
            try await posts.edit(secret, "@carol, did you trust them?", PostDetails(), as: site.bob)
            try await posts.edit(secret, "@carol and @bea@b.example, hello!", PostDetails(), as: site.bob)
            let edit = try #require(try await site.takeEntries().first)
            #expect(site.outbox.hosts(for: edit) == ["b.example"])
        }
    }

    @Test("private topics are not federated, whoever is mentioned")
    func privateTopics() async throws {
        try await Site.use { site in
            try await approve(true, site, as: site.bob)
            try await follow(site, "bea")
            var rights = TopicRights()
            (rights.isPrivate, rights.readers) = (true, ["bob"])
            try await site.blog.site.setRights(rights, of: "board", by: site.alice)
            _ = try await site.takeEntries()
            for visibility in Visibility.allCases {
                var draft = Draft(message: "@bea@bea.example", topic: "board")
                draft.visibility = visibility
                guard visibility != .direct else {
                    await expectProblem(.invalid) { _ = try await site.blog.posts.post(draft, as: site.bob) }
                    continue
                }
                let secret = try await site.blog.posts.post(draft, as: site.bob)
                #expect(try await site.outbox.publicPost(secret, isSent: true) == nil)
                #expect(site.outbox.unknownPeople(in: secret).isEmpty)
                try await site.blog.posts.delete(secret, as: site.bob)
            }
            #expect(try await site.takeEntries().isEmpty)
        }
    }

    @Test("the deletion of a post is delivered although its topic has become private since")
    func closedTopic() async throws {
        try await Site.use { site in
            let post = try await site.blog.posts.post(Draft(message: "x", topic: "board"), as: site.bob)
            var rights = TopicRights()
            (rights.isPrivate, rights.readers) = (true, ["bob"])
            try await site.blog.site.setRights(rights, of: "board", by: site.alice)
            _ = try await site.takeEntries()
            try await site.blog.posts.delete(post, as: site.bob)
            #expect(try await site.takeEntries().map(\.action) == [.delete])
        }
    }

    @Test("a reply to a post that is not for everybody goes only to its own readers")
    func answers() async throws {
        try await Site.use { site in
            try await approve(true, site, as: site.bob)
            try await follow(site, "bea")
            let carol = try await site.test.signIn("carol")
            try await site.blog.relationships.relate("bob", .follow, true, as: carol)
            try await site.blog.relationships.answer(requestBy: "carol", isAccepted: true, as: site.bob)
            let secret = try await site.post("for friends", .private)
            _ = try await site.takeEntries()
            for visibility in [Visibility.private, .direct] {
                var draft = Draft(message: "I agree", inReplyTo: secret)
                draft.visibility = visibility
                _ = try await site.blog.posts.post(draft, as: carol)
            }
            // Carol has no remote followers, and mentions no remote user.
            #expect(try await site.takeEntries().allSatisfy { site.outbox.hosts(for: $0).isEmpty })
        }
    }

    @Test("a reply to a post for followers reaches its author, also from people who approve nobody")
    func remoteReplies() async throws {
        try await Site.use { site in
            let note = try Site.note(
                "for friends", to: ["https://b.example/bea/followers", "\(Site.address)/users/bob"])
            await site.receive(.post(note, answers: nil))
            let post = try #require(site.federation.post(uri: note.id)).id
            #expect(try await site.blog.timelines.status(post, for: "bob").original.post.visibility == .private)
            for isApproving in [false, true] {
                try await approve(isApproving, site, as: site.bob)
                _ = try await site.takeEntries()
                let reply = try await site.post("me too", .private, answers: post)
                let entry = try #require(try await site.takeEntries().first)
                #expect(entry.action == .post && site.outbox.hosts(for: entry) == ["b.example"])
                let visibility = try await site.blog.timelines.status(reply, for: "bob").original.post.visibility
                #expect(visibility == .private)
            }
        }
    }
}
