import HTTPServer
import Microblog
import Testing
import TupleJSON
import TupleSpace

@testable import Gateways
@testable import TestGateway

@Suite("Outsiders")
struct OutsiderTests {
    private static let proxied = ["X-Forwarded-For": "203.0.113.9"]

    private func visit(_ path: String, _ club: Club) async throws -> JSON {
        try JSONParser.parse(Array(try await club.client.get("/api/v1/\(path)").body.utf8))
    }

    @Test("know a member only while that member has a public post")
    func publicPost() async throws {
        try await Club.use { club in
            try await club.admin.setAccess(.members)
            _ = try await club.upload("PATCH", "/api/v1/accounts/update_credentials", as: "avatar")
            let own = try await club.ask("GET", "accounts/verify_credentials")
            let (signed, avatar) = try #require(own["avatar"]?.string?.firstMatch(of: #/(/media/\d+)\?key=.+/#)).output
            #expect(try await club.client.get(String(signed)).status == 200)
            let paths = [
                "/@zenobia", "/@zenobia.rss", "/@zenobia/followers", "/@zenobia/collections", String(avatar),
                "/api/v1/accounts/lookup?acct=zenobia", "/api/v1/accounts/\(own["id"]?.string ?? "")",
            ]
            func check(isKnown: Bool) async throws {
                for path in paths {
                    #expect(try await club.client.get(path).status == (isKnown ? 200 : 404), "\(path)")
                }
                for path in ["/about", "/login", "/signup", "/directory", "/api/v2/instance", "/api/v2/search?q=zen"] {
                    #expect(try await club.client.get(path).body.contains("zenobia") == isKnown, "\(path)")
                }
                #expect(try await visit("instance", club)["stats"]?["user_count"]?.integer == (isKnown ? 1 : 0))
            }
            _ = try await club.post()
            try await check(isKnown: false)
            let id = try await club.post(["local_only": false])
            try await check(isKnown: true)
            _ = try await club.ask("DELETE", "statuses/\(id)")
            try await check(isKnown: false)
        }
    }

    @Test("get no like, boost, follow or count of a hidden member")
    func counts() async throws {
        try await Club.use { club in
            try await club.admin.setAccess(.members)
            let (id, _) = (try await club.post(["local_only": false]), try await club.post())
            let author = try #require(try await club.ask("GET", "accounts/verify_credentials")["id"]?.string)
            for path in ["statuses/\(id)/favourite", "statuses/\(id)/reblog", "accounts/\(author)/follow"] {
                _ = try await club.ask("POST", path, by: club.membersApp)
            }
            func numbers(_ post: JSON) -> [Int64?] {
                let account = post["account"]
                return [
                    post["favourites_count"], post["reblogs_count"], account?["followers_count"],
                    account?["statuses_count"],
                ]
                .map { $0?.integer }
            }
            #expect(try await numbers(visit("statuses/\(id)", club)) == [0, 0, 0, 1])
            #expect(try await numbers(club.ask("GET", "statuses/\(id)")) == [1, 1, 1, 2])
            for path in ["statuses/\(id)/favourited_by", "statuses/\(id)/reblogged_by", "accounts/\(author)/followers"]
            {
                #expect(try await visit(path, club).text == "[]", "\(path)")
                #expect(try await club.ask("GET", path).elements.count == 1, "\(path)")
            }
        }
    }

    @Test("cannot open a hidden member's boost by its id")
    func boost() async throws {
        try await Club.use { club in
            try await club.admin.setAccess(.members)
            let post = try await club.post(["local_only": false])
            for (app, status) in [(club.membersApp, 404), (nil, 200)] {
                let id = try #require(try await club.ask("POST", "statuses/\(post)/reblog", by: app)["id"]?.string)
                #expect(try await club.ask("GET", "statuses/\(id)")["reblog"]?["id"]?.string == post)
                #expect(try await club.client.get("/api/v1/statuses/\(id)").status == status)
                #expect(try await (club.client.get("/posts/\(id)").status == 404) == (status == 404))
            }
        }
    }

    @Test("get the status of a health check, and nothing else about the servers")
    func servers() async throws {
        try await Club.use { club in
            try await club.admin.setAccess(.members)
            let client = club.client
            let member = Self.proxied.merging(["Cookie": club.member.cookie]) { $1 }
            for headers in [Self.proxied, ["Host": "club.example"], ["Via": "1.1 proxy"], [:], member] {
                let isInsider = headers.isEmpty || headers == member
                #expect(try await client.get("/metrics", headers: headers).status == (isInsider ? 200 : 401))
                #expect(try await client.get("/cluster", headers: headers).status == (isInsider ? 200 : 303))
                #expect(try await client.get("/v1/cluster", headers: headers).body.contains("\"peer\"") == isInsider)
                #expect(try await (client.get("/readyz?verbose", headers: headers).body == "ok\n") != isInsider)
            }
        }
    }

    @Test("need a token behind a proxy that adds no header")
    func silentProxy() async throws {
        let (store, token) = (InMemoryTupleStore(), Secret())
        _ = try await store.acting(as: .operator).setToken(TokenRecord(digest: token.digest, user: "prometheus"))
        try await withServer(store: store, configured: { ($0.isBehindProxy, $0.anyoneCanWrite) = (true, false) }) {
            client in
            for (text, status) in [(nil, 401), (Secret().text, 401), (token.text, 200)] {
                let headers = text.map { ["Authorization": "Bearer \($0)"] } ?? [:]
                #expect(try await client.get("/metrics", headers: headers).status == status)
                let written = try await client.json("/v1/spaces/jobs/tuples", #"{"tuple":[1]}"#, headers: headers)
                #expect(written.status / 100 == (text == nil ? 5 : status / 100), "\(written.body)")
            }
        }
    }

    @Test("cannot write through a proxy that the settings do not name")
    func unnamedProxy() async throws {
        try await withServer(configured: { $0.anyoneCanWrite = false }) { client in
            let (path, body) = ("/v1/spaces/jobs/tuples", #"{"tuple":[1]}"#)
            #expect(try await client.json(path, body).status / 100 == 2)
            let refused = try await client.json(path, body, headers: Self.proxied)
            #expect(refused.status == 503 && refused.body.contains("anyone-can-write"), "\(refused.body)")
        }
    }
}
