import Testing

@testable import TestGateway
@testable import WebPages

@Suite("After an action, people are back where they were")
struct WayBackTests {
    private func withPeople(_ body: (_ alice: TestBrowser, _ bob: TestBrowser) async throws -> Void) async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            try await body(alice, bob)
        }
    }

    /// A page to which a link of another page leads.
    private func follow(_ path: String, from page: String, as somebody: TestBrowser) async throws -> String {
        try await somebody.client.get(path, headers: ["Cookie": somebody.cookie, "Referer": page]).body
    }

    private func post(_ message: String, _ more: [(String, String)] = [], by somebody: TestBrowser) async throws
        -> String
    {
        let fields = [("message", message), ("topic", "tea"), ("token", try await somebody.token())]
        #expect(try await somebody.send("/posts", fields + more).status == 303)
        let page = try await somebody.get("/@\(somebody.name)/with_replies").body
        return String(try #require(page.firstMatch(of: #/id="post-(\d+)"/#)?.1))
    }

    @Test("pages with a form know the page of this site that led to them, and no other site")
    func formerPage() async throws {
        try await withPeople { alice, _ in
            let post = try await post("hello", by: alice)
            for path in ["/compose", "/posts/\(post)/edit", "/posts/\(post)/report"] {
                let page = try await follow(path, from: "http://localhost/@bob?before=7", as: alice)
                #expect(page.contains("name=\"back\" value=\"/@bob?before=7\""), "\(path)")
                for other in ["https://evil.example/", "http://localhost/login?back=x", "http://localhost\(path)", "x"]
                {
                    let page = try await follow(path, from: other, as: alice)
                    #expect(!page.contains("evil") && !page.contains("value=\"/login"), "\(path) from \(other)")
                    // The language form is the only one that leads back here.
                    #expect(page.matches(of: try Regex("name=\"back\" value=\"\(path)")).count == 1, "\(path)")
                }
            }
            #expect(try await alice.get("/compose").body.contains(" autofocus "))
            #expect(try await !alice.get("/latest").body.contains(" autofocus "))
        }
    }

    @Test("after posting, the author returns to the same page, at the new post and with a confirmation")
    func posting() async throws {
        try await withPeople { alice, _ in
            let form = [("message", "hello"), ("back", "/tags/rain"), ("token", try await alice.token())]
            // Without a script, the response is a redirect. The script reads where the post is.
            for (headers, status) in [([:], 303), (["Prefer": "return=minimal"], 201)] {
                let headers = headers.merging(["Cookie": alice.cookie]) { a, _ in a }
                let reply = try await alice.client.form("/posts", form, headers: headers)
                let place = try #require(reply.headers["location"])
                #expect(reply.status == status && place.wholeMatch(of: #/\/tags\/rain#post-\d+/#) != nil, "\(reply)")
            }
            #expect(try await alice.send("/posts", form).body.contains("<p>Posted</p>"))
            // The front page does not show posts for followers.
            let hidden = [("message", "for friends"), ("visibility", "private"), ("back", "/latest"), form[2]]
            let reply = try await alice.client.form("/posts", hidden, headers: ["Cookie": alice.cookie])
            #expect(reply.headers["location"]?.hasPrefix("/posts/") == true, "\(reply)")
        }
    }

    @Test("after editing or reporting a post, the user returns to it")
    func editing() async throws {
        try await withPeople { alice, bob in
            let post = try await post("helo", by: alice)
            let edit = [("message", "hello"), ("back", "/home"), ("token", try await alice.token())]
            #expect(try await alice.send("/posts/\(post)/edit", edit).headers["location"] == "/home#post-\(post)")
            let wrong = [("message", ""), ("back", "/home"), ("token", try await alice.token())]
            #expect(try await alice.send("/posts/\(post)/edit", wrong).body.contains("name=\"back\" value=\"/home\""))
            let report = [("category", "spam"), ("back", "/tags/tea"), ("token", try await bob.token())]
            let thanks = try await bob.send("/posts/\(post)/report", report).body
            #expect(thanks.contains("Thank you.") && thanks.contains("<bdi>tea</bdi></h1>"))
        }
    }

    @Test("a deleted post leaves a placeholder, from which its author restores it with its likes")
    func deleting() async throws {
        try await withPeople { alice, bob in
            let posts = [
                try await post("one", by: alice), try await post("two", by: alice), try await post("three", by: alice),
            ]
            _ = try await bob.send("/posts/\(posts[1])/favourite", [("set", "yes"), ("token", try await bob.token())])
            #expect(try await alice.get("/@alice").body.contains(">two</p>"))
            let form = [("back", "/@alice"), ("token", try await alice.token())]
            let page = try await alice.send("/posts/\(posts[1])/delete", form).body
            let places = page.matches(of: #/id="post-(\d+)"/#).map { String($0.1) }
            #expect(places == posts.reversed(), "\(page)")
            #expect(page.contains("Deleted.") && !page.contains(">two</p>"))
            #expect(try await !alice.get("/@alice").body.contains("Deleted."))
            #expect(try await bob.get("/posts/\(posts[1])").status == 404)

            let back = try await alice.send("/posts/\(posts[1])/restore", form)
            #expect(back.headers["location"] == "/@alice#post-\(posts[1])")
            #expect(try await alice.get("/@alice").body.contains("Like</span> <span class=\"count\">1</span>"))
        }
    }

    @Test("deleting a post on its own page leads to its parent, or to the home page")
    func ownPage() async throws {
        try await withPeople { alice, bob in
            let question = try await post("who bakes?", by: alice)
            let answer = try await post("I do", [("answers", question)], by: bob)
            let token = ("token", try await bob.token())
            let page = try await bob.send("/posts/\(answer)/delete", [("back", "/@bob/\(answer)"), token]).body
            #expect(page.contains("who bakes?") && page.contains("name=\"back\" value=\"/@bob/\(answer)\""))
            let own = [("back", "/@alice/\(question)"), ("token", try await alice.token())]
            let home = try await alice.send("/posts/\(question)/delete", own).body
            #expect(home.contains("<h1><bdi>Home</bdi></h1>") && home.contains("id=\"post-\(question)\""))
        }
    }

    @Test("the line stands between the neighbours of the deleted post, in lists and in conversations")
    func placing() {
        let line = "<div class=\"notice news\" id=\"x\"><p>Deleted.</p></div>"
        let notice = FlashMessage("Deleted.", undo: .init(action: "/posts/5/restore"))
        func page(_ ids: [[Int]], lineAt place: Int? = nil) -> String {
            var items = ids.map { group in
                "<li>" + group.map { "<article class=\"post\" id=\"post-\($0)\"><ul><li></li></ul></article>" }.joined()
                    + "</li>\n"
            }
            if let place { items.insert("<li>\(line)</li>\n", at: place) }
            return (place == nil ? line : "") + "<ol>\n\(items.joined())</ol>"
        }
        for (ids, place) in [
            ([[9], [7], [4], [1]], 2), ([[9], [2, 7], [4]], 2), ([[9], [8]], 2), ([[3]], 0), ([[1], [2], [6], [8]], 2),
        ] {
            #expect(notice.placed(in: page(ids)) == page(ids, lineAt: place), "\(ids)")
        }
        #expect(notice.placed(in: line + "<p></p>") == line + "<p></p>")
        #expect(FlashMessage("Saved.").placed(in: page([[1]])) == page([[1]]))
    }
}
