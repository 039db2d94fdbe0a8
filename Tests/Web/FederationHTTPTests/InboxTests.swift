import ByteCoding
import Federation
import Gateways
import HTTPServer
import Synchronization
import TestPlan
import TestReceiver
import Testing
import TupleJSON

@testable import TestGateway

@Suite("Inboxes")
struct InboxTests {
    @Test("take a follow, a like, a reply and what undoes them, each once")
    func activities() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            let client = site.client
            let like = "https://b.example/users/bea/like/1"
            try await peer.follow("ada", client)
            try await eventually("the follow is accepted") { peer.types() == ["Accept"] }
            let accept = try #require(peer.arrivals.first?.activity)
            #expect(accept["object"]?["type"]?.string == "Follow", "\(accept)")
            let account = try await site.ask("GET", "/api/v1/accounts/verify_credentials")
            #expect(account["followers_count"]?.integer == 1)

            let post = try await site.post("Good morning")
            let note = JSON.string("https://blog.example/posts/\(post)")
            // Each of our people may have an inbox, and the shared one has the same effect.
            for path in ["/users/ada/inbox", "/inbox"] {
                #expect(try await peer.send("Like", note, id: like, to: client, path: path).status == 202)
            }
            let page = "https://www.w3.org/ns/activitystreams#Public"
            let reply: JSON = [
                "id": "https://b.example/notes/1", "type": "Note", "attributedTo": "https://b.example/users/bea",
                "content": "<p>Good morning, Ada</p>", "inReplyTo": note, "to": [.string(page)],
                "published": "2026-12-20T08:00:00Z",
            ]
            #expect(try await peer.send("Create", reply, to: client).status == 202)
            try await eventually("the post has both") {
                let status = try await site.ask("GET", "/api/v1/statuses/\(post)")
                return status["favourites_count"]?.integer == 1 && status["replies_count"]?.integer == 1
            }
            let thread = try await site.ask("GET", "/api/v1/statuses/\(post)/context")["descendants"]?.elements
            #expect(thread?.first?["account"]?["acct"]?.string == "bea@b.example", "\(String(describing: thread))")
            let told = try await site.ask("GET", "/api/v1/notifications").elements.compactMap { $0["type"]?.string }
            #expect(told.sorted() == ["favourite", "follow", "mention"])

            let undone: JSON = [
                "id": .string(like), "type": "Like", "actor": "https://b.example/users/bea", "object": note,
            ]
            #expect(try await peer.send("Undo", undone, to: client).status == 202)
            try await eventually("nobody likes it") {
                try await site.ask("GET", "/api/v1/statuses/\(post)")["favourites_count"]?.integer == 0
            }
        }
    }

    @Test("refuse what is not signed, too old, changed on its way, too long or blocked, and fetch nothing for it")
    func refusals() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            let (client, ada) = (site.client, JSON.string("https://blog.example/users/ada"))
            #expect(try await peer.send("Follow", ada, to: client, sign: false).status == 401)
            let old = MachineClock.wallMilliseconds / 1_000 - 2 * 3_600
            #expect(try await peer.send("Follow", ada, to: client, date: old).status == 401)
            #expect(try await client.json("/inbox", "{", headers: ["Host": "blog.example"]).status == 401)
            let long = JSON.string(String(repeating: "x", count: 300_000))
            #expect(try await peer.send("Follow", long, to: client).status == 413)
            // No local user is concerned.
            #expect(try await peer.send("Like", "https://c.example/1", to: client).status == 202)
            #expect(try await peer.send("Follow", "https://blog.example/users/nobody", to: client).status == 202)
            #expect(try await peer.send("Delete", "https://b.example/users/bea", to: client).status == 202)
            try await site.administer("block", [("host", "b.example")])
            try await eventually("it is blocked") { try await peer.send("Follow", ada, to: client).status == 403 }
            #expect(peer.requests.isEmpty, "\(peer.requests.map(\.target))")
        }
    }

    @Test("take many copies that come at once as one, with few requests to their sender")
    func copies() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            let (client, ada) = (site.client, JSON.string("https://blog.example/users/ada"))
            let answers = try await withThrowingTaskGroup(of: Int.self) { group in
                for _ in 0..<200 {
                    group.addTask {
                        try await peer.send("Follow", ada, id: "https://b.example/f/1", to: client).status
                    }
                }
                return try await group.reduce(into: Set<Int>()) { $0.insert($1) }
            }
            #expect(answers == [202])
            #expect(peer.requests.count { $0.method == "GET" } <= 8)
            try await eventually("the follow is accepted") { peer.types() == ["Accept"] }
        }
    }

    @Test("ask a sender to come back if its key cannot be fetched now")
    func silence() async throws {
        let isSilent = Mutex(true)
        let peer = try await TestPeer.start { request, _ in
            request.method == "GET" && isSilent.withLock { $0 } ? .init(503) : nil
        }
        try await FederatedSite.use(peer) { site in
            let ada = JSON.string("https://blog.example/users/ada")
            let reply = try await peer.send("Follow", ada, to: site.client)
            #expect(reply.status == 503 && reply.headers["retry-after"] != nil)
            isSilent.withLock { $0 = false }
            // Our server remembers for ten seconds that it got no response, and counts strangers who come back all the
            // time.
            try await eventually("the follow is taken") {
                try await Task.sleep(for: .seconds(2))
                return try await peer.send("Follow", ada, to: site.client).status == 202
            }
        }
    }

    @Test("limit the activities of an instance without follows to or from this one, and fetch nothing for the excess")
    func strangers() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer, hosts: ["b.example", "c.example"]) { site in
            let (client, id) = (site.client, try await site.post("hello"))
            let post = JSON.string("https://blog.example/posts/\(id)")
            try await peer.follow("ada", client)
            for host in ["b.example", "c.example"] {
                for _ in 0..<GatewayLimits.strangeActivities {
                    try #require(try await peer.send("Like", post, by: "dan", at: host, to: client).status == 202)
                }
            }
            // Somebody at the first instance follows Ada.
            #expect(try await peer.send("Like", post, by: "eve", to: client).status == 202)
            func fetches() -> Int { peer.requests.count { $0.method == "GET" && $0.header("Host") == "c.example" } }
            let before = fetches()
            #expect(try await peer.send("Like", post, by: "eve", at: "c.example", to: client).status == 429)
            #expect(fetches() == before)
        }
    }

    @Test("take deletions and reports from an instance that has reached its daily limit")
    func cleanUp() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            let (client, id) = (site.client, try await site.post("hello"))
            let post = JSON.string("https://blog.example/posts/\(id)")
            let note: JSON = [
                "id": "https://b.example/p/1", "type": "Note", "attributedTo": .string(TestPeer.id(of: "bea")),
                "content": "cheap watches", "to": ["as:Public", "https://blog.example/users/ada"],
            ]
            _ = try await peer.send("Create", note, to: client)
            for _ in 1..<GatewayLimits.strangeActivities { _ = try await peer.send("Like", post, to: client) }
            #expect(try await peer.send("Like", post, to: client).status == 429)

            let before = try await site.app.ask("GET", "/api/v1/notifications").body
            #expect(try await peer.send("Delete", "https://b.example/p/1", to: client).status == 202)
            let after = try await site.app.ask("GET", "/api/v1/notifications").body
            #expect(before.contains("cheap watches") && !after.contains("cheap watches"))
            #expect(try await peer.send("Flag", post, to: client).status == 202)
            let reports = try await site.ada.get("/moderation").body
            #expect(reports.contains("b.example"))
        }
    }

    @Test("let in a thousand people of three instances who come at once, and each of them gets an Accept", .thorough)
    func manyFollowers() async throws {
        // Other instances are not on the same machine.
        let peer = try await TestPeer.start(after: .milliseconds(20))
        let hosts = ["b.example", "c.example", "d.example"]
        try await FederatedSite.use(peer, hosts: hosts + ["e.example"]) { site in
            let began = ContinuousClock.now
            let client = site.client
            let answers = try await withThrowingTaskGroup(of: [Int].self) { group in
                for number in 0..<100 {
                    group.addTask {
                        var answers: [Int] = []
                        for turn in 0..<10 {
                            let (name, host) = ("n\(number)t\(turn)", hosts[(number + turn) % hosts.count])
                            let ada = JSON.string("https://blog.example/users/ada")
                            answers.append(
                                try await peer.send("Follow", ada, by: name, at: host, to: client).status)
                        }
                        return answers
                    }
                }
                // Somebody else need not wait behind them.
                try await peer.follow("ada", by: "eve", at: "e.example", site.client)
                print("somebody else was let in after \(ContinuousClock.now - began)")
                return try await group.reduce(into: []) { $0 += $1 }
            }
            print("a thousand followers came within \(ContinuousClock.now - began)")
            // A busy machine may need a second try, but no limit is in their way.
            #expect(Set(answers).isSubset(of: [202, 503]), "\(Set(answers))")
            func accepted() -> Int {
                Set(
                    peer.arrivals.filter { $0.activity["type"]?.string == "Accept" }.compactMap {
                        $0.activity["object"]?["actor"]?.string
                    }
                ).count
            }
            try await eventually("all are accepted") { accepted() == 1_001 }
            print("all had their answers within \(ContinuousClock.now - began)")
        }
    }

    @Test("cause few fetches for strangers who name unreachable instances")
    func silentStrangers() async throws {
        let (peer, proxies) = (
            try await TestPeer.start { request, _ in request.method == "GET" ? .init(503) : nil },
            try TrustedProxies("127.0.0.1")
        )
        try await FederatedSite.use(peer, configured: { $0.trustedProxies = proxies }) { site in
            let ada = JSON.string("https://blog.example/users/ada")
            for number in 0..<GatewayLimits.refusedActivities {
                let reply = try await peer.send("Follow", ada, by: "x\(number)", to: site.client)
                try #require(reply.status == 503, "\(reply)")
            }
            let before = peer.requests.count
            #expect(try await peer.send("Follow", ada, by: "y", to: site.client).status == 429)
            #expect(peer.requests.count == before)
        }
    }

    @Test("close for an address that sends many wrong signatures, and not for others")
    func limit() async throws {
        let (peer, proxies) = (try await TestPeer.start(), try TrustedProxies("127.0.0.1"))
        try await FederatedSite.use(peer, configured: { $0.trustedProxies = proxies }) { site in
            func send(from address: String) async throws -> Int {
                let headers = ["Host": "blog.example", "X-Forwarded-For": address]
                return try await site.client.json("/inbox", "{}", headers: headers).status
            }
            var answers: Set<Int> = []
            for _ in 0..<GatewayLimits.refusedActivities { answers.insert(try await send(from: "192.0.2.1")) }
            #expect(answers == [401])
            let (next, other) = (try await send(from: "192.0.2.1"), try await send(from: "192.0.2.2"))
            #expect(next == 429 && other == 401)
        }
    }
}
