import HTTPServer
import Microblog
import Testing
import TupleSpace

@testable import Gateways
@testable import TestGateway

@Suite("A public address")
struct PublicAddressTests {
    private let called = ["Host": "starling.example"]

    private func withPublicAddress(
        _ store: InMemoryTupleStore = .init(), _ address: String = "https://starling.example",
        cluster: FakeCluster = FakeCluster(), _ body: (RawClient) async throws -> Void
    ) async throws {
        let proxies = try TrustedProxies("127.0.0.1")
        try await withServer(
            store: store, cluster: cluster,
            configured: {
                $0.publicAddress = PublicAddress(address)
                $0.trustedProxies = proxies
            }, body)
    }

    @Test("is in all links, feeds and responses, whichever host name the request used")
    func links() async throws {
        try await withPublicAddress { client in
            let alice = TestBrowser(client, "alice", headers: called)
            try await alice.setUp()
            let app = try await alice.application()
            let posted = try await app.ask("POST", "/api/v1/statuses", #"{"status":"hello"}"#)
            #expect(posted.body.contains(#""url":"https://starling.example/"#), "\(posted)")
            for (path, part) in [
                ("/@alice.atom", "<link href=\"https://starling.example/"),
                ("/.well-known/oauth-authorization-server", #""issuer":"https://starling.example/""#),
                ("/api/v1/instance", #""uri":"starling.example""#),
                ("/api/v2/instance", #""streaming":"wss://starling.example""#),
                ("/api/v1/timelines/public", #""url":"https://starling.example/"#),
            ] {
                let body = try await client.get(path).body
                #expect(body.contains(part) && !body.contains("http://localhost"), "\(path): \(body)")
            }
            let page = try await alice.send("/account/invite", [("token", try await alice.token())])
            #expect(page.body.contains("https://starling.example/signup?invitation="))
        }
    }

    @Test("feeds have the same ids at all servers of a cluster, by whatever name they are reached")
    func feedIDs() async throws {
        let store = InMemoryTupleStore()
        func ids(_ client: RawClient) async throws -> [String] {
            var feed = ""
            try await eventually("the post is in the feed") {
                feed = try await client.get("/users/ada/atom").body
                return feed.contains("<entry>")
            }
            return feed.matches(of: #/<id>([^<]+)</id>/#).map { String($0.1) }
        }
        try await withServer(store: store) { one in
            let tuple = #"{"tuple":["ada","tea","hello"]}"#
            #expect(try await one.json("/v1/spaces/blog/tuples", tuple).status == 201)
            try await withPublicAddress(store) { other in
                let known = try await ids(one)
                #expect(known.count == 2 && known.allSatisfy { $0.hasPrefix("urn:starling:") }, "\(known)")
                #expect(try await ids(other) == known)
            }
        }
    }

    @Test("has cookies that browsers send by TLS only, and takes forms from its own pages")
    func cookies() async throws {
        try await withPublicAddress { client in
            let form = [("secret", "the secret"), ("name", "alice"), ("password", TestBrowser.password)]
            let foreign = ["Host": "starling.example", "Origin": "https://evil.example"]
            #expect(try await client.form("/setup", form, headers: foreign).status == 403)
            // As a proxy that does not pass on the name.
            let own = ["Host": "127.0.0.1:7480", "Origin": "https://starling.example"]
            #expect(try await client.form("/setup", [("secret", "x")], headers: own).body.contains("not the secret"))
            let reply = try await client.form("/setup", form, headers: called)
            let cookie = try #require(reply.headers["set-cookie"])
            #expect(cookie.hasPrefix("__Host-starling=") && cookie.contains("; Secure"), "\(cookie)")
            #expect(reply.headers["strict-transport-security"] != nil)
        }
    }

    @Test("keeps the sessions valid that began before it was set")
    func formerCookies() async throws {
        let store = InMemoryTupleStore()
        var former = ""
        try await withServer(store: store) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            former = alice.cookie
        }
        try await withPublicAddress(store) { client in
            let headers = ["Host": "starling.example", "Cookie": former]
            #expect(try await client.get("/account", headers: headers).status == 200)
            // Another host could have planted this one.
            let alice = TestBrowser(client, "alice", headers: called)
            _ = try await alice.send("/login", [("name", "alice"), ("password", TestBrowser.password)])
            #expect(try await alice.get("/account").status == 200)
            let planted = alice.cookie.replacing("__Host-starling=", with: "starling-00000000000000c1=")
            let reply = try await client.get("/account", headers: ["Host": "starling.example", "Cookie": planted])
            #expect(reply.status == 303)
        }
    }

    @Test("redirects pages from the former address after a move, and apps keep working there")
    func moving() async throws {
        let store = InMemoryTupleStore()
        let (space, any) = (BlogSpaces.settings, Template([.literal(.string("public-address")), .any]))
        func isKnown(_ count: UInt64) async throws -> Bool {
            try await store.acting(as: .user(BlogSpaces.server)).count(any, in: space, consistency: .local).count
                == count
        }
        var token = ""
        try await withPublicAddress(store) { client in
            let alice = TestBrowser(client, "alice", headers: called)
            try await alice.setUp()
            token = try await alice.application().token
            try await eventually("the address is recorded") { try await isKnown(1) }
        }
        try await withPublicAddress(store, "https://new.example") { client in
            for path in ["/@alice", "/@alice.atom", "/search?q=a%20b", "/avatars/alice.png"] {
                let reply = try await client.get(path, headers: called)
                #expect(reply.status == 301 && reply.headers["location"] == "https://new.example\(path)", "\(reply)")
            }
            let app = called.merging(["Authorization": "Bearer \(token)"]) { a, _ in a }
            let own = try await client.get("/api/v1/accounts/verify_credentials", headers: app)
            #expect(own.status == 200 && own.body.contains(#""url":"https://new.example/@alice""#), "\(own)")
            for path in [
                "/api/v2/search?type=accounts&q=https%3A%2F%2Fstarling.example%2F%40alice",
                "/.well-known/webfinger?resource=acct:alice@starling.example",
            ] {
                #expect(try await client.get(path, headers: app).body.contains("https://new.example/@alice"), "\(path)")
            }
            let foreign = ["Host": "evil.example", "Accept-Encoding": "gzip"]
            #expect(try await client.get("/@alice", headers: foreign).status == 421)
            try await eventually("the new one is recorded, too") { try await isKnown(2) }
        }
        // Another server, which still has the former address. Both respond to both names, so that nobody is sent back
        // and forth.
        var other = FakeCluster()
        other.server = "b"
        try await withPublicAddress(store, cluster: other) { client in
            for host in ["starling.example", "new.example"] {
                let reply = try await client.get("/@alice", headers: ["Host": host])
                #expect(reply.status == 200, "\(host)")
            }
        }
    }

    @Test("stands for all servers: pages name none that only this network reaches")
    func servers() async throws {
        try await withServer(cluster: FakeCluster(publicAddress: "https://starling.example")) { client in
            for path in ["/", "/cluster"] {
                let page = try await client.get(path).body
                #expect(!page.contains("http://127.0.0.1"), "\(path)")
            }
            #expect(
                try await client.get("/v1/cluster").body.contains(#""public_address":"https://starling.example""#))
        }
    }
}
