import Blobs
import BlogIndexing
@testable import Microblog
@testable import MicroblogFixtures
import Pictures
import Synchronization
import TestIDs
import Testing
import TupleSpace
import Waiting

/// A picture's id contains the time of its upload, so somebody who knows that time has few ids to try.
@Suite("Who sees a picture")
struct PictureTests {
    private static let gif = Array(smallGIF().utf8)

    private func upload(_ test: TestMicroblog, as user: SignedInUser) async throws -> AttachedPicture {
        try await test.microblog.pictures.upload(Self.gif, description: "", as: user)
    }

    private func post(_ image: AttachedPicture, topic: String, _ test: TestMicroblog, as user: SignedInUser)
        async throws
        -> TupleID
    {
        var draft = Draft(message: "look", topic: topic)
        draft.details.attachments = [image]
        return try await test.microblog.posts.post(draft, as: user)
    }

    /// The signature in a picture's address, as the user's app gets it.
    private func signature(_ shown: ShownPicture?, for user: SignedInUser, _ blog: Microblog) -> String? {
        shown.flatMap {
            blog.pictures.signed($0, for: user.session).address.firstMatch(of: #/^\/media\/\d+\?key=(.+)$/#)
        }
        .map { String($0.1) }
    }

    private func signature(in post: TupleID, for user: SignedInUser, _ blog: Microblog) async throws -> String? {
        signature(
            try await blog.timelines.status(post, for: user.reader).original.post.attachments.first, for: user, blog)
    }

    @Test("an unposted picture is visible only to its owner, or through its signed URL")
    func loose() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let image = try await upload(test, as: bob)
            let key = try #require(signature(blog.pictures.shown(image, of: "bob", for: "bob"), for: bob, blog))
            for reader in [nil, "mallory"] as [AccountName?] {
                #expect(try await blog.pictures.picture(image.id, key: nil, for: reader.map(Reader.member)) == nil)
                #expect(
                    try await blog.pictures.picture(
                        image.id, key: String(key.reversed()), for: reader.map(Reader.member)) == nil)
                #expect(
                    try await blog.pictures.picture(image.id, key: key, for: reader.map(Reader.member))?.content.bytes()
                        == Self.gif)
            }
            #expect(try await blog.pictures.picture(image.id, key: nil, for: "bob")?.type == .gif)
            // Nor does the address of one lead to another.
            let other = try await upload(test, as: bob)
            #expect(try await blog.pictures.picture(other.id, key: key, for: nil) == nil)
        }
    }

    @Test("pictures of public posts and profiles are visible to everybody at an unsigned URL")
    func open() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let image = try await upload(test, as: bob)
            let id = try await post(image, topic: "tea", test, as: bob)
            let addresses = try await blog.timelines.status(id, for: nil).original.post.attachments.map(\.address)
            #expect(addresses == ["/media/\(image.id)"])
            #expect(try await blog.pictures.picture(image.id, key: nil, for: nil)?.isForAll == true)
            _ = try await blog.posts.delete(id, as: bob)
            // Still there for a while, for a post that is written anew.
            #expect(try await blog.pictures.picture(image.id, key: nil, for: nil) == nil)
            #expect(try await blog.pictures.picture(image.id, key: nil, for: "bob") != nil)

            var profile = Profile()
            profile.avatar = try await upload(test, as: bob).id
            _ = try await blog.accounts.update(profile, of: bob)
            #expect(try await blog.pictures.picture(#require(profile.avatar), key: nil, for: nil)?.isForAll == true)
        }
    }

    @Test("a picture that was removed from a post is no longer served, even if the post got a warning before")
    func takenOut() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let image = try await upload(test, as: bob)
            let id = try await post(image, topic: "tea", test, as: bob)
            var details = PostDetails()
            (details.warning, details.attachments) = ("Spiders", [image])
            try await blog.posts.edit(id, "look", details, as: bob)
            #expect(try await blog.pictures.picture(image.id, key: nil, for: nil) != nil)
            details.attachments = []
            try await blog.posts.edit(id, "look", details, as: bob)
            // The same holds for a server that has just started.
            let next = Microblog(store: test.store)
            let following = Task { await next.run() }
            defer { following.cancel() }
            try await eventually("the next one is ready") { next.index.isServing }
            for blog in [blog, next] { #expect(try await blog.pictures.picture(image.id, key: nil, for: nil) == nil) }
            #expect(try await blog.timelines.history(of: id, for: nil).allSatisfy { $0.details.attachments.isEmpty })
        }
    }

    @Test("a picture in a private topic is visible only to the topic's readers")
    func privateTopic() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            try await blog.site.change("board", .isPrivate(true), by: "a test")
            for name in ["bob", "carol"] as [AccountName] {
                try await blog.site.change("board", .reader(name, true), by: "a test")
            }
            let image = try await upload(test, as: bob)
            let id = try await post(image, topic: "board", test, as: bob)
            for reader in [nil, "mallory"] as [AccountName?] {
                #expect(try await blog.pictures.picture(image.id, key: nil, for: reader.map(Reader.member)) == nil)
            }
            #expect(try await blog.pictures.picture(image.id, key: nil, for: "carol")?.isForAll == false)
            let key = try #require(try await signature(in: id, for: test.signIn("carol"), blog))
            #expect(try await blog.pictures.picture(image.id, key: key, for: nil) != nil)
            // It ends with the post, though its owner may write that anew.
            let own = try #require(try await signature(in: id, for: bob, blog))
            _ = try await blog.posts.delete(id, as: bob)
            #expect(try await blog.pictures.picture(image.id, key: key, for: "carol") == nil)
            #expect(try await blog.pictures.picture(image.id, key: own, for: nil) != nil)
        }
    }

    enum Loss: CaseIterable { case removal, signOut, suspension }

    @Test("an app's address ends with its session, and with its reader's right", arguments: Loss.allCases)
    func named(loss: Loss) async throws {
        try await TestChoir.use { (choir) async throws in
            let (blog, image) = (choir.blog, try await upload(choir.test, as: choir.bob))
            let id = try await post(image, topic: choir.id.topic, choir.test, as: choir.bob)
            let key = try #require(try await signature(in: id, for: choir.carol, blog))
            #expect(try await blog.pictures.picture(image.id, key: key, for: nil) != nil)
            switch loss {
            case .removal: try await choir.groups.remove("carol", from: choir.id, by: choir.owner)
            case .signOut: try await blog.sessions.signOut(choir.carol)
            case .suspension: _ = try await blog.accounts.setStanding(.suspended, of: "carol", by: choir.alice)
            }
            #expect(try await blog.pictures.picture(image.id, key: key, for: nil) == nil)
            let forged = "\(choir.bob.session.id)" + key.drop { $0 != "." }
            #expect(try await blog.pictures.picture(image.id, key: forged, for: nil) == nil)
        }
    }

    @Test("an address that names no reader works only until the last server is upgraded")
    func upgrade() async throws {
        let level = Mutex(Feature.previousRelease.level)
        try await TestMicroblog.use {
            $0.featureLevel = { level.withLock { $0 } }
        } _: { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let image = try await upload(test, as: bob)
            let key = try #require(signature(blog.pictures.shown(image, of: "bob", for: "bob"), for: bob, blog))
            try await blog.sessions.signOut(bob)
            #expect(try await blog.pictures.picture(image.id, key: key, for: nil) != nil)
            level.withLock { $0 = FeatureLevels.highest }
            #expect(try await blog.pictures.picture(image.id, key: key, for: nil) == nil)
        }
    }

    @Test("a post that claims another user's picture gives no access to it")
    func claimed() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, mallory) = (test.microblog, try await test.signIn("bob"), try await test.signIn("mallory"))
            let image = try await upload(test, as: bob)
            try await blog.site.change("lair", .isPrivate(true), by: "a test")
            var claims = PostDetails()
            claims.attachments = [image]
            for topic in ["lair", "tea"] {
                let trap = try await blog.posts.post(.init(message: "mine", topic: topic), as: mallory)
                let details = Fact.details(by: "mallory", post: trap, claims)
                _ = try await test.raw("mallory").write(Tuple(details.fields), to: details.space, key: nil)
                try await eventually("the index has heard") {
                    try await blog.timelines.status(trap, for: "mallory").original.post.details.attachments == [image]
                }
                let told = try await signature(in: trap, for: mallory, blog)
                for reader in [nil, "mallory"] as [AccountName?] {
                    #expect(
                        try await blog.pictures.picture(image.id, key: told, for: reader.map(Reader.member))
                            == nil, "\(topic)")
                }
            }
        }
    }

    @Test("stored data that is not an image gets no image type, whatever type its tuple declares")
    func noImage() async throws {
        try await TestMicroblog.use { test in
            let page = Tuple([
                .string("bob"), .string("text/html"), .string(""), .int(1), .int(1), .bytes(Array("<h1>Pay here".utf8)),
            ])
            let id = try await test.raw(BlogSpaces.server).write(page, to: BlogSpaces.media, key: nil).id
            let picture = try #require(try await test.microblog.pictures.picture(id, key: nil, for: "bob"))
            #expect(picture.type == nil)
        }
    }
}
