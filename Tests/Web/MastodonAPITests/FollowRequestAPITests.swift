import Federation
import Testing
import TupleJSON

@testable import TestGateway

@Suite("People who approve their followers, in apps")
struct FollowRequestAPITests {
    private struct Person {
        var app: Application
        var id: String

        func ask(
            _ method: String, _ path: String, _ body: String? = nil, status: Int = 200,
            sourceLocation: SourceLocation = #_sourceLocation
        ) async throws -> JSON {
            let reply = try await app.ask(method, "/api/\(path)", body)
            #expect(reply.status == status, "\(method) \(path): \(reply)", sourceLocation: sourceLocation)
            return try JSONParser.parse(Array(reply.body.utf8))
        }

        /// The kinds of this person's notifications, the latest first.
        func news(_ query: String = "") async throws -> [String] {
            try await ask("GET", "v1/notifications\(query)").elements.compactMap { $0["type"]?.string }
        }
    }

    /// Gives the body Alice, who approves her followers, and Bob.
    private func withPeople(_ body: (Person, Person) async throws -> Void) async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            var people: [Person] = []
            for browser in [alice, bob] {
                var person = Person(app: try await browser.application(), id: "")
                person.id = try #require(try await person.ask("GET", "v1/accounts/verify_credentials")["id"]?.string)
                people.append(person)
            }
            let changed = try await people[0].ask("PATCH", "v1/accounts/update_credentials", #"{"locked":true}"#)
            #expect(changed["locked"]?.isTrue == true, "\(changed)")
            try await body(people[0], people[1])
        }
    }

    @Test("a request waits for approval, and shows no post for followers until then, whoever has read it before")
    func acceptance() async throws {
        try await withPeople { alice, bob in
            let post = try await alice.ask("POST", "v1/statuses", #"{"status":"for friends","visibility":"private"}"#)
            let path = "v1/statuses/\(try #require(post["id"]?.string))"
            #expect(post["visibility"]?.string == "private")
            #expect(try await bob.ask("GET", "v1/accounts/\(alice.id)")["locked"]?.isTrue == true)

            let asked = try await bob.ask("POST", "v1/accounts/\(alice.id)/follow", #"{"notify":true}"#)
            #expect(asked["requested"]?.isTrue == true && asked["following"]?.isTrue == false, "\(asked)")
            #expect(asked["notifying"]?.isTrue == true)
            let relations = try await alice.ask("GET", "v1/accounts/relationships?id[]=\(bob.id)").elements
            #expect(
                relations.first?["requested_by"]?.isTrue == true && relations.first?["followed_by"]?.isTrue == false)
            for _ in 0..<2 {
                _ = try await alice.ask("GET", path)
                _ = try await bob.ask("GET", path, status: 404)
            }

            #expect(try await alice.news() == ["follow_request"])
            #expect(try await alice.news("?types[]=follow").isEmpty)
            #expect(try await alice.news("?exclude_types[]=follow_request").isEmpty)
            let groups = try await alice.ask("GET", "v2/notifications")["notification_groups"]?.elements ?? []
            #expect(groups.map { $0["type"]?.string } == ["follow_request"])
            #expect(groups.first?["sample_account_ids"]?.elements.first?.string == bob.id)
            let own = try await alice.ask("GET", "v1/accounts/verify_credentials")
            #expect(own["source"]?["follow_requests_count"]?.integer == 1)
            let waiting = try await alice.ask("GET", "v1/follow_requests").elements
            #expect(waiting.map { $0["acct"]?.string } == ["bob"])

            let accepted = try await alice.ask("POST", "v1/follow_requests/\(bob.id)/authorize")
            #expect(accepted["followed_by"]?.isTrue == true && accepted["requested_by"]?.isTrue == false, "\(accepted)")
            #expect(try await alice.ask("GET", "v1/follow_requests").elements.isEmpty)
            #expect(try await bob.ask("GET", path)["content"]?.string == "<p>for friends</p>")
            _ = try await alice.ask("POST", "v1/follow_requests/\(bob.id)/authorize", status: 404)

            _ = try await alice.ask("POST", "v1/accounts/\(bob.id)/remove_from_followers")
            _ = try await bob.ask("GET", path, status: 404)
            _ = try await alice.ask("GET", path)
        }
    }

    @Test("a refused request is gone, and whoever accepts everybody again accepts those who wait")
    func refusal() async throws {
        try await withPeople { alice, bob in
            let (path, requests) = ("v1/accounts/\(alice.id)", "v1/follow_requests/\(bob.id)")
            _ = try await bob.ask("POST", "\(path)/follow")
            #expect(try await alice.ask("POST", "\(requests)/reject")["requested_by"]?.isTrue == false)
            _ = try await alice.ask("POST", "\(requests)/reject", status: 404)
            let refused = try await bob.ask("GET", "v1/accounts/relationships?id[]=\(alice.id)").elements.first
            #expect(refused?["requested"]?.isTrue == false && refused?["following"]?.isTrue == false)
            #expect(try await alice.news().isEmpty)

            _ = try await bob.ask("POST", "\(path)/follow")
            #expect(try await bob.ask("POST", "\(path)/unfollow")["requested"]?.isTrue == false)
            _ = try await bob.ask("POST", "\(path)/follow")
            let open = try await alice.ask("PATCH", "v1/accounts/update_credentials", #"{"locked":false}"#)
            #expect(open["locked"]?.isTrue == false && open["followers_count"]?.integer == 1, "\(open)")
            // Other changes of the profile leave this as it is.
            _ = try await alice.ask("PATCH", "v1/profile", #"{"locked":true}"#)
            #expect(try await alice.ask("PATCH", "v1/profile", #"{"note":"x"}"#)["locked"]?.isTrue == true)
            #expect(try await bob.ask("GET", path)["locked"]?.isTrue == true)
        }
    }

    @Test("blocked instances come in pages, the latest first")
    func blockedServers() async throws {
        try await withPeople { alice, _ in
            let path = "v1/domain_blocks"
            #expect(try await alice.ask("GET", path).elements.isEmpty)
            for host in ["a.example", "b.example", "c.example"] {
                _ = try await alice.ask("POST", path, #"{"domain":"\#(host)"}"#)
            }
            var (next, hosts): (String?, [String]) = ("/api/\(path)?limit=2", [])
            for _ in 0..<3 {
                guard let page = next else { break }
                let reply = try await alice.app.ask("GET", page)
                hosts += try JSONParser.parse(Array(reply.body.utf8)).elements.compactMap(\.string)
                next = (reply.headers["link"]?.firstMatch(of: #/<http:\/\/[^\/]+([^>]+)>; rel="next"/#)?.1).map(
                    String.init)
            }
            #expect(hosts == ["c.example", "b.example", "a.example"] && next == nil)
            // Apps send the name in the body of this request, too.
            _ = try await alice.ask("DELETE", path, #"{"domain":"b.example"}"#)
            #expect(try await alice.ask("GET", path).elements.compactMap(\.string) == ["c.example", "a.example"])
            _ = try await alice.ask("POST", path, "{}", status: 422)
        }
    }
}
