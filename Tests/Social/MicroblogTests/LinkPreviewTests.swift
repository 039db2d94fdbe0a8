import BlogIndexing
@testable import BlogModel
import BlogStore
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace
import Waiting

@Suite("Link previews shared among servers")
struct LinkPreviewTests {
    /// Gives a link a preview, as the server does that has fetched the page.
    private func keep(_ title: String, of link: String, in blog: Microblog) async throws {
        let claim = blog.previews.claim(for: try #require(PreviewedLink(link[...])))
        #expect(try await claim.take(for: .seconds(60)))
        var card = PreviewCard(link: link)
        card.title = title
        try await blog.previews.keep(card, picture: nil, after: claim)
        // So that it can be made again.
        _ = try await blog.database.server.takeAll(
            Template([.literal(.string("link preview")), .any, .any, .any]), from: BlogSpaces.settings,
            page: Page(limit: 9))
        try await eventually("the index has it") {
            blog.index.read { $0.previews.entries.contains { $0.value.card.title == title } }
        }
    }

    private func shown(_ post: TupleID, _ blog: Microblog) async throws -> String? {
        try await blog.timelines.status(post, for: "bob").original.post.card?.title
    }

    @Test("A site makes previews if an admin wants that, or if it is new and has a public address with https")
    func choice() async throws {
        try await TestMicroblog.use { test in
            let blog = test.microblog
            #expect(!blog.previews.isOn && !blog.previews.isDecided)
            for (address, isOn) in [("http://127.0.0.1:7480", false), ("https://starling.example", true)] {
                #expect(try await blog.site.remember(address: address, of: "a"))
                #expect(blog.previews.isOn == isOn)
                #expect(try await blog.previews.readIsOn() == isOn)
            }
            await expectProblem(.notAllowed) {
                try await blog.previews.turn(on: false, by: try await test.signIn("bob"))
            }
            try await blog.previews.turn(on: false, by: try await test.signIn("alice"))
            #expect(!blog.previews.isOn && blog.previews.isDecided)
            // A site of an earlier release has no choice, and contacts nobody.
            try await blog.database.takeAll(.strings("link previews", nil), BlogSpaces.settings)
            #expect(!blog.previews.isOn && !blog.previews.isDecided)
        }
    }

    @Test("The first link to another site counts, unless it is in a direct post or in a private topic")
    func links() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            #expect(try await blog.site.remember(address: "https://starling.example", of: "a"))
            func missing(_ message: String, _ visibility: Visibility = .public) async throws -> String? {
                var draft = Draft(message: message)
                draft.visibility = visibility
                return blog.previews.missing(in: try await blog.posts.post(draft, as: alice))?.link.address
            }
            let own = "https://starling.example/@bob/1 https://127.0.0.1/ https://a.example:8080/ http://intranet/"
            #expect(try await missing("\(own) https://A.example/b#c https://c.example/") == "https://A.example/b")
            #expect(try await missing(own) == nil)
            #expect(try await missing("https://b.example/", .private) == "https://b.example/")
            #expect(try await missing("@bob https://b.example/", .direct) == nil)
            try await keep("A page", of: "https://b.example/", in: blog)
            #expect(try await missing("https://b.example/") == nil)
        }
    }

    @Test("A preview is shown by all posts with the link, replaced by a newer one, and deleted with the last post")
    func deletion() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            try await blog.previews.turn(on: true, by: try await test.signIn("alice"))
            let link = "https://a.example/"
            let posts = [
                try await blog.posts.post(Draft(message: link), as: bob),
                try await blog.posts.post(Draft(message: "again \(link)"), as: bob),
            ]
            for title in ["A page", "Its new title"] {
                try await keep(title, of: link, in: blog)
                for post in posts { #expect(try await shown(post, blog) == title) }
            }
            let later = blog.clock.now + 2 * 3_600_000
            try await blog.posts.edit(posts[0], "without a link", PostDetails(), as: bob)
            #expect(try await shown(posts[0], blog) == nil)
            try await blog.previews.prune(at: later)
            #expect(try await shown(posts[1], blog) == "Its new title")
            try await blog.posts.delete(posts[1], as: bob)
            // Somebody may undo this.
            try await blog.previews.prune(at: blog.clock.now)
            #expect(blog.index.read { $0.previews.entries.count } == 1)
            try await blog.previews.prune(at: later)
            try await eventually("it is gone") { blog.index.read { $0.previews.entries.isEmpty } }
        }
    }

    @Test("Turning previews off hides and deletes the existing ones, and requests no new ones")
    func off() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            try await blog.previews.turn(on: true, by: alice)
            let post = try await blog.posts.post(Draft(message: "https://a.example/"), as: alice)
            try await keep("A page", of: "https://a.example/", in: blog)
            try await blog.previews.turn(on: false, by: alice)
            #expect(try await shown(post, blog) == nil)
            try await blog.previews.prune(at: blog.clock.now)
            #expect(blog.index.read { $0.previews.entries.isEmpty })
            let later = try await blog.posts.post(Draft(message: "https://b.example/"), as: alice)
            #expect(blog.previews.missing(in: later) == nil)
        }
    }

    @Test("A server whose claim has expired stores no preview, and leaves the work to another server")
    func expiredClaim() async throws {
        try await TestMicroblog.use { test in
            let blog = test.microblog
            let link = try #require(PreviewedLink("https://a.example/"))
            let (slow, other) = (blog.previews.claim(for: link), blog.previews.claim(for: link))
            #expect(try await slow.take(for: .seconds(60)))
            await test.store.pass(milliseconds: 60_000)
            var card = PreviewCard(link: link.address)
            card.title = "A page"
            #expect(try await blog.previews.keep(card, picture: nil, after: slow) == false)
            #expect(try await other.take(for: .seconds(60)))
            #expect(try await blog.previews.keep(card, picture: nil, after: other))
        }
    }

    @Test("A preview's texts are shortened to one line, without control or text direction characters")
    func texts() {
        var card = PreviewCard(link: "https://a.example/")
        card.title = " one\n\ttwo\u{0}\u{202E} " + String(repeating: "x", count: 500)
        card.description = "a" + String(repeating: "\u{301}", count: 100_000)
        card.language = "<script>"
        let plain = card.plain()
        #expect(plain.title.hasPrefix("one two xxx") && plain.title.count == PreviewCard.titleLength)
        #expect(plain.description.utf8.count < 4_000 && plain.language == nil)
        #expect(PreviewCard(plain.fields(nil)) == plain)
    }
}
