import HTTPMessages
import HTTPServer
import Microblog
import MicroblogHTTP
import Testing
import TupleJSON
import TupleSpace

@testable import Gateways
@testable import TestGateway

@Suite("A server whose index is behind its tuples")
struct OutdatedViewTests {
    /// Runs a second server beside the club's. The body gets the member's app at that server, and the id of the admin's post for followers.
    private func use(
        patience: Duration, _ body: (Club, FaultyFeedStore, Application, String) async throws -> Void
    ) async throws {
        let store = FaultyFeedStore(whole: InMemoryTupleStore())
        try await Club.use(store: store.whole) { club in
            let admin = try #require(try await club.ask("GET", "accounts/verify_credentials")["id"]?.string)
            _ = try await club.ask("POST", "accounts/\(admin)/follow", [:], by: club.membersApp)
            let id = try await club.post(["visibility": "private"])
            try await withServer(
                store: store,
                configured: {
                    ($0.microblog.viewPatience, $0.readyWithin, $0.limitsRequests) = (patience, .seconds(60), false)
                }
            ) { try await body(club, store, Application(client: $0, id: "", token: club.membersApp.token), id) }
        }
    }

    @Test("refuses every route that needs the view and says why, until the index is rebuilt")
    func allRoutes() async throws {
        let routes = try GatewayServer(store: InMemoryTupleStore(), cluster: FakeCluster()).routes.all
        try await use(patience: .milliseconds(500)) { club, store, app, id in
            let client = app.client
            // This fills the cache.
            #expect(try await app.ask("GET", "/api/v1/statuses/\(id)").status == 200)
            store.fault = .gap
            _ = try await club.ask("DELETE", "statuses/\(id)")
            try await eventually("it is not ready") { try await client.get("/readyz").status == 503 }
            for route in routes {
                let path = route.pattern.replacing(#/:\w+/#, with: id)
                let need = RouteNeed(route.method, path)
                guard need != .tuples else {
                    #expect(route.options.counting == .byToken || path.contains("acme"), "\(path)")
                    continue
                }
                let reply = try await app.ask(route.method.rawValue, path)
                let name: Comment = "\(route.method) \(route.pattern): \(reply.status)"
                let isRefused = reply.status == 503 && reply.body.contains("catching up with the latest changes")
                let isSilent = !reply.body.contains("zenobia") && !reply.body.contains("gooseberry")
                #expect(isRefused == (need == .view) && isSilent, name)
                guard isRefused else { continue }
                let type = route.options.isForPrograms ? "application/json" : "text/html; charset=utf-8"
                #expect(reply.headers["retry-after"] == "1" && reply.headers["content-type"] == type, name)
            }
            for path in ["/livez", "/metrics", "/cluster", "/v1/cluster", "/worker.js"] {
                #expect(try await client.get(path).status == 200, "\(path)")
            }
            #expect(try await client.json("/v1/spaces/blog/count", #"{"template":[null,null,null]}"#).status == 200)
            store.fault = nil
            try await eventually("it is ready") { try await client.get("/readyz").status == 200 }
            #expect(try await app.ask("GET", "/api/v1/statuses/\(id)").status == 404)
        }
    }

    @Test("shows no text that was written after the reader lost the right", arguments: ["block", "sign-out"])
    func newTextByOldRights(loss: String) async throws {
        try await use(patience: .seconds(30)) { club, store, app, id in
            let member =
                try await club.ask("GET", "accounts/verify_credentials", by: club.membersApp)["id"]?.string ?? ""
            store.fault = .lag
            if loss == "block" {
                _ = try await club.ask("POST", "accounts/\(member)/block", [:])
            } else {
                let sessions = Template(Array(repeating: .any, count: 6))
                let server = store.whole.acting(as: .user(BlogSpaces.server))
                for session in try await server.readAllPages(sessions, from: BlogSpaces.sessions)
                where session.tuple.fields.contains(.string("bob")) {
                    _ = try await server.take(session.id, from: BlogSpaces.sessions)
                }
            }
            _ = try await club.ask("PUT", "statuses/\(id)", ["status": "my new address"])
            store.fault = .lagUntilAwaited
            let reply = try await app.ask("GET", "/api/v1/statuses/\(id)")
            #expect(reply.status == (loss == "block" ? 404 : 401), "\(reply.body)")
        }
    }

    @Test("fails a linearizable read instead of leaving posts out", arguments: [FaultyFeedStore.Fault.lag, .gap])
    func linearizable(fault: FaultyFeedStore.Fault) async throws {
        try await use(patience: .milliseconds(50)) { club, store, app, _ in
            store.fault = fault
            defer { store.fault = nil }
            _ = try await club.post()
            #expect(try await app.ask("GET", "/api/v1/timelines/public?consistency=linearizable").status == 503)
        }
    }

    @Test("reports a committed write as done, even if the rebuild outlasts the readers' patience")
    func committedWrite() async throws {
        try await use(patience: .milliseconds(500)) { club, store, app, id in
            store.fault = .gap
            async let liking = app.ask("POST", "/api/v1/statuses/\(id)/favourite", "{}")
            try await eventually("readers are refused") { try await app.client.get("/about").status == 503 }
            store.fault = nil
            let reply = try await liking
            #expect(reply.status == 200 && reply.body.contains(#""favourited":true"#), "\(reply.body)")
        }
    }
}
