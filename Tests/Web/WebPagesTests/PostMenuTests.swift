import Testing

@testable import TestGateway

@Suite("The menus of posts and people")
struct PostMenuTests {
    /// Alice, an admin, and bob and carol, who have posted. Carol's post is the older one.
    private func withPosts(
        _ body: (_ alice: TestBrowser, _ bob: TestBrowser, _ posts: (bob: String, carol: String)) async throws -> Void
    ) async throws {
        try await withServer { client in
            let (alice, bob, carol) = (
                TestBrowser(client, "alice"), TestBrowser(client, "bob"), TestBrowser(client, "carol")
            )
            try await alice.setUp()
            var ids: [String] = []
            for (somebody, message) in [(carol, "Green tea"), (bob, "Black tea")] {
                try await somebody.signUp(invitedBy: alice)
                let form = [("message", message), ("token", try await somebody.token())]
                #expect(try await somebody.send("/posts", form).status == 303)
                let page = try await somebody.get("/@\(somebody.name)").body
                ids.append(String(try #require(page.firstMatch(of: #/id="post-(\d+)"/#)?.1)))
            }
            try await body(alice, bob, (ids[1], ids[0]))
        }
    }

    private func press(_ path: String, _ more: [(String, String)], by somebody: TestBrowser) async throws -> String {
        try await somebody.send(path, more + [("token", try await somebody.token())]).body
    }

    @Test("say whom they mute, block and report, and name the next post")
    func menu() async throws {
        try await withPosts { alice, bob, posts in
            let page = try await alice.get("/latest").body
            for text in ["Mute @bob", "Block @bob", "Report @bob", "Mute @carol", "Copy link", "Likes and boosts"] {
                #expect(page.contains(">\(text)</"), "\(text)")
            }
            #expect(page.contains("name=\"posts\" value=\"\(posts.bob)-\(posts.carol)\""))
            // Nobody mutes themselves.
            #expect(try await !bob.get("/latest").body.contains("Mute @bob"))
        }
    }

    @Test("mute somebody where their post is, and Undo leads back to it")
    func mute() async throws {
        try await withPosts { alice, _, posts in
            #expect(try await alice.get("/latest").body.contains("Black tea"))
            let form = [("set", "yes"), ("back", "/latest"), ("posts", "\(posts.bob)-\(posts.carol)")]
            let page = try await press("/users/bob/mute", form, by: alice)
            #expect(alice.ledTo == "/latest#post-\(posts.carol)")
            #expect(page.contains("You muted @bob.") && !page.contains("Black tea") && page.contains("Green tea"))
            #expect(page.contains("<form method=\"post\" action=\"/users/bob/mute\">") && page.contains(">Undo<"))
            let back = "\(posts.carol)-\(posts.bob)"
            #expect(page.contains("name=\"posts\" value=\"\(back)\""))
            #expect(try await alice.get("/@bob").body.contains(">Unmute @bob<"))
            let undone = try await press(
                "/users/bob/mute", [("set", "no"), ("back", "/latest"), ("posts", back)], by: alice)
            #expect(undone.contains("You no longer mute @bob.") && undone.contains("Black tea"))
            #expect(alice.ledTo == "/latest#post-\(posts.bob)" && !undone.contains(">Undo<"))
        }
    }

    @Test("Undo keeps an earlier mute, an earlier block, and hidden boosts")
    func earlierState() async throws {
        try await withPosts { alice, _, _ in
            let (yes, no) = ([("set", "yes"), ("back", "/latest")], [("set", "no"), ("back", "/latest")])
            _ = try await press("/users/bob/mute", yes, by: alice)
            #expect(try await press("/users/bob/mute/1", yes, by: alice).contains(#"name="mute-ends" value="never""#))
            let undone = try await press("/users/bob/mute", no + [("mute-ends", "never")], by: alice)
            #expect(undone.contains("Your earlier mute applies again.") && !undone.contains("Black tea"))

            for action in ["follow", "hide-boosts"] { _ = try await press("/users/carol/\(action)", yes, by: alice) }
            for _ in 0..<2 {
                #expect(
                    try await press("/users/carol/block", yes, by: alice).contains(#"name="hide-boosts" value="yes""#))
                #expect(try await !press("/users/carol/block", yes, by: alice).contains(">Undo<"))
                _ = try await press("/users/carol/block", no + [("follow", "yes"), ("hide-boosts", "yes")], by: alice)
            }
        }
    }

    @Test("block somebody, also from the page of their post, which is then gone; Undo also follows them again")
    func block() async throws {
        try await withPosts { alice, _, posts in
            _ = try await press("/users/bob/follow", [("set", "yes")], by: alice)
            let form = [("set", "yes"), ("back", "/@bob/\(posts.bob)"), ("posts", posts.bob)]
            let page = try await press("/users/bob/block", form, by: alice)
            #expect(alice.ledTo.hasPrefix("/@bob#") && page.contains("You blocked @bob.") && page.contains(">Unblock<"))
            #expect(page.contains("name=\"follow\" value=\"yes\""))
            let undo = [("set", "no"), ("follow", "yes"), ("back", "/@bob/\(posts.bob)")]
            #expect(try await press("/users/bob/block", undo, by: alice).contains("Black tea"))
            #expect(try await alice.get("/@bob").body.contains(">Unfollow<"))
        }
    }

    @Test("lead to those who liked or boosted a post, also visitors")
    func likes() async throws {
        try await withPosts { alice, bob, posts in
            _ = try await press("/posts/\(posts.bob)/favourite", [("set", "yes")], by: alice)
            let post = "/@bob/\(posts.bob)"
            let visitor = TestBrowser(bob.client, "x")
            #expect(try await visitor.get(post).body.contains("href=\"\(post)/favourites\""))
            #expect(try await visitor.get("\(post)/favourites").body.contains("<a href=\"/@alice\">"))
            #expect(try await visitor.get("\(post)/reblogs").body.contains("Nobody yet."))
            #expect(try await visitor.get("/@bob/1/favourites").status == 404)
            let link = try await press("/posts/\(posts.bob)/link", [("back", "/latest")], by: alice)
            #expect(link.contains("\(post)\" readonly"), "\(link)")
        }
    }

    @Test("muted and blocked people and muted conversations are listed, and can be unmuted or unblocked there")
    func lists() async throws {
        try await withPosts { alice, bob, posts in
            for (name, kind, list) in [("bob", "mute", "muted"), ("carol", "block", "blocked")] {
                _ = try await press("/users/\(name)/\(kind)", [("set", "yes")], by: alice)
                let page = try await alice.get("/account/\(list)").body
                #expect(page.contains("href=\"/@\(name)\"") && page.contains("action=\"/users/\(name)/\(kind)\""))
                let button = [("set", "no"), ("back", "/account/\(list)")]
                #expect(try await press("/users/\(name)/\(kind)", button, by: alice).contains("Nothing here."))
            }
            #expect(try await alice.get("/mutes").headers["location"] == "/account/muted")
            _ = try await press("/posts/\(posts.bob)/mute", [("set", "yes")], by: bob)
            let muted = try await bob.get("/account/muted-conversations").body
            #expect(muted.contains("Black tea") && muted.contains("action=\"/posts/\(posts.bob)/mute\""))
            // This also holds when the first post is gone.
            _ = try await press("/posts/\(posts.bob)/delete", [], by: bob)
            #expect(try await bob.get("/account/muted-conversations").body.contains("a post that is gone"))
            _ = try await press("/posts/\(posts.bob)/mute", [("set", "no")], by: bob)
            #expect(try await bob.get("/account/muted-conversations").body.contains("Nothing here."))
        }
    }

    @Test("report a person without a post")
    func report() async throws {
        try await withPosts { alice, bob, _ in
            #expect(try await bob.get("/@carol").body.contains("<a href=\"/users/carol/report\">Report @carol</a>"))
            let form = [("category", "spam"), ("comment", "writes to everybody")]
            let thanks = try await press("/users/carol/report", form, by: bob)
            #expect(thanks.contains("The moderators will see it.") && bob.ledTo == "/@carol")
            let reports = try await alice.get("/moderation").body
            #expect(reports.contains("writes to everybody") && reports.contains("carol"))
            #expect(try await press("/users/bob/report", form, by: bob).contains("This is your own account."))
        }
    }
}
