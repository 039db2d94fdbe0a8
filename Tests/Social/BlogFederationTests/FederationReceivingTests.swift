@testable import BlogOperations
import Federation
import Microblog
@testable import MicroblogFixtures
import Testing
import TupleJSON
import TupleSpace
import Waiting

@Suite("Activities of remote users")
struct FederationReceivingTests {
    private typealias Site = FederatedMicroblog

    @Test("a follow notifies once, and each further one gets another accept")
    func follows() async throws {
        try await Site.use { site in
            for number in 1...2 {
                #expect(await site.receive(.follow("bob"), id: "https://b.example/f/\(number)") == .done)
                let entries = try await site.takeEntries()
                #expect(entries.map(\.action) == [.accept] && entries.first?.to == ["bea@b.example"])
                #expect(entries.first?.person == "bob" && entries.first?.uri == "https://b.example/f/\(number)")
            }
            let notices = try await site.notifications(of: site.bob)
            #expect(notices.count == 1 && notices.first?.notification.kind == .follow)
            let bea = try #require(notices.first?.account)
            #expect(bea.name == "bea@b.example" && bea.displayName == "Bea" && bea.shortName == "bea")
            #expect(bea.remoteAvatar?.hasPrefix("/proxy/") == true && bea.remotePage == "https://b.example/@bea")
            #expect(site.blog.accounts.account(bea.id) == bea)
            #expect(site.blog.accounts.account(named: "Bea@B.example") == bea)
            #expect(
                site.blog.accounts.counts(of: "bob", isForOutsider: false).followers == 1
                    && site.isLinked("bea@b.example"))
            #expect(site.federation.isLinked(host: "b.example") && !site.federation.isLinked(host: "c.example"))
        }
    }

    @Test("somebody can follow again by the very same activity")
    func followAgain() async throws {
        try await Site.use { site in
            let (id, digest) = ("https://b.example/follows/bea/bob", [UInt8](repeating: 5, count: 32))
            for _ in 1...2 {
                // A copy has no effect while the follow holds.
                for _ in 1...2 { #expect(await site.receive(.follow("bob"), id: id, digest: digest) == .done) }
                let entries = try await site.takeEntries()
                #expect(entries.map(\.action) == [.accept])
                #expect(site.blog.accounts.counts(of: "bob", isForOutsider: false).followers == 1)
                await site.receive(.undo(.follow("bob"), id: id))
                #expect(site.blog.accounts.counts(of: "bob", isForOutsider: false).followers == 0)
                // Until then, it could be a late copy.
                await site.test.store.pass(milliseconds: 60_000)
            }
        }
    }

    @Test("an activity that arrives twice, or after it was undone, has no effect")
    func once() async throws {
        try await Site.use { site in
            let post = try site.known(try await site.post("hello"))
            let (like, digest) = ("https://b.example/l/1", [UInt8](repeating: 7, count: 32))
            for _ in 1...2 { #expect(await site.receive(.like(post), id: like, digest: digest) == .done) }
            #expect(try await site.notifications(of: site.bob).count == 1)
            await site.receive(.undo(.like(post), id: like))
            #expect(try await site.notifications(of: site.bob).isEmpty)
            // The same body again: the like was undone since.
            await site.receive(.like(post), id: like, digest: digest)
            await site.receive(.undo(.boost(post), id: "https://b.example/x/1"))
            await site.receive(.boost(post), id: "https://b.example/x/1")
            #expect(try await site.notifications(of: site.bob).isEmpty)
            await site.receive(.boost(post), id: "https://b.example/x/2")
            #expect(try await site.notifications(of: site.bob).map(\.notification.kind) == [.boost])
        }
    }

    @Test("a reply is in its thread and in no public timeline, and can be edited and deleted")
    func replies() async throws {
        try await Site.use { site in
            let (blog, post) = (site.blog, try await site.post("hello"))
            let text = "<a class=\"mention\" href=\"https://blog.example/@bob\">@bob</a> hi @carol"
            let tag: JSON = ["type": "Mention", "href": "https://blog.example/users/bob"]
            let first = VerifiedActivity.Kind.post(try Site.note(text, tags: [tag]), answers: try site.known(post))
            #expect(await site.receive(first) == .done)
            // Some instances send the same post in several activities.
            await site.receive(first)
            let below = try await blog.timelines.context(of: post, for: nil).descendants
            let reply = try #require(below.first)
            // A name without a tag is only text.
            #expect(below.count == 1 && reply.original.post.message == "@bob hi @carol")
            #expect(reply.original.post.remote?.uri == "https://b.example/p/1")
            #expect(try await site.notifications(of: site.bob).map(\.notification.kind) == [.mention])
            #expect(
                try await blog.notifications.notifications(of: try await site.test.signIn("carol"), StatusPage())
                    .isEmpty)
            let everything = try await blog.timelines.statuses(.everything, StatusPage(), for: "bob").statuses
            #expect(everything.map(\.id) == [post])
            #expect(blog.site.counts(now: blog.clock.now).posts == 1)
            #expect(try await blog.restoring.latestState().posts == [post])

            let later = try Site.note("changed", updated: "2030-01-01T00:00:00Z")
            await site.receive(.edit(later))
            await site.receive(.edit(try Site.note("too late", updated: "2029-01-01T00:00:00Z")))
            await site.receive(.edit(later), by: Site.person("eve"))
            let edited = try await blog.timelines.status(reply.id, for: nil)
            #expect(edited.original.post.message == "changed" && edited.original.post.remote?.uri != nil)

            await site.receive(.delete(uri: "https://b.example/p/1"), by: Site.person("eve"))
            #expect(site.federation.post(uri: "https://b.example/p/1") != nil)
            await site.receive(.delete(uri: "https://b.example/p/1"))
            #expect(site.federation.post(uri: "https://b.example/p/1") == nil)
            // It does not come back.
            await site.receive(.post(try Site.note(text), answers: try site.known(post)))
            #expect(site.federation.post(uri: "https://b.example/p/1") == nil)
        }
    }

    @Test("a private reply is only for those whom it addresses", arguments: [[], ["https://b.example/bea/followers"]])
    func privateReplies(_ others: [String]) async throws {
        try await Site.use { site in
            let post = try await site.post("hello")
            let note = try Site.note("a secret", to: ["https://blog.example/users/alice"] + others)
            #expect(note.audience == (others.isEmpty ? .direct : .private))
            await site.receive(.post(note, answers: try site.known(post)))
            let reply = try #require(site.federation.post(uri: note.id)).id
            // The author of the parent post is not addressed, and mallory's program claims to follow bea.
            let follow = Fact.follow(by: "mallory", "bea@b.example")
            _ = try await site.test.raw("mallory").write(Tuple(follow.fields), to: follow.space, key: nil)
            for reader in ["bob", "carol", "mallory", nil] as [AccountName?] {
                #expect(
                    try await site.blog.timelines.statuses([reply], for: reader.map(Reader.member)).isEmpty,
                    "\(reader?.text ?? "nobody")")
            }
            #expect(try await site.blog.timelines.statuses([reply], for: "alice").count == 1)
            #expect(try await site.notifications(of: site.alice).map(\.notification.kind) == [.mention])
            #expect(try await site.notifications(of: site.bob).isEmpty)
            #expect(site.federation.post(uri: note.id)?.isForAll == false)
            // An edit cannot show it to more people.
            await site.receive(.edit(try Site.note("a secret!", updated: "2030-01-01T00:00:00Z")))
            #expect(try await site.blog.timelines.statuses([reply], for: nil).isEmpty)
            // No local user is addressed.
            let strange = try Site.note("x", id: "https://b.example/p/2", to: ["https://b.example/carl"])
            await site.receive(.post(strange, answers: try site.known(post)))
            #expect(site.federation.post(uri: strange.id) == nil)
        }
    }

    @Test("a public reply is removed if its author edits it to an audience without local users")
    func closedLater() async throws {
        try await Site.use { site in
            let answered = try site.known(try await site.post("hello"))
            await site.receive(.post(try Site.note("too much"), answers: answered))
            #expect(site.federation.post(uri: "https://b.example/p/1")?.isForAll == true)
            let followers = ["https://b.example/bea/followers"]
            await site.receive(.edit(try Site.note("too much", to: followers, updated: "2030-01-01T00:00:00Z")))
            #expect(site.federation.post(uri: "https://b.example/p/1") == nil)
        }
    }

    @Test("a reply to a secret post does not reveal its topic")
    func secretTopics() async throws {
        try await Site.use { site in
            var rights = TopicRights()
            (rights.isPrivate, rights.readers) = (true, ["bob"])
            try await site.blog.site.setRights(rights, of: "board", by: site.alice)
            let secret = try await site.blog.posts.post(Draft(message: "x", topic: "board"), as: site.bob)
            let known = try site.known(secret)
            #expect(!known.isForAll)
            await site.receive(.post(try Site.note("hi"), answers: known))
            let reply = try #require(site.federation.post(uri: "https://b.example/p/1"))
            let status = try await site.blog.timelines.status(reply.id, for: "carol")
            #expect(status.original.post.topic == .none && status.original.post.parent == nil)
        }
    }

    @Test("a block in either direction ends the follow, and a blocked actor gets no more posts")
    func blocks() async throws {
        try await Site.use { site in
            await site.receive(.follow("bob"), id: "https://b.example/f/1")
            _ = try await site.takeEntries()
            try await site.blog.relationships.relate("bea@b.example", .block, true, as: site.bob)
            let entries = try await site.takeEntries()
            #expect(entries.map(\.action) == [.block, .reject] && entries.allSatisfy { $0.to == ["bea@b.example"] })
            #expect(entries.last?.uri == "https://b.example/f/1")
            #expect(entries.allSatisfy { site.outbox.hosts(for: $0) == ["b.example"] })
            #expect(site.federation.isBlocked("bob", "bea@b.example"))
            try await eventually("no follow links them") { !site.isLinked("bea@b.example") }
            _ = try await site.post("hello @bea@b.example")
            let post = try #require(try await site.takeEntries().first)
            #expect(site.outbox.hosts(for: post).isEmpty)
            try await site.blog.relationships.relate("bea@b.example", .block, false, as: site.bob)
            #expect(try await site.takeEntries().map(\.action) == [.undoBlock])

            await site.receive(.follow("bob"), id: "https://b.example/f/2")
            await site.receive(.block("bob"))
            #expect(site.blog.accounts.counts(of: "bob", isForOutsider: false).followers == 0)
            #expect(site.federation.isBlocked("bob", "bea@b.example"))
        }
    }

    @Test("people who are gone are forgotten with all that they did")
    func gone() async throws {
        try await Site.use { site in
            let post = try await site.post("hello")
            await site.receive(.follow("bob"))
            await site.receive(.like(try site.known(post)), id: "https://b.example/l/1")
            await site.receive(.post(try Site.note("hi"), answers: try site.known(post)))
            #expect(try await site.notifications(of: site.bob).count == 3)
            #expect(await site.receive(.deleteAccount) == .done)
            #expect(try await site.notifications(of: site.bob).isEmpty)
            #expect(site.blog.accounts.account(named: "bea@b.example") == nil)
            #expect(site.federation.post(uri: "https://b.example/p/1") == nil)
        }
    }

    @Test("long and strange notes fit", arguments: [0, 100, 5_000, 60_000])
    func limits(_ length: Int) async throws {
        try await Site.use { site in
            let post = try site.known(try await site.post("hello"))
            let description = JSON.string(String(repeating: "x", count: length))
            let pictures = (1...17).map { number -> JSON in
                ["type": "Image", "url": .string("https://b.example/\(number).png"), "name": description]
            }
            var note = try Site.note(String(repeating: "ä ", count: length), pictures: pictures)
            (note.warning, note.language) = (String(repeating: "w\u{202E}", count: length), "no such language")
            #expect(await site.receive(.post(note, answers: post)) == .done)
            let known = try #require(site.federation.post(uri: note.id))
            let status = try await site.blog.timelines.status(known.id, for: nil).original.post
            #expect(status.attachments.count == 16 && status.attachments.allSatisfy { $0.address.hasPrefix("/proxy/") })
            #expect(status.message.utf8.count <= FederationLimits.postBytes)
            // The link leads to the last picture, and to the rest of the text.
            #expect(status.message.hasSuffix(note.id))
            #expect(status.message.contains("…") == (length >= 5_000))
        }
    }

}
