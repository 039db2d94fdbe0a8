import Testing

@testable import TestGateway
@testable import WebPages

/// Careless use of pages: pressing twice, reloading, coming back after a long time.
@Suite("Repeated, late and refused forms lose nothing, and do nothing twice")
struct ResubmittedFormTests {
    private func withPeople(_ body: (_ alice: TestBrowser, _ bob: TestBrowser) async throws -> Void) async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            try await body(alice, bob)
        }
    }

    /// The id of the person's newest post.
    private func post(_ message: String, by somebody: TestBrowser) async throws -> String {
        let form = [("message", message), ("token", try await somebody.token())]
        #expect(try await somebody.send("/posts", form).status == 303)
        let page = try await somebody.get("/@\(somebody.name)").body
        return String(try #require(page.firstMatch(of: #/id="post-(\d+)"/#)?.1))
    }

    @Test("a shared text is one post, also if its page is loaded again")
    func sharedText() async throws {
        try await withPeople { alice, _ in
            let place = try #require(try await alice.get("/compose?text=hi").headers["location"])
            let token = ("token", try await alice.token())
            for _ in 0..<2 {
                let page = try await alice.get(place).body
                let key = try #require(page.firstMatch(of: #/name="key" value="([0-9a-f]+)"/#)?.1, "\(page)")
                let form = [("message", "hi"), ("key", String(key)), token]
                #expect(try await alice.send("/posts", form).status == 303)
            }
            #expect(try await alice.get("/@alice").body.matches(of: #/id="post-\d+"/#).count == 1)
        }
    }

    @Test("a form that is sent twice makes one list, one filter and one collection")
    func doubleClicks() async throws {
        try await withPeople { alice, _ in
            let token = ("token", try await alice.token())
            let word = [("keywords_attributes[0][keyword]", "tea"), ("context[]", "home"), ("filter_action", "hide")]
            for (path, fields, link) in [
                ("/lists", [("title", "Friends")], #/href="\/lists\/\d+\/edit"/#),
                ("/collections", [("title", "Friends")], #/href="\/collections\/\d+\/edit"/#),
                ("/account/filters", word, #/href="\/account\/filters\/\d+"/#),
            ] {
                for _ in 0..<2 { #expect(try await alice.send(path, fields + [token]).status == 200) }
                #expect(try await alice.get(path).body.matches(of: link).count == 1, "\(path)")
            }
        }
    }

    @Test("a button pressed after the session has ended leads back to its page, and typed text is kept")
    func endedSessions() async throws {
        try await withPeople { alice, bob in
            let (id, token) = (try await post("hello", by: alice), ("token", try await bob.token()))
            _ = try await bob.send("/logout", [token])
            let pressed = try await bob.send(
                "/posts/\(id)/favourite", [("set", "yes"), ("back", "/@alice?x=1"), token])
            #expect(pressed.headers["location"] == "/login?back=%2F%40alice%3Fx%3D1", "\(pressed)")
            for (path, name) in [("/lists", "title"), ("/account/filters", "keywords_attributes[0][keyword]")] {
                let page = try await bob.send(path, [(name, "my words"), token])
                #expect(page.status == 403 && page.body.contains("\nmy words</textarea>"), "\(path): \(page)")
                #expect(page.body.contains("name=\"\(name)\""))
            }
            // A visitor who wants to reply can write at once after signing in.
            let thread = try await bob.get("/@alice/\(id)").body
            #expect(thread.contains("href=\"/login?back=%2F%40alice%2F\(id)%23compose\">Sign in to reply"), "\(thread)")
        }
    }

    @Test("Undo is there also on pages with very long addresses")
    func longAddresses() async throws {
        try await withPeople { alice, _ in
            let id = try await post("hello", by: alice)
            let page = "/search?q=" + String(repeating: "%C3%A9", count: 500)
            let form = [("back", page), ("token", try await alice.token())]
            let deleted = try await alice.send("/posts/\(id)/delete", form).body
            #expect(deleted.contains("action=\"/posts/\(id)/restore\""), "\(deleted)")
        }
    }

    @Test("a refused filter keeps each word in its place")
    func refusedFilter() async throws {
        try await withPeople { alice, _ in
            let token = ("token", try await alice.token())
            func word(_ place: Int, _ text: String, _ id: String) -> [(String, String)] {
                [("keywords_attributes[\(place)][keyword]", text), ("keywords_attributes[\(place)][id]", id)]
            }
            let places = [("context[]", "home"), token]
            _ = try await alice.send("/account/filters", word(0, "tea", "") + word(1, "rain", "") + places)
            let list = try await alice.get("/account/filters").body
            let path = String(try #require(list.firstMatch(of: #/\/account\/filters\/\d+/#)?.0))
            func ids(_ page: String) -> [String] {
                page.matches(of: #/\[id\]" value="(\d*)"/#).map { String($0.1) }
            }
            let known = ids(try await alice.get(path).body)
            #expect(try await alice.get(path).body.contains("[keyword]\" value=\"tea\""))
            // She removes the first word, and forgets to say where the filter applies.
            let refused = try await alice.send(path, word(0, "", known[0]) + word(1, "rain", known[1]) + [token])
            #expect(refused.status == 422 && ids(refused.body) == known, "\(refused)")
            _ = try await alice.send(path, word(0, "", known[0]) + word(1, "rain", known[1]) + places)
            let changed = try await alice.get(path).body
            #expect(ids(changed).first == known[1] && !changed.contains("[keyword]\" value=\"tea\""))
        }
    }

    @Test("a message reaches a recipient given by full handle, and marking it read or unread is confirmed")
    func messages() async throws {
        try await withPeople { alice, bob in
            let token = ("token", try await alice.token())
            let sent = try await alice.send("/posts", [("to", "@bob@localhost"), ("message", "psst"), token])
            let post = try #require(
                sent.headers["location"]?.firstMatch(of: #/^\/messages\/\d+#post-(\d+)$/#)?.1, "\(sent)")
            // Each of them has another address for it.
            let place = try await bob.get("/messages/post/\(post)").headers["location"] ?? ""
            let path = place.prefix { $0 != "#" }
            #expect(try await bob.get(String(path)).body.contains("psst"))
            let own = ("token", try await bob.token())
            #expect(try await bob.send("\(path)/unread", [own]).body.contains("<p>Marked as unread.</p>"))
            #expect(try await bob.send("/messages/read", [own]).body.contains("All conversations are marked as read."))
        }
    }

    @Test("descriptions stay with their pictures, also if the pictures have to be chosen again")
    func descriptions() {
        func shown(_ stored: Int) -> [String] {
            PictureField.all(describedBy: [2: "a cup", 4: "a pot"], besides: stored).map(\.description)
        }
        #expect(shown(0) == ["", "a cup", "", "a pot"])
        #expect(shown(2) == ["a cup", "a pot"])
    }
}
