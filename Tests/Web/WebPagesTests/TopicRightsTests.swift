import Testing

@testable import TestGateway

@Suite("Restricted topics on the page")
struct TopicRightsTests {
    /// Alice, an admin, and bob.
    private func withPeople(_ body: (_ alice: TestBrowser, _ bob: TestBrowser) async throws -> Void) async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            try await body(alice, bob)
        }
    }

    /// Sends the form as it is when somebody only types: its buttons set no limit.
    /// - Parameter shown: the values of the page's two fields.
    private func save(
        posters: String, readers: String, shown: (posters: String, readers: String) = ("", ""), by alice: TestBrowser
    ) async throws -> String {
        let form = [
            ("topic", "vorstand"), ("posting", "all"), ("posters", posters), ("reading", "all"), ("readers", readers),
            ("posters-shown", shown.posters), ("readers-shown", shown.readers), ("token", try await alice.token()),
        ]
        return try await alice.send("/admin/topics", form).body
    }

    @Test("names that somebody types are enough, and the page says who can read and who can post")
    func names() async throws {
        try await withPeople { alice, bob in
            let closed = try await save(posters: "@alice", readers: "alice, BOB", by: alice)
            #expect(closed.contains("vorstand: only alice and bob can read it, and only alice can post there."))
            // As a phone writes it.
            let form = [("topic", "Vorstand"), ("message", "salaries"), ("key", "0123456789")]
            #expect(try await alice.send("/posts", form + [("token", try await alice.token())]).status == 303)
            let stranger = TestBrowser(alice.client, "x")
            for path in ["/", "/users/alice", "/topics/vorstand", "/topics/Vorstand", "/topics/Vorstand/atom"] {
                #expect(try await !stranger.get(path).body.contains("salaries"), "\(path)")
            }
            for path in ["/latest", "/users/alice", "/topics/vorstand", "/topics/VORSTAND"] {
                #expect(try await bob.get(path).body.contains("salaries"), "\(path)")
            }
        }
    }

    @Test("lifting the limits opens a topic, even if the form still has the earlier names")
    func opening() async throws {
        try await withPeople { alice, _ in
            let names = (posters: "alice", readers: "alice bob")
            for _ in 0..<2 {
                // Reloading the response sends the form again.
                for _ in 0..<2 {
                    let closed = try await save(posters: names.posters, readers: names.readers, by: alice)
                    #expect(closed.contains("only alice and bob can read it, and only alice can post there."))
                    #expect(closed.contains("name=\"readers-shown\" value=\"alice bob\""))
                    #expect(closed.contains("<bdi>vorstand</bdi>"))
                }
                // The same names stand there when somebody lifts the limits.
                let open = try await save(posters: names.posters, readers: names.readers, shown: names, by: alice)
                #expect(
                    open.contains(
                        "vorstand: anyone who can see this site can read it, and everybody who has an account can post there."
                    ))
                #expect(!open.contains("<bdi>vorstand</bdi>"))
            }
            // Another name than before means what it says.
            _ = try await save(posters: "alice", readers: "", by: alice)
            let more = try await save(posters: "alice bob", readers: "", by: alice)
            #expect(more.contains("anyone who can see this site can read it, and only alice and bob can post there."))
        }
    }
}
