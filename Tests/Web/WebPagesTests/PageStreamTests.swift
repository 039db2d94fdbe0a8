import BlogIndexing
@testable import Microblog
import MicroblogHTTP
import StarlingCollections
@testable import TestGateway
import Testing
import TupleSpace
@testable import WebPages

@Suite("Which open pages a change wakes", .timeLimit(.minutes(5)))
struct PageStreamTests {
    /// An open stream, and the last event that was read from it.
    private struct Stream {
        let address: String
        let member: Club.Member
        let connection: RawConnection
        var last = ""

        init(_ address: String, of member: Club.Member) async throws {
            (self.address, self.member) = (address, member)
            connection = try await member.browser.client.connect()
            try await connection.send(
                RawClient.head("GET", address, headers: ["Cookie": member.browser.cookie], body: nil))
            try await read()
        }

        mutating func read() async throws {
            _ = try #require(await connection.read(until: "data: "), "\(address)")
            last = try #require(await connection.read(until: "\n\n"))
        }

        private func current() async throws -> String {
            let fresh = try await Stream(address, of: member)
            try await fresh.connection.close()
            return fresh.last
        }

        /// Reads until the stream has said what a new one says. A stream that is not woken runs into the suite's time limit.
        /// - Returns: whether the numbers have changed.
        mutating func catchUp() async throws -> Bool {
            let former = last
            while try await last != current() { try await read() }
            return last != former
        }
    }

    @Test("after each kind of change, every open page shows what a new one would, without the periodic count")
    func staysCurrent() async throws {
        try await Club.use(heartbeat: .seconds(3_600)) { club in
            let (alice, bob, carol) = (club.alice, club.bob, club.carol)
            let group = try await alice.found("Choir", with: "@bob").replacing("/groups/", with: "")
            let old = try await carol.post("Older than all pages")
            let root = try await alice.post("Who bakes?")
            var streams: [Stream] = []
            for member in [alice, bob, carol] {
                for list in [
                    "list=home", "list=everyone", "list=messages", "group=\(group)", "topic=tea", "person=carol",
                    "person=carol&tab=%2Fwith_replies", "post=\(root)",
                ] {
                    streams.append(try await Stream("/live?\(list)&from=\(root)", of: member))
                }
            }
            func check(_ change: String) async throws {
                var changed = 0
                for place in streams.indices where try await streams[place].catchUp() { changed += 1 }
                #expect(changed > 0, "\(change) must change a number, or it tests nothing")
            }
            func send(_ member: Club.Member, _ path: String, _ fields: [(String, String)]) async throws {
                let reply = try await member.browser.send(path, fields + [("token", try await member.browser.token())])
                try #require(reply.status < 400, "\(path)")
            }
            func ask(_ member: Club.Member, _ method: String, _ path: String, _ json: String? = nil) async throws {
                try #require(try await member.app.ask(method, "/api/\(path)", json).status == 200, "\(path)")
            }

            let tea = try await carol.post("Some #tea")
            try await check("a post")
            let mention = try await carol.post("@bob I do", replyingTo: root)
            try await check("a reply")
            let answer = try await bob.post("@carol good", replyingTo: mention)
            try await check("a reply that reads a mention")
            try await ask(bob, "DELETE", "v1/statuses/\(answer)")
            try await check("the deletion of that reply")
            try await bob.like(mention)
            try await check("a like, which reads a mention")
            try await ask(bob, "POST", "v1/statuses/\(tea)/reblog")
            try await check("a boost")
            try await ask(alice, "POST", "v1/statuses/\(old)/reblog")
            try await check("the boost of an old post")
            try await ask(carol, "DELETE", "v1/statuses/\(old)")
            try await check("the deletion of that post")
            try await send(alice, "/posts", [("message", "Sing"), ("visibility", "group:\(group)")])
            try await check("a group's post")
            try await send(alice, "/groups/\(group)/add", [("names", "carol")])
            try await check("a new member")
            _ = try await bob.page("/groups/\(group)")
            try await check("reading the group")
            try await ask(carol, "POST", "v1/statuses", #"{"status":"@bob psst","visibility":"direct"}"#)
            try await check("a message")
            try await send(carol, "/posts/\(root)/report", [("category", "spam"), ("comment", "")])
            try await check("a report")
            _ = try await alice.page("/notifications")
            try await check("reading notifications")
            let words = #""keywords_attributes":[{"keyword":"tea"}]"#
            try await ask(
                alice, "POST", "v2/filters", #"{"title":"T","context":["public"],"filter_action":"hide",\#(words)}"#)
            try await check("a filter")
            try await ask(carol, "DELETE", "v1/statuses/\(mention)")
            try await check("a deletion")
        }
    }

    @Test("a post wakes only the pages that it concerns, and only for the number that it changes")
    func wakesOnlyTheConcerned() async throws {
        let blog = Microblog(store: InMemoryTupleStore())
        let running = Task { await blog.run() }
        defer { running.cancel() }
        try await eventually("the index is ready") { blog.index.isServing }
        var users: [SignedInUser] = []
        for name in ["ann", "bob"] {
            let user = try await blog.demoAccounts.signIn(AccountName(name))
            users.append(try #require(user))
        }
        let (ann, bob) = (users[0], users[1])
        let streams = PageStreams(blog: ReadOnlyBlog(blog))
        func open(_ list: LiveList?, as user: SignedInUser?) -> OpenPage {
            let page = OpenPage()
            _ = streams.pages.add(page, to: .init(list: list, reader: user?.reader))
            return page
        }
        let concerned = [open(.timeline(.everyone), as: bob), open(.timeline(.user(ann.name)), as: nil)]
        let others = [
            open(.home, as: bob), open(nil, as: bob), open(.messages(nil), as: bob),
            open(.timeline(.topic("tea")), as: nil), open(.timeline(.user(bob.name)), as: bob),
        ]
        var feed = blog.view.changes { if case .posted = $0 { true } else { false } }.makeAsyncIterator()
        _ = try await blog.posts.post(Draft(message: "Hello"), as: ann)
        let changes = await feed.next()
        for change in try #require(changes) { await streams.tell(change) }
        for page in concerned { #expect(page.takeWork() == OpenPage.Work(stale: [.posts])) }
        for page in others { #expect(page.takeWork() == OpenPage.Work()) }
    }
}
