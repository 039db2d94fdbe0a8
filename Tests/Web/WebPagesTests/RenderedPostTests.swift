import BlogIndexing
import Foundation
import Gateways
import HTMLTemplates
import Localization
@testable import Microblog
@testable import MicroblogHTTP
@testable import TestGateway
import Testing
import TupleSpace
@testable import WebPages

@Suite("Posts that are rendered once")
struct RenderedPostTests {
    private struct Visit: Hashable {
        var cookie: String
        var language: String
        var path: String

        /// The page without the parts that differ in each response, or with the time.
        func page(at client: RawClient) async throws -> String {
            let reply = try await client.get(path, headers: ["Cookie": cookie, "Accept-Language": language])
            #expect(reply.status == 200, "\(self)")
            let varying = ["time ", #"input type="hidden" name="token""#, #"input type="hidden" name="key""#]
            let tags = reply.body.components(separatedBy: "<")
            return tags.filter { tag in !varying.contains { tag.hasPrefix($0) } }.joined(separator: "<")
        }
    }

    /// Changes of posts, readers and settings. Each is seen differently by at least one reader.
    private static func changes(in club: Club, tea: String) -> [() async throws -> Void] {
        func send(_ member: Club.Member, _ path: String, _ fields: [(String, String)]) -> () async throws -> Void {
            {
                let token = ("token", try await member.browser.token())
                #expect(try await member.browser.send(path, fields + [token]).status < 400, "\(path)")
            }
        }
        func ask(_ member: Club.Member, _ method: String, _ path: String, _ json: String) -> () async throws -> Void {
            {
                let reply = try await member.app.ask(method, "/api/\(path)", json)
                #expect(reply.status == 200, "\(path)")
            }
        }
        let filter = #"{"title":"No tea","context":["home","public"],"keywords_attributes":[{"keyword":"oolong"}]}"#
        return [
            send(club.carol, "/posts/\(tea)/favourite", [("set", "yes")]),
            send(club.alice, "/posts/\(tea)/boost", [("set", "yes")]),
            ask(club.bob, "PUT", "v1/statuses/\(tea)", #"{"status":"Oolong, @carol","spoiler_text":"Hot"}"#),
            send(club.carol, "/account/preferences", [("pages[open_warnings]", "yes")]),
            ask(club.bob, "PATCH", "v1/accounts/update_credentials", #"{"display_name":"Robert"}"#),
            ask(club.carol, "POST", "v2/filters", filter),
            send(club.carol, "/users/bob/block", [("set", "yes")]),
            ask(club.bob, "DELETE", "v1/statuses/\(tea)", "{}"),
        ]
    }

    @Test("give each reader the page that a server without earlier readers gives them")
    func pages() async throws {
        let store = InMemoryTupleStore()
        try await Club.use(store: store) { club in
            let tea = try await club.bob.post("Green tea")
            try await club.carol.post("With milk?", replyingTo: tea)
            let quote = #"{"status":"Look","quoted_status_id":"\#(tea)"}"#
            #expect(try await club.alice.app.ask("POST", "/api/v1/statuses", quote).status == 200)
            for member in [club.alice, club.carol] {
                _ = try await member.browser.send(
                    "/users/bob/follow", [("set", "yes"), ("token", try await member.browser.token())])
            }
            var seen: Set<String> = []
            let changes = Self.changes(in: club, tea: tea)
            for change in [{}] + changes {
                try await change()
                let (alice, bob, carol) = (
                    club.alice.browser.cookie, club.bob.browser.cookie, club.carol.browser.cookie
                )
                let visits = [
                    ("", "en", "/"), (alice, "en", "/latest"), (bob, "en", "/latest"), (carol, "en", "/latest"),
                    (carol, "en", "/home"),
                    (carol, "de", "/home"), (alice, "de", "/home"),
                ].map { Visit(cookie: $0, language: $1, path: $2) }
                var pages: [Visit: String] = [:]
                for visit in visits { pages[visit] = try await visit.page(at: club.visitor) }
                let again = try await visits[4].page(at: club.visitor)
                #expect(again == pages[visits[4]])
                // In the other order, HTML that went to the wrong reader would go to another one.
                try await withServer(store: store, configured: { $0.limitsRequests = false }) { fresh in
                    for visit in visits.reversed() {
                        let page = try await visit.page(at: fresh)
                        #expect(page == pages[visit], "\(visit)")
                    }
                }
                #expect(seen.insert(visits.compactMap { pages[$0] }.joined()).inserted)
            }
        }
    }

    @Test("each response of Home has a token and a key of its own, which work")
    func forms() async throws {
        try await Club.use { club in
            try await club.bob.post("Green tea")
            var forms: [[Substring]] = []
            for _ in 1...3 {
                let page = try await club.bob.page("/home")
                let tokens = Set(page.matches(of: #/name="token" value="([^"]+)"/#).map(\.1))
                let key = try #require(page.firstMatch(of: #/name="key" value="([0-9a-f]+)"/#)?.1)
                forms.append(Array(tokens) + [key])
            }
            #expect(Set(forms.joined()).count == 6)
            let form = [("message", "Oolong"), ("token", String(forms[2][0])), ("key", String(forms[2][1]))]
            #expect(try await club.bob.browser.send("/posts", form).status == 303)
            #expect(try await club.bob.page("/home").contains("Oolong"))
        }
    }

    /// Calls the closure with a post, and a function that makes a member's source of it.
    private func withPost(_ body: (Status, (Status, _ reader: Int) -> PostSource) throws -> Void) async throws {
        let blog = Microblog(store: InMemoryTupleStore())
        let running = Task { await blog.run() }
        defer { running.cancel() }
        try await eventually("the index is ready") { blog.index.isServing }
        var users: [SignedInUser] = []
        for name in ["ann", "bob", "cy"] {
            let user = try await blog.demoAccounts.signIn(AccountName(name))
            users.append(try #require(user))
        }
        let id = try await blog.posts.post(Draft(message: "~tea~ & <b>"), as: users[0])
        // A fixed time keeps the post's age the same.
        let status = try await blog.timelines.status(id, for: users[1].reader).changed {
            $0.written = WallTime(seconds: 1)
        }
        try body(status) { PostSource($0, blog.clock, viewer: Viewer(user: users[$1], hasAccounts: true), in: .home) }
    }

    @Test("readers share one entry, and get the HTML of their own forms")
    func sharing() async throws {
        try await withPost { status, source in
            let cache = RenderedPosts(byteLimit: 8 << 20)
            for (reader, back) in [(1, "/home"), (2, "/?before=1&x=\"~\"")] {
                let fields = PostFormFields(token: "token\(reader)", back: back, next: "\(reader)")
                #expect(cache.html(of: source(status, reader), fields) == PostView(source(status, reader), fields).html)
            }
            #expect(cache.size.count == 1)
        }
    }

    @Test("readers who marked a reply's parent differently share the reply's entry")
    func parents() async throws {
        try await withPost { status, source in
            let sources = [false, true].map { isLiked in
                var reply = source(status, 1)
                let parent = status.changed { $0.readerState[.isFavourite] = isLiked }
                reply.surroundings.parent = .init(of: parent.original.post, reply.reader.say)
                return reply
            }
            #expect(sources[0] == sources[1])
            #expect(sources[0].surroundings.parent?.text == "~tea~ & <b>")
        }
    }

    @Test("show nothing of another page or search")
    func surroundings() async throws {
        try await withPost { status, source in
            let (cache, fields) = (RenderedPosts(byteLimit: 8 << 20), PostFormFields(token: "t", back: "/"))
            var shown = source(status.changed { $0.message = "Green tea" }, 1)
            let query = PostQuery("tea", BlogClock(InMemoryTupleStore().clock), localName: { _ in nil })
            #expect(
                cache.html(of: shown, fields, highlight: SearchHighlight(query)).markup.contains("<mark>tea</mark>"))
            let pages: [PostSource.Surroundings] = [
                .init(), .init(isPinned: true), .init(notice: "Not sent"), .init(replyURL: "/notifications"),
                .init(cause: .init(icon: "reply", html: "mentioned you")), .init(),
            ]
            for page in pages {
                shown.surroundings = page
                #expect(cache.html(of: shown, fields) == PostView(shown, fields).html)
            }
        }
    }

    @Test("stay within their limit of memory")
    func memory() async throws {
        try await withPost { status, source in
            let (cache, fields) = (RenderedPosts(byteLimit: 50_000), PostFormFields(token: "t", back: "/"))
            for number in 1...40 {
                var other = status.changed { $0.message = String(repeating: "x", count: number == 30 ? 9_000 : 10) }
                other.id = TupleID(UInt64(number))
                #expect(cache.html(of: source(other, 1), fields).markup.contains("id=\"post-\(number)\""))
                #expect((1...50_000).contains(cache.size.bytes))
            }
        }
    }
}
