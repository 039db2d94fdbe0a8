import Microblog
import Testing
import TupleSpace

@testable import TestGateway

@Suite("Members and the spaces of programs")
struct ProgramAccessTests {
    private let store = InMemoryTupleStore()
    private let program = Secret()

    /// A program has a token before the first admin chooses this access.
    private func setUp(_ access: String, _ client: RawClient) async throws -> TestBrowser {
        _ = try await store.acting(as: .operator).setToken(TokenRecord(digest: program.digest, user: "shop-worker"))
        let alice = TestBrowser(client, "alice")
        let fields = [("secret", "the secret"), ("name", "alice"), ("password", TestBrowser.password)]
        try #require(try await alice.send("/setup", fields + [("access", access)]).status == 303)
        return alice
    }

    @Test(
        "every new site keeps members out",
        arguments: ["open", "members", "closed"])
    func firstChoice(access: String) async throws {
        try await withServer(store: store) { client in
            let alice = try await setUp(access, client)
            try await TestBrowser(client, "bob").signUp(invitedBy: alice)
            func key(_ name: String) async throws -> String {
                let reply = try await client.form(
                    "/api/starling/keys", [("name", name), ("password", TestBrowser.password)])
                return String(try #require(reply.body.firstMatch(of: #/"token":"([^"]+)"/#)?.1, "\(reply.body)"))
            }
            func statuses(_ token: String) async throws -> [Int] {
                let headers = ["Authorization": "Bearer \(token)"]
                return [
                    try await client.json("/v1/queues/mails/add", #"{"job":"receipt 17"}"#, headers: headers).status,
                    try await client.json("/v1/queues/mails/failed", "{}", headers: headers).status,
                    try await client.json("/v1/queues/mails/counts", "{}", headers: headers).status,
                ]
            }
            #expect(try await statuses(program.text) == [200, 200, 200])
            #expect(try await statuses(key("alice")) == [200, 200, 200])
            #expect(try await statuses(key("bob")) == [403, 403, 403])

            for path in ["/admin/queues/mails", "/spaces/mails%20jobs"] {
                let text = try await alice.page(path).text
                #expect(text.contains("receipt 17"), "\(text)")
            }
        }
    }

    @Test("an admin's stream of a queue's jobs ends with the role", .timeLimit(.minutes(5)))
    func demotion() async throws {
        try await withServer(store: store, heartbeat: .milliseconds(20)) { client in
            let (alice, bob) = (try await setUp("members", client), TestBrowser(client, "bob"))
            try await bob.signUp(invitedBy: alice)
            func giveBob(_ role: String) async throws {
                let fields = [("role", role), ("password", TestBrowser.password), ("token", try await alice.token())]
                let reply = try await alice.send("/admin/users/bob", fields)
                try #require(reply.status == 200, "\(reply.body)")
            }
            try await giveBob("admin")
            let stream = try await client.connect()
            try await stream.send(
                RawClient.head("GET", "/spaces/mails%20jobs/events", headers: ["Cookie": bob.cookie], body: nil))
            _ = try #require(await stream.read(until: ": starling\n\n"))
            _ = try await store.acting(as: .operator).perform(JobRequest(.add, queue: "mails", ["job": "receipt 17"]))
            _ = try #require(await stream.read(until: "receipt 17"))
            try await giveBob("user")
            _ = try #require(await stream.read(until: "\r\n0\r\n\r\n"))
        }
    }

    @Test("a default policy that an operator has chosen stays as it is")
    func ownPolicy() async throws {
        let (admin, policy) = (store.acting(as: .operator), Policy(write: .signedIn, take: .signedIn))
        _ = try await admin.setPolicy(policy, of: nil)
        try await withServer(store: store) { client in
            _ = try await setUp("members", client)
            #expect(try await admin.policy(of: nil).policy == policy)
        }
    }

    @Test("the Mastodon API tells a program that it needs an account's key", arguments: ["open", "closed"])
    func mastodonAPI(access: String) async throws {
        try await withServer(store: store) { client in
            _ = try await setUp(access, client)
            for (token, isProgram) in [(program.text, true), (Secret().text, false)] {
                let headers = ["Authorization": "Bearer \(token)"]
                var replies = [
                    try await client.get("/api/v1/notifications", headers: headers),
                    try await client.form("/api/v1/statuses", [("status", "hello")], headers: headers),
                ]
                if access == "open" {
                    replies.append(try await client.form("/api/v1/statuses", [("access_token", token)]))
                }
                for reply in replies {
                    #expect(reply.status == 401 && reply.body.contains("account's key") == isProgram, "\(reply.body)")
                }
            }
        }
    }
}
