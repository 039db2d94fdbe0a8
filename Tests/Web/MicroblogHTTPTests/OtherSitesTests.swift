import MastodonAPI
import HTTPMessages
import Microblog
import Sodium
import Testing
import TupleSpace

@testable import HTTPServer
@testable import MicroblogHTTP
@testable import TestGateway

@Suite("Pages of other sites, and the tuplespace")
struct OtherSitesTests {
    private static let site = ["Origin": "https://app.example"]

    private func withAlice(_ body: (RawClient, [String: String]) async throws -> Void) async throws {
        let store = InMemoryTupleStore()
        let digest = try #require(TokenDigest(sha256: SHA256.hash("alice's")))
        _ = try await store.acting(as: .operator).setToken(TokenRecord(digest: digest, user: "alice"))
        try await withServer(store: store) { client in
            try await body(client, Self.site.merging(["Authorization": "Bearer alice's"]) { own, _ in own })
        }
    }

    @Test("A browser lets them ask with a token, and read the response and the position")
    func tokens() async throws {
        try await withAlice { client, headers in
            let question = Self.site.merging([
                "Access-Control-Request-Method": "POST",
                "Access-Control-Request-Headers": "authorization,content-type,starling-sequence",
            ]) { own, _ in own }
            let before = try await client.request("OPTIONS", "/v1/spaces/s/tuples", headers: question)
            #expect(before.status == 204 && before.headers["access-control-allow-origin"] == "*")
            #expect(before.headers["access-control-allow-headers"] == "authorization,content-type,starling-sequence")
            #expect(before.headers["access-control-allow-methods"]?.contains("PUT") == true)

            let written = try await client.json("/v1/spaces/s/tuples", #"{"tuple":[1]}"#, headers: headers)
            #expect(written.status == 201 && written.headers["access-control-allow-origin"] == "*")
            #expect(written.headers["access-control-expose-headers"]?.contains("Starling-Position") == true)
            let refused = try await client.json("/v1/spaces/s/tuples", #"{"tuple":1}"#, headers: headers)
            #expect(refused.status == 400 && refused.headers["access-control-allow-origin"] == "*")
            #expect(try await client.request("GET", "/v1/cluster", headers: headers).status == 200)
        }
    }

    @Test("Without a valid token they can read no response, even where anonymous access is allowed")
    func strangers() async throws {
        try await withAlice { client, _ in
            for path in ["/v1/cluster", "/v1/spaces"] {
                let reply = try await client.request("GET", path, headers: Self.site)
                #expect(reply.status == 200 && reply.headers["access-control-allow-origin"] == nil)
                let forged = Self.site.merging(["Authorization": "Bearer x"]) { own, _ in own }
                #expect(try await client.request("GET", path, headers: forged).status == 401)
            }
            let question = Self.site.merging(["Access-Control-Request-Headers": "content-type"]) { own, _ in own }
            let before = try await client.request("OPTIONS", "/v1/spaces/s/tuples", headers: question)
            #expect(before.status == 405 && before.headers["access-control-allow-origin"] == nil)
        }
    }

    /// Calls the closure with the context of a request that a page of another site sends.
    private func withContext(
        _ method: HTTPRequest.Method, _ path: String, _ options: RouteOptions, _ headers: HTTPFields = [:],
        _ body: (RequestAdmission, RequestContext) async throws -> Void
    ) async throws {
        let settings = Microblog.Settings()
        let microblog = Microblog(store: InMemoryTupleStore(), settings: settings)
        let running = Task { await microblog.run() }
        defer { running.cancel() }
        _ = try await microblog.accounts.setUp(name: "alice", password: "correct horse battery staple", access: .open)
        let admission = RequestAdmission(
            microblog: microblog,
            sessions: WebSessions(
                microblog: microblog, cluster: FakeCluster(), push: PushSubscriber(microblog: microblog)),
            limits: RequestLimits(), accounts: AccountPresence(microblog))
        var head = HTTPRequest(
            method: method, authority: "here.example", path: path, headerFields: headers)
        head.headerFields[.origin] = "https://app.example"
        var context = RequestContext(
            Request(head: head), on: Connection(),
            RequestOrigin(called: "here.example", isSecure: false))
        context.options = options
        try await body(admission, context)
    }

    @Test("All keys of a member count against one rate limit")
    func keysOfMember() async throws {
        try await withContext(.get, "/v1/spaces", .program) { admission, first in
            let (blog, password) = (admission.microblog, "wet paper boats 77")
            _ = try await blog.accounts.create(name: "bob", password: password, role: .user, by: "a test")
            for _ in 0..<2 {
                let key = try await blog.sessions.makeKey(name: "bob", password: password, application: "a test")
                let head = HTTPRequest(
                    method: .get, authority: "here.example", path: "/v1/spaces",
                    headerFields: [.authorization: "Bearer \(key.secret)"])
                var context = RequestContext(Request(head: head), on: Connection(), first.origin)
                context.options = .program
                #expect(try await admission.admit(context).name == "bob")
            }
            #expect(try admission.limits.count(.program, of: "bob").remaining == GatewayLimits.programRequests - 3)
        }
    }

    @Test("An invalid token counts against the rate limit of the sender's network")
    func madeUp() async throws {
        try await withContext(.get, "/v1/spaces", .program, [.authorization: "Bearer x"]) { admission, context in
            await #expect(throws: Failure.self) { _ = try await admission.admit(context) }
            #expect(admission.limits.knows(.stranger, of: context.origin.network))
        }
    }

    @Test(
        "They cannot send forms to any page, however its requests are counted",
        arguments: [RouteOptions.Counting.byToken, .byAccount, .byAddress, .forms, .nothing])
    func forms(counting: RouteOptions.Counting) async throws {
        let options = RouteOptions(isForPrograms: false, otherSites: .none, counting: counting)
        try await withContext(.post, "/language", options) { admission, context in
            let error = await #expect(throws: APIError.self) { _ = try await admission.admit(context) }
            #expect(error?.code == "foreign-origin")
            #expect(!admission.limits.knows(.form, of: context.origin.network))
        }
    }
}
