import HTTPServer
import HTTPMessages
import Testing
import TupleSpace

@testable import Gateways
@testable import TestGateway

@Suite("The declaration of a route")
struct RouteOptionsTests {
    /// For each first component of a path, or for a whole path: the format of errors, the pages of other sites that may use it, and how requests are
    /// counted. All others are pages.
    private static let declared = """
        v1 json withToken byToken
        request json none byToken
        api json all byAccount
        /api/v1/streaming/health json all nothing
        /oauth/token json all byAddress
        /oauth/revoke json all byAddress
        /oauth/userinfo json all byAccount
        .well-known json all nothing
        /nodeinfo/2.1 json all nothing
        /nodeinfo/2.0 json none nothing
        livez json none nothing
        readyz json none nothing
        writez json none nothing
        stopz json none nothing
        health json none nothing
        metrics json none nothing
        openapi.json json none nothing
        actor json all nothing
        inbox json none nothing
        /users/:user/inbox json none nothing
        /users/:user/outbox json all nothing
        /posts/:id/replies json all nothing
        /posts/:id/approvals/:token json all nothing
        /users/:user/featured json all nothing
        /users/:user/followers json all nothing
        /users/:user/following json all nothing
        /users/:user/followers_synchronization json all nothing
        """

    private let routes: Routes

    init() throws { routes = try GatewayServer(store: InMemoryTupleStore(), cluster: FakeCluster()).routes }

    private static func text(_ options: RouteOptions) -> String {
        "\(options.isForPrograms ? "json" : "page") \(options.otherSites)"
    }

    @Test("matches the expected options and rate limit, for every route")
    func all() {
        var expected: [Substring: Substring] = [:]
        for line in Self.declared.split(separator: "\n") {
            let end = line.firstIndex(of: " ") ?? line.endIndex
            expected[line[..<end]] = line[end...].dropFirst()
        }
        #expect(routes.all.count > 300)
        #expect(Set(routes.all.map { "\($0.method) \($0.pattern)" }).count == routes.all.count, "one is declared twice")
        for route in routes.all {
            let first = route.pattern.split(separator: "/").first ?? ""
            #expect(
                "\(Self.text(route.options)) \(route.options.counting)"
                    == expected[route.pattern[...]] ?? expected[first] ?? "page none forms", "\(route.pattern)")
        }
    }

    @Test(
        "also applies to unknown paths with the same prefix",
        arguments: [
            ("/v1/nothing", "json withToken"), ("/api/nothing", "json all"), ("/api/v3/statuses/1/x", "json all"),
            ("/.well-known/nothing", "json all"), ("/nodeinfo/1.0", "json none"), ("/metrics/x", "json none"),
            ("/oauth/nothing", "page none"), ("/nothing", "page none"), ("/posts/1/x/y", "page none"),
            ("/@ann/1/x/y", "page none"), ("/apis/v1", "page none"), ("//v1/x", "json withToken"), ("", "page none"),
            // These have a route for another method.
            ("/nodeinfo/2.1", "json all"), ("/oauth/token", "json all"), ("/oauth/authorize", "page none"),
        ])
    func others(path: String, options: String) {
        #expect(Self.text(routes.match(.delete, path).options) == options)
    }

    @Test("keeps out the forms of other sites, whatever they are for")
    func forms() async throws {
        let forms = routes.all.filter { $0.method == .post && !$0.options.isForPrograms }
        #expect(forms.count > 50)
        try await withServer { client in
            for route in forms {
                let path = route.pattern.replacing(#/:\w+/#, with: "1")
                let reply = try await client.form(path, [("message", "x")], headers: ["Origin": "https://evil.example"])
                #expect(reply.status == 403 && reply.body.contains("from another site"), "\(route.pattern)")
            }
        }
    }

    @Test("lets only moderators and admins into their pages, and takes only their forms")
    func roles() async throws {
        let own = routes.all.filter { route in
            [
                "/admin", "/moderation", "/spaces", "/cluster/lead", "/cluster/remove", "/cluster/invite",
                "/cluster/replace",
            ].contains {
                route.pattern == $0 || route.pattern.hasPrefix($0 + "/")
            }
        }
        #expect(own.count > 40)
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let token = ("token", try await bob.token())
            for route in own {
                let path = route.pattern.replacing(#/:\w+/#, with: "1")
                let reply = route.method == .get ? try await bob.get(path) : try await bob.send(path, [token])
                #expect(reply.status == 403, "\(route.method) \(route.pattern)")
            }
        }
    }

    @Test("decides the format and the CORS headers of a 404")
    func answers() async throws {
        try await withServer { client in
            for (path, type, isShared) in [
                ("/api/nothing", "application/json", true), ("/v1/nothing", "application/json", false),
                ("/nothing", "text/html", false), ("/oauth/nothing", "text/html", false),
            ] {
                let reply = try await client.get(path)
                #expect(reply.status == 404 && reply.headers["content-type"]?.hasPrefix(type) == true, "\(path)")
                #expect((reply.headers["access-control-allow-origin"] == "*") == isShared, "\(path)")
                #expect((reply.headers["starling-position"] != nil) == (type == "application/json"), "\(path)")
            }
            let reply = try await client.get("/v1/nothing", headers: ["Authorization": "Bearer x"])
            #expect(reply.status == 404 && reply.headers["access-control-allow-origin"] == "*")
        }
    }
}
