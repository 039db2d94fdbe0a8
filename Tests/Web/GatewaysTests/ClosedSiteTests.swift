import HTTPServer
import HTTPMessages
import Microblog
import MicroblogHTTP
import Testing
import TupleJSON
import TupleSpace

@testable import Gateways
@testable import TestGateway

@Suite("A closed site")
struct ClosedSiteTests {
    @Test("refuses visitors at every route that is not listed, and shows no member or post at the others")
    func allRoutes() async throws {
        let routes = try GatewayServer(store: InMemoryTupleStore(), cluster: FakeCluster()).routes.all
        try await Club.use { club in
            let id = try await club.post()
            try await club.admin.setAccess(.closed)
            for route in routes {
                let path = route.pattern.replacing(":space", with: "blog").replacing(":user", with: "bob").replacing(
                    #/:\w+/#, with: id)
                for headers in [[:], ["Authorization": "Bearer unknown"]] {
                    let reply = try await club.client.request(route.method.rawValue, path, headers: headers, body: nil)
                    let name: Comment = "\(route.method) \(route.pattern) \(headers): \(reply.status)"
                    let isSilent = !reply.body.contains("zenobia") && !reply.body.contains("gooseberry")
                    #expect(isSilent, name)
                    guard !VisitorRoutes.contains(route.method, route.pattern) else { continue }
                    let leadsAway = reply.headers["location"]?.hasPrefix(path == "/" ? "/about" : "/login?") == true
                    // The tuplespace reads a request before it looks at the token. Legacy clients get errors with status 200.
                    let hasFailed = reply.status >= 400 || reply.body.hasPrefix(#"{"code":"fail""#)
                    let isInvalid = route.options.counting == .byToken && !headers.isEmpty && hasFailed
                    let isRefused = reply.status == 401 || leadsAway || isInvalid
                    #expect(isRefused, name)
                }
            }
        }
    }

    @Test("lets people join and connect apps, and keeps their posts hidden when it opens")
    func joining() async throws {
        try await Club.use { club in
            let old = try await club.post()
            #expect(try await club.client.get("/about").body.contains("Everybody can see"))
            try await club.admin.setAccess(.closed)
            for path in ["/about", "/login", "/livez", "/api/v2/instance", "/manifest.webmanifest"] {
                #expect(try await club.client.get(path).status == 200, "\(path)")
            }
            let about = try await club.client.get("/about").body
            #expect(about.contains("This site is for members only") && !about.contains("Everybody can see"))
            let carol = TestBrowser(club.client, "carol")
            try await carol.signUp(invitedBy: club.admin)
            let new = try await club.post(["local_only": false], by: try await carol.application())
            try await club.admin.setAccess(.open)
            #expect(try await club.isForMembers(new))
            #expect(try await !club.isForMembers(old))
        }
    }

    @Test("keeps clients without a token from its tuples")
    func tuples() async throws {
        let store = InMemoryTupleStore()
        try await Club.use(store: store) { club in
            _ = try await club.post()
            for access in [SiteAccess.closed, .open] {
                try await club.admin.setAccess(access)
                for (space, fields) in [(BlogSpaces.posts, 3), (BlogSpaces.accounts, 5)] {
                    let any = Template(Array(repeating: .any, count: fields))
                    let seen = try? await store.acting(as: .anonymous).count(any, in: space).count
                    #expect((seen ?? 0 > 0) == (access == .open))
                    #expect(try await store.acting(as: .user("bob")).count(any, in: space).count > 0)
                }
            }
        }
    }

    @Test("shows pictures only to members, and at signed addresses")
    func pictures() async throws {
        try await Club.use { club in
            _ = try await club.upload("PATCH", "/api/v1/accounts/update_credentials", as: "avatar")
            let picture = try await club.upload("POST", "/api/v2/media", as: "file")["id"] ?? .null
            let id = try await club.post(["media_ids": [picture]])
            try await club.admin.setAccess(.closed)
            let post = try await club.ask("GET", "statuses/\(id)", by: club.membersApp)
            for url in [post["account"]?["avatar"], post["media_attachments"]?.elements.first?["url"]] {
                let (signed, plain) = try #require(url?.string?.firstMatch(of: #/(/media/\d+)\?key=.+/#)).output
                let reply = try await club.client.get(String(signed))
                #expect(reply.status == 200 && reply.headers["cache-control"]?.hasPrefix("private") == true)
                #expect(try await club.client.get(String(plain)).status == 404)
                #expect(try await club.member.get(String(plain)).status == 200)
            }
        }
    }

    @Test("ends the open streams of visitors", arguments: ["/api/v1/streaming/public", "/live?list=everyone"])
    func streams(path: String) async throws {
        try await Club.use(heartbeat: .milliseconds(200)) { club in
            let stream = try await club.client.connect()
            try await stream.send(RawClient.head("GET", path, headers: [:], body: nil))
            _ = await stream.read(until: "\r\n\r\n")
            try await club.admin.setAccess(.closed)
            #expect(await stream.read(until: "\r\n0\r\n\r\n") != nil)
        }
    }
}
