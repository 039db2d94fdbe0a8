@testable import BlogActions
import BlogIndexing
import BlogStore
import Federation
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("Remote posts that local users read")
struct FederationReadingTests {
    private typealias Site = FederatedMicroblog

    @Test("posts of followed people are on the home timeline, and visitors see only those below local posts")
    func followed() async throws {
        try await Site.use { site in
            let timelines = site.blog.timelines
            try await site.letFollow(Site.person("bea"), as: site.alice)
            let post = try await site.deliver(try Site.note("hi"))
            #expect(try await site.home(of: "alice") == [post])
            #expect(try await site.home(of: "bob").isEmpty)
            #expect(try await timelines.statuses([post], for: "bob").count == 1)
            #expect(try await timelines.statuses([post], for: nil).isEmpty)
            for selection in [PostSelection.everything, .topic("general"), .by("bea@b.example")] {
                #expect(try await timelines.statuses(selection, StatusPage(), for: nil).statuses.isEmpty)
            }
            #expect(site.blog.site.counts(now: site.blog.clock.now).posts == 0)
            let own = try await site.post("I see", answers: post)
            #expect(
                try await site.outbox.publicPost(own, isSent: true)?.original.post.readerState[.isParentGone] == false)
            var answer = try Site.note("well", id: "https://b.example/p/2")
            answer.inReplyTo = "\(Site.address)/posts/\(own)"
            let below = try await site.deliver(answer)
            #expect(try await timelines.context(of: own, for: nil).descendants.map(\.id) == [below])
            // Everybody may read it at its own instance. So likes of it are sent, and it can be boosted.
            #expect(site.federation.post(uri: "https://b.example/p/1")?.isForAll == true)
            try await site.blog.posts.mark(post, .boost, true, as: site.bob)
            #expect(try await site.takeEntries().last?.action == .boost)
            let addresses = try await site.blog.database.addresses(ofRemotePosts: [own, post, below])
            #expect(addresses == ["https://b.example/p/1", "https://b.example/p/2"])
        }
    }

    @Test("posts stay when a local user writes the first one that is not for everybody")
    func firstLimitedPost() async throws {
        try await Site.use { site in
            try await site.letFollow(Site.person("bea"), as: site.alice)
            let post = try await site.deliver(try Site.note("hi"))
            _ = try await site.post("a secret", .private)
            #expect(try await site.blog.timelines.statuses([post], for: "alice").count == 1)
        }
    }

    @Test("a post for followers is for local followers and those whom it mentions, and an edit does not open it")
    func forFollowers() async throws {
        try await Site.use { site in
            try await site.letFollow(Site.person("bea"), as: site.alice)
            let readers = ["https://b.example/bea/followers", "\(Site.address)/users/bob"]
            let post = try await site.deliver(try Site.note("a secret", to: readers))
            func check() async throws {
                for name in ["alice", "bob"] as [AccountName] {
                    #expect(try await site.blog.timelines.statuses([post], for: .member(name)).count == 1, "\(name)")
                }
                for name in ["carol", nil] as [AccountName?] {
                    #expect(try await site.blog.timelines.statuses([post], for: name.map(Reader.member)).isEmpty)
                }
            }
            try await check()
            await site.receive(.edit(try Site.note("no secret", updated: "2030-01-01T00:00:00Z")))
            try await check()
            // No local user follows carl, and nobody is mentioned.
            let other = try Site.note("x", id: "https://b.example/p/9", to: ["https://b.example/carl/followers"])
            await site.receive(.post(other, answers: nil), by: Site.person("carl"))
            #expect(site.federation.post(uri: other.id) == nil)
        }
    }

    @Test("a reply finds its parent, whichever arrives first and however", arguments: [false, true], [false, true])
    func threads(_ isAnswerFirst: Bool, _ isFetched: Bool) async throws {
        try await Site.use { site in
            let bea = Site.person("bea")
            try await site.letFollow(bea, as: site.alice)
            let root = try Site.note("one")
            var answer = try Site.note("two", id: "https://b.example/p/2")
            (answer.inReplyTo, answer.published) = (root.id, 1_700_000_000_000)
            if isAnswerFirst {
                let early = try await site.deliver(answer)
                #expect(try await site.home(of: "alice").isEmpty, "half a conversation")
                let profile = PostSelection.by("bea@b.example", withoutReplies: true)
                #expect(try await site.blog.timelines.statuses(profile, StatusPage(), for: "bob").statuses.isEmpty)
                let status = try await site.blog.timelines.status(early, for: "alice").original.post
                #expect(status.remote?.answers == root.id && status.parent == nil)
                #expect(status.written == 1_700_000_000_000)
            }
            let first =
                isFetched
                ? try #require(try await site.inbox.store([FetchedNote(root, by: bea)]).first ?? nil)
                : try await site.deliver(root)
            let second = try await site.deliver(answer)
            #expect(first < second)
            #expect(try await site.blog.timelines.context(of: first, for: "bob").descendants.map(\.id) == [second])
            #expect(try await site.home(of: "alice") == [second, first])
            let post = try await site.blog.timelines.status(second, for: "alice").original.post
            #expect(post.parent?.post == first && post.remote?.answers == nil && !post.readerState[.isParentGone])
        }
    }

    @Test("servers that store the same thread at the same time store each post once, and link all")
    func atOnce() async throws {
        try await Site.use { site in
            let (bea, other) = (Site.person("bea"), Microblog(store: site.test.store))
            try await site.test.following(other) {
                for number in 1...20 {
                    let root = try Site.note("one", id: "https://b.example/r/\(number)")
                    var answer = try Site.note("two", id: "https://b.example/a/\(number)")
                    answer.inReplyTo = root.id
                    let second = answer
                    let activity = VerifiedActivity(
                        .post(root, answers: nil), by: bea, id: root.id, digest: [1, UInt8(number)])
                    async let fetched = site.inbox.store([FetchedNote(root, by: bea)])
                    async let delivered = other.inbox.apply(activity)
                    async let answered = other.inbox.store([FetchedNote(second, by: bea)])
                    async let again = site.receive(.post(second, answers: nil))
                    #expect(await [delivered, again] == [.done, .done])
                    #expect(try await [fetched, answered].allSatisfy { $0.count == 1 })
                    let thread = [root, answer].map(\.id)
                    try await eventually("this server knows both") {
                        thread.allSatisfy { site.federation.post(uri: $0) != nil }
                    }
                    let ids = thread.compactMap { site.federation.post(uri: $0).map { $0.id } }
                    try await eventually("the answer is below its post") {
                        try await site.blog.timelines.context(of: ids[0], for: "bob").descendants.map(\.id) == [ids[1]]
                    }
                }
                let stored = try await site.blog.database.readAll(PostTuple.template, from: BlogSpaces.limited)
                #expect(stored.count == 40)
            }
        }
    }

    @Test("a reply that was fetched before it is delivered notifies once, and a fetched one never does")
    func fetchedFirst() async throws {
        try await Site.use { site in
            let post = try site.known(try await site.post("hello"))
            var note = try Site.note("hi")
            note.inReplyTo = "\(Site.address)/posts/\(post.id)"
            for _ in 1...2 {
                let ids = try await site.inbox.store([FetchedNote(note, by: Site.person("bea"))])
                #expect(ids.compactMap { $0 }.count == 1)
            }
            #expect(try await site.notifications(of: site.bob).isEmpty)
            #expect(site.federation.post(uri: note.id)?.isFetched == true)
            for _ in 1...2 { await site.receive(.post(note, answers: post)) }
            #expect(try await site.notifications(of: site.bob).map(\.notification.kind) == [.mention])
            #expect(site.federation.post(uri: note.id)?.isFetched == false)
        }
    }

    @Test("a boost of an unknown post brings the post")
    func boosts() async throws {
        try await Site.use { site in
            try await site.letFollow(Site.person("bea"), as: site.alice)
            let note = try Site.note("look", id: "https://c.example/p/1")
            let fetched = FetchedNote(note, by: Site.person("carl", at: "c.example"))
            await site.receive(.boostNote(fetched), id: "https://b.example/x/1")
            let home = try await site.blog.timelines.statuses(.home, StatusPage(), for: "alice").statuses
            #expect(home.map(\.account.name) == ["bea@b.example"])
            #expect(home.first?.original.account.name == "carl@c.example")
            let post = try #require(site.federation.post(uri: note.id))
            await site.receive(.undo(.boost(post), id: "https://b.example/x/1"))
            #expect(try await site.home(of: "alice").isEmpty)
            // A fetched private post is not stored, because its readers would be a guess.
            let secret = try Site.note("x", id: "https://c.example/p/2", to: ["\(Site.address)/users/alice"])
            #expect(try await site.inbox.store([FetchedNote(secret, by: fetched.author)]) == [nil])
        }
    }

    // MARK: - Keeping and forgetting

    @Test("a post that a moderator deleted does not come back with its thread")
    func deletedHere() async throws {
        try await Site.use { site in
            let answered = try site.known(try await site.post("hello"))
            let note = try Site.note("spam")
            await site.receive(.post(note, answers: answered))
            let post = try #require(site.federation.post(uri: note.id)).id
            try await site.blog.posts.delete(post, as: site.alice)
            await site.test.store.pass(milliseconds: FederationLimits.markMilliseconds + FederationLimits.day)
            #expect(try await site.inbox.store([FetchedNote(note, by: Site.person("bea"))]) == [nil])
        }
    }

    @Test("an expired post leaves nothing behind, and a local reply keeps the posts above it")
    func expired() async throws {
        try await Site.use { site in
            try await site.letFollow(Site.person("bea"), as: site.alice)
            var posts: [TupleID] = []
            for number in 1...4 {
                var note = try Site.note("\(number)", id: "https://b.example/p/\(number)")
                if number == 2 { note.inReplyTo = "https://b.example/p/1" }
                posts.append(try await site.deliver(note))
            }
            _ = try await site.post("I see", answers: posts[1])
            for mark in [Mark.favourite, .bookmark] {
                try await site.blog.posts.mark(posts[2], mark, true, as: site.bob)
            }
            func isPresent(_ post: TupleID) -> Bool { site.blog.index.read { $0.posts[post] != nil } }
            await site.receive(.boost(try #require(site.federation.post(uri: "https://b.example/p/4"))))
            try await site.prune(afterDays: 13)
            #expect(posts.allSatisfy(isPresent))
            try await site.prune(afterDays: 15)
            #expect(!isPresent(posts[3]))
            #expect(try await site.blog.database.facts(about: posts[3]).isEmpty)
            await site.test.store.pass(milliseconds: 400 * FederationLimits.day)
            try await site.prune(afterDays: 400)
            #expect(posts.prefix(3).allSatisfy(isPresent))
            #expect(try await site.blog.database.facts(about: posts[2]).count == 2)
        }
    }

    @Test("beyond the limit, the oldest posts go first that nobody replied to or liked")
    func limit() async throws {
        try await Site.use { site in
            try await site.letFollow(Site.person("bea"), as: site.alice)
            var posts: [TupleID] = []
            for number in 1...5 {
                posts.append(try await site.deliver(try Site.note("x", id: "https://b.example/p/\(number)")))
            }
            try await site.blog.posts.mark(posts[0], .bookmark, true, as: site.bob)
            try await site.blog.posts.mark(posts[1], .favourite, true, as: site.bob)
            for (limit, left) in [(3, [0, 1, 2, 3, 4]), (1, [0, 1, 4]), (0, [0, 1])] {
                try await site.federationMaintenance.sweepPosts(
                    .init(quota: .max, count: limit, bytes: .max), at: site.blog.clock.now)
                try await eventually("\(limit) are left") {
                    site.blog.index.read { state in
                        posts.indices.filter { state.posts[posts[$0]] != nil } == left
                    }
                }
            }
        }
    }
}
