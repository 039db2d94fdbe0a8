import Microblog
import Testing
import TupleSpace

@testable import TestGateway

@Suite("The tuplespace's page")
struct SpacesPageTests {
    @Test("shows who waits for tuples")
    func waiting() async throws {
        var cluster = FakeCluster()
        cluster.waiting["jobs"] = [
            .init(caller: "bob", template: Template([.literal(.string("<resize>")), .any]), timeLeft: 4_001),
            .init(caller: "", template: Template([.any]), timeLeft: nil),
        ]
        try await withServer(cluster: cluster) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let page = try await alice.get("/spaces/jobs").body
            #expect(
                page.contains("<code>[&quot;&lt;resize&gt;&quot;,null]</code></td><td>bob</td><td class=\"n\">5 s"),
                "\(page)")
            #expect(page.contains("<code>[null]</code></td><td>–</td><td class=\"n\">for ever"))
            // It has English words in every language, so screen readers must be told that they are English.
            #expect(page.contains("<div class=\"columns\" lang=\"en\" dir=\"ltr\">"))
            #expect(page.contains("Waiting for tuples"))
            #expect(try await !alice.get("/spaces/blog").body.contains("Waiting for tuples"))
        }
    }

    @Test("tells an admin what happens in a space, until they are signed out", .timeLimit(.minutes(5)))
    func events() async throws {
        try await withServer(heartbeat: .milliseconds(20)) { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            #expect(try await bob.get("/spaces/blog/events").status == 403)
            #expect(try await client.get("/spaces/blog/events").headers["location"]?.hasPrefix("/login") == true)

            let connection = try await client.connect()
            try await connection.send(
                RawClient.head("GET", "/spaces/blog/events", headers: ["Cookie": alice.cookie], body: nil))
            _ = try #require(await connection.read(until: ": starling\n\n"))
            // An event that the page's script hears, unlike a comment.
            _ = try #require(await connection.read(until: "event: beat\ndata:\n"))
            let fields = [("topic", "tea"), ("message", "hello"), ("token", try await bob.token())]
            #expect(try await bob.send("/posts", fields).status == 303)
            _ = try #require(await connection.read(until: "\"tuple\":[\"bob\",\"tea\",\"hello\"]"))
            #expect(try await alice.send("/logout", [("token", try await alice.token())]).status == 303)
            _ = try #require(await connection.read(until: "\r\n0\r\n\r\n"))
        }
    }
}
