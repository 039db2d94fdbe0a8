import HTTPServer
import Microblog
import Synchronization
import Testing
import TupleSpace

@testable import TestGateway
import WebPages

@Suite("Actions of users on the page")
struct PeoplePageTests {
    /// Alice, an admin, and bob, who has posted.
    private func withPeople(
        _ body: (_ alice: TestBrowser, _ bob: TestBrowser, _ post: String) async throws -> Void
    ) async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let reply = try await post("Hello <there>", by: bob)
            #expect(reply.status == 303)
            let page = try await bob.get("/users/bob").body
            try await body(alice, bob, String(#require(page.firstMatch(of: #/id="post-(\d+)"/#)?.1)))
        }
    }

    private func post(_ message: String, by somebody: TestBrowser, answers: String = "") async throws -> RawClient.Reply
    {
        let key = String(UInt64.random(in: 1 << 60 ... .max), radix: 16)
        return try await somebody.send(
            "/posts",
            [
                ("topic", "tea"), ("message", message), ("key", key), ("answers", answers),
                ("token", try await somebody.token()),
            ])
    }

    private func press(
        _ path: String, _ value: String, by somebody: TestBrowser, back: String = "/latest"
    ) async throws -> RawClient.Reply {
        try await somebody.send(path, [("set", value), ("back", back), ("token", try await somebody.token())])
    }

    @Test("Like, Boost and Bookmark show their state, count once if pressed twice, and lead back to the post")
    func marks() async throws {
        try await withPeople { alice, bob, id in
            for (name, label) in [("favourite", "Like"), ("boost", "Boost"), ("bookmark", "Bookmark")] {
                func button(_ isSet: Bool) -> String {
                    "formaction=\"/posts/\(id)/\(name)\" name=\"set\" value=\"\(isSet ? "no" : "yes")\" aria-pressed=\"\(isSet)\" title=\"\(label)\">"
                }
                #expect(try await alice.get("/posts/\(id)").body.contains(button(false)))
                for _ in 0..<2 {
                    let reply = try await press("/posts/\(id)/\(name)", "yes", by: alice, back: "/topics/tea")
                    #expect(reply.status == 200 && alice.ledTo == "/topics/tea#/posts/\(id)/\(name)", "\(reply)")
                    #expect(reply.body.contains("<button id=\"/posts/\(id)/\(name)\""))
                }
                let page = try await alice.get("/posts/\(id)").body
                #expect(page.contains(button(true)))
                let label = "<span class=\"label\">\(label)</span>"
                #expect(page.contains(label + (name == "bookmark" ? "" : " <span class=\"count\">1</span>")))
                _ = try await press("/posts/\(id)/\(name)", "no", by: alice)
                #expect(try await alice.get("/posts/\(id)").body.contains(button(false)))
            }
            // A visitor sees the counts, and is asked to sign in.
            _ = try await press("/posts/\(id)/favourite", "yes", by: alice)
            let stranger = TestBrowser(bob.client, "x")
            #expect(try await stranger.get("/posts/\(id)").body.contains("Liked once"))
            #expect(
                try await stranger.send("/posts/\(id)/favourite", [("set", "yes")]).headers["location"]?.hasPrefix(
                    "/login") == true)
            #expect(try await alice.send("/posts/\(id)/favourite", [("set", "yes")]).status == 403)
            #expect(try await press("/posts/0/favourite", "yes", by: alice).status == 404)
        }
    }

    /// As much of an image of one pixel as is looked at, all of it text.
    private static let dot = smallGIF()

    private func postForm(
        _ fields: [(String, String)], files: [(name: String, content: String)] = [], by somebody: TestBrowser,
        token: String? = nil
    ) async throws -> RawClient.Reply {
        var body = ""
        let token = if let token { token } else { try await somebody.token() }
        for (name, value) in fields + [("token", token)] {
            body += "--xyz\r\nContent-Disposition: form-data; name=\"\(name)\"\r\n\r\n\(value)\r\n"
        }
        for (name, content) in files {
            let head = "--xyz\r\nContent-Disposition: form-data; name=\"\(name)\"; filename=\"a.gif\"\r\n"
            body += "\(head)Content-Type: image/gif\r\n\r\n\(content)\r\n"
        }
        let headers = ["Cookie": somebody.cookie, "Content-Type": "multipart/form-data; boundary=xyz"]
        return try await somebody.client.request("POST", "/posts", headers: headers, body: body + "--xyz--\r\n")
    }

    @Test("a post may have pictures and a warning, and a form that comes back still has them")
    func pictures() async throws {
        try await withPeople { _, bob, _ in
            let key = "abcdef0123456789"
            let files = [("picture1", Self.dot), ("picture2", "no picture")]
            let texts = [("key", key), ("message", "Look"), ("warning", "Spiders"), ("description1", "A <dot>")]
            let again = try await postForm(texts + [("description2", "A <heron>")], files: files, by: bob)
            #expect(again.status == 422 && again.body.contains("Picture 2: This is not a picture"), "\(again)")
            // The description of the refused picture waits for another one.
            #expect(again.body.contains("name=\"description1\" value=\"A &lt;heron&gt;\""))
            #expect(again.body.contains("name=\"description2\" value=\"\""))
            #expect(again.body.contains("value=\"Spiders\"") && again.body.contains("A &lt;dot&gt;"))
            #expect(!again.body.contains("id=\"picture4\"") && again.body.contains("id=\"picture3\""))
            #expect(again.body.contains("accept=\"image/jpeg,image/png,image/gif,image/webp,application/pdf\""))
            let kept = try #require(again.body.firstMatch(of: #/name="media" value="(\d+)" checked/#)?.1)

            // However often it is sent, and whether the picture comes again or is the one that was kept: one post.
            let first = try await postForm(texts + [("media", String(kept))], by: bob)
            let second = try await postForm(texts, files: [("picture1", Self.dot)], by: bob)
            #expect(first.status == 303 && second.status == 303, "\(first) \(second)")
            let page = try await bob.get("/users/bob").body
            #expect(page.matches(of: #/<summary><bdi>Spiders/#).count == 1)
            #expect(page.contains("src=\"/media/\(kept)\" alt=\"A &lt;dot&gt;\""), "\(page)")

            let (described, stranger) = ([("description1", "A heron")], TestBrowser(bob.client, "x"))
            let signedOut = try await postForm(described, files: [("picture1", Self.dot)], by: stranger, token: "old")
            #expect(signedOut.status == 403 && signedOut.body.contains("value=\"A heron\""), "\(signedOut)")

            let empty = try await postForm([("message", "x")], files: [("picture2", "")], by: bob)
            #expect(empty.status == 422 && empty.body.contains("Picture 2: The file is empty"))
            let lost = try await postForm([("message", "x"), ("media", "7")], by: bob)
            #expect(lost.status == 422 && lost.body.contains("Choose it again"))
            let long = try await postForm(
                [("message", "x"), ("warning", String(repeating: "w", count: 501))], by: bob)
            #expect(long.status == 422 && long.body.contains("at most 500 characters"))
        }
    }

    @Test("a post with a picture needs no text, and the author of a followers-only post is led to it")
    func withoutWords() async throws {
        try await withPeople { _, bob, _ in
            let picture = try await postForm([("message", "")], files: [("picture1", Self.dot)], by: bob)
            #expect(picture.status == 303, "\(picture)")
            let empty = try await postForm([("message", "")], by: bob)
            #expect(empty.status == 422 && empty.body.contains("text is missing"), "\(empty)")
            let some = try await postForm([("message", "for friends"), ("visibility", "private")], by: bob)
            #expect(try await bob.get(try #require(some.headers["location"])).body.contains("for friends"))
        }
    }

    @Test("the reply form of a direct conversation already mentions the other people")
    func directAnswers() async throws {
        try await withPeople { _, bob, _ in
            let text = [("message", "@alice are you free tonight?"), ("visibility", "direct")]
            let path = try #require(try await postForm(text, by: bob).headers["location"])
            #expect(try await bob.get(path).body.contains(">\n@alice </textarea>"))
        }
    }

    @Test(
        "an empty vote leads back to the poll, and sign-up shows the rules and whether the invitation is valid"
    )
    func smallMistakes() async throws {
        try await withPeople { alice, _, id in
            let vote = try await alice.send(
                "/posts/\(id)/vote", [("back", "/latest"), ("token", try await alice.token())])
            #expect(vote.body.contains("Choose an option first.") && alice.ledTo == "/latest#post-\(id)", "\(vote)")
            let site = [("name", "Here"), ("rules", "Be kind."), ("token", try await alice.token())]
            _ = try await alice.send("/admin/site", site)
            let page = try await alice.client.get("/signup?invitation=none&fbclid=x").body
            #expect(page.contains("<li>Be kind.</li>") && !page.contains("You are invited"), "\(page)")
            #expect(page.contains("role=\"alert\""))
            #expect(try await alice.client.get("/signup").body.contains("It is in the link that somebody sent you."))
            let good = try await alice.client.get("/signup?invitation=\(try await alice.invitation())").body
            #expect(good.contains("You are invited") && !good.contains("It is in the link that somebody sent you."))
            // An app may have sent them, and waits.
            let (carl, app) = (TestBrowser(alice.client, "carl"), "/oauth/authorize?client_id=1")
            #expect(
                try await carl.get("/login?back=\(RawClient.encode(app))").body.contains("href=\"/signup?back=%2Foauth")
            )
            let link = "https://here.example/signup?invitation=\(try await alice.invitation()) "
            let fields = [("name", "carl"), ("password", TestBrowser.password), ("invitation", link), ("back", app)]
            #expect(try await carl.send("/signup", fields).headers["location"] == app)
        }
    }

    @Test("pictures that are too large are refused with the limit, and what was typed is still there")
    func largePictures() async throws {
        try await withPeople { _, bob, _ in
            let photo = String(repeating: "p", count: 17 << 20)
            let files = (1...2).map { (name: "picture\($0)", content: photo) }
            let reply = try await postForm([("message", "typed"), ("topic", "tea")], files: files, by: bob)
            #expect(reply.status == 422, "\(reply.status)")
            #expect(reply.body.contains("Picture 2: A picture has at most 16 MB"))
            #expect(reply.body.contains("\ntyped</textarea>") && reply.body.contains("value=\"tea\""))
        }
    }

    @Test("text in a form from an earlier session is not lost")
    func earlierSession() async throws {
        try await withPeople { alice, bob, id in
            for (path, field) in [("edit", "message"), ("report", "comment")] {
                let form = [(field, "typed <b>"), ("category", "spam")]
                let old = try await bob.send("/posts/\(id)/\(path)", form + [("token", "old")])
                #expect(old.status == 403 && old.body.contains("\ntyped &lt;b&gt;</textarea>"), "\(old)")
                let token = try #require(old.body.matches(of: #/name="token" value="([^"]+)"/#).last).1
                #expect(try await bob.send("/account/steps/picture/skip", [("token", String(token))]).status < 400)
                #expect(old.body.contains("name=\"category\" value=\"spam\""))
                let stranger = try await TestBrowser(bob.client, "x").send("/posts/\(id)/\(path)", form)
                #expect(stranger.status == 403 && stranger.body.contains("You are signed out."))
                #expect(stranger.body.contains("\ntyped &lt;b&gt;</textarea>"))
            }
            #expect(try await !bob.get("/posts/\(id)").body.contains("typed"))
        }
    }

    @Test("without a majority a form comes back with what was typed, also one with a picture")
    func noMajority() async throws {
        let store = BreakableStore()
        try await withServer(store: store) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            #expect(try await post("hello", by: alice).status == 303)
            let id = try #require(try await alice.get("/users/alice").body.firstMatch(of: #/id="post-(\d+)"/#)?.1)
            let token = try await alice.token()
            store.isBroken.withLock { $0 = true }
            let picture = try await postForm(
                [("message", "typed")], files: [("picture1", Self.dot)], by: alice, token: token)
            #expect(picture.status == 503 && picture.body.contains("\ntyped</textarea>"), "\(picture)")
            let form = [("message", "typed"), ("token", token)]
            let edit = try await alice.send("/posts/\(id)/edit", form)
            #expect(edit.status == 503 && edit.body.contains("\ntyped</textarea>"), "\(edit)")
            let entered = [("name", "hanna"), ("password", TestBrowser.password), ("invitation", "x")]
            let signUp = try await TestBrowser(client, "hanna").send("/signup", entered)
            #expect(signUp.status == 503 && signUp.body.contains("value=\"hanna\""), "\(signUp)")
        }
    }

    @Test("the last admin cannot lock themselves out")
    func lastAdmin() async throws {
        try await withPeople { alice, _, _ in
            let token = ("token", try await alice.token())
            for path in ["/admin/users/alice/suspend", "/moderation/users/ALICE/suspend", "/admin/users/alice"] {
                let reply = try await alice.send(path, [token, ("role", "user")])
                #expect(reply.status == 422 && reply.body.contains("You can’t do this to your own account"), "\(path)")
            }
            let gone = try await alice.send("/account/delete", [token, ("password", TestBrowser.password)])
            #expect(gone.body.contains("You are the only admin"))
            #expect(try await alice.get("/admin").status == 200)
        }
    }

    @Test("a reply is shown below its parent, whose author is notified")
    func answers() async throws {
        try await withPeople { alice, bob, id in
            let reply = try await post("Hello yourself", by: alice, answers: id)
            let place = try #require(reply.headers["location"])
            #expect(reply.status == 303 && place.hasPrefix("/posts/\(id)#post-"))
            let thread = try await bob.get("/posts/\(id)").body
            #expect(thread.contains("class=\"branch\"") && thread.contains("Hello &lt;there&gt;"))
            #expect(thread.contains("Reply</span> <span class=\"count\">1</span>"))
            let news = try await bob.get("/notifications").body
            #expect(news.contains("Replying to") && news.contains(">Hello yourself</p>"))
            for _ in 0..<2 {
                let cleared = try await bob.send("/notifications/clear", [("token", try await bob.token())])
                #expect(try await bob.get("/notifications").body.contains("Nothing yet."))
                let former = try #require(cleared.body.firstMatch(of: #/name="former" value="(\d+)"/#)?.1)
                _ = try await bob.send(
                    "/notifications/clear", [("former", String(former)), ("token", try await bob.token())])
                #expect(try await bob.get("/notifications").body.contains(">Hello yourself</p>"))
            }
            // The parent was deleted while they wrote.
            let lost = try await post("to nobody", by: alice, answers: "7")
            #expect(lost.status == 404 && lost.body.contains("publish it as a new post"))
            #expect(lost.body.contains("\nto nobody</textarea>") && !lost.body.contains("name=\"answers\""))
            _ = try await bob.send("/posts/\(id)/delete", [("token", try await bob.token())])
            let answer = try #require(place.split(separator: "-").last)
            #expect(try await alice.get("/posts/\(answer)").body.contains("Replying to <span><bdi>a post that is gone"))
        }
    }

    @Test("authors change and delete what they wrote, and nobody else does")
    func editing() async throws {
        try await withPeople { alice, bob, id in
            let form = try await bob.get("/posts/\(id)/edit")
            #expect(form.status == 200 && form.body.contains("Hello &lt;there&gt;</textarea>"))
            #expect(try await alice.get("/posts/\(id)/edit").status == 403)
            let (theirs, own) = (try await alice.token(), try await bob.token())
            #expect(try await alice.send("/posts/\(id)/edit", [("message", "x"), ("token", theirs)]).status == 403)
            #expect(try await alice.send("/posts/\(id)/delete", [("token", theirs)]).status == 403)
            let long = String(repeating: "ä", count: 501)
            let refused = try await bob.send("/posts/\(id)/edit", [("message", long), ("token", own)])
            #expect(refused.status == 422 && refused.body.contains("this one has 501") && refused.body.contains(long))
            #expect(
                try await bob.send("/posts/\(id)/edit", [("message", "Good bye"), ("token", own)]).headers["location"]
                    == "/@bob/\(id)")
            let changed = try await bob.get("/posts/\(id)").body
            #expect(changed.contains(">Good bye</p>") && changed.contains("(edited)"))
            let gone = try await bob.send("/posts/\(id)/delete", [("token", own)])
            #expect(gone.body.contains("Deleted.") && gone.body.contains("action=\"/posts/\(id)/restore\""))
            #expect(try await bob.get("/posts/\(id)").status == 404)
            // Servers of earlier versions lead here.
            let next = "/posts/\(id)/deleted"
            #expect(try await bob.get(next).body.contains("action=\"/posts/\(id)/restore\""))
            #expect(try await alice.send("/posts/\(id)/restore", [("token", theirs)]).status == 404)
            let back = try await bob.send("/posts/\(id)/restore", [("token", own)])
            #expect(back.headers["location"] == "/posts/\(id)", "\(back)")
            #expect(try await bob.get(next).headers["location"] == "/posts/\(id)")
            #expect(try await bob.get("/posts/\(id)").body.contains(">Good bye</p>"))
            #expect(try await bob.send("/posts/\(id)/delete", [("token", own)]).status == 200)
            #expect(try await bob.get("/posts/\(id)").status == 404)
        }
    }

    @Test("the home timeline shows followed people and topics, but no muted people")
    func following() async throws {
        try await withPeople { alice, bob, id in
            #expect(try await alice.get("/home").body.contains("Follow people and topics"))
            _ = try await press("/users/bob/follow", "yes", by: alice, back: "/users/bob")
            #expect(alice.ledTo == "/users/bob#/users/bob/follow")
            #expect(try await alice.get("/home").body.contains("post-\(id)"))
            let profile = try await alice.get("/users/bob").body
            #expect(profile.contains("Unfollow") && profile.contains("/@bob/following\">0 following</a>"))
            #expect(try await bob.get("/notifications").body.contains("followed you"))
            _ = try await press("/users/bob/mute", "yes", by: alice)
            #expect(try await !alice.get("/home").body.contains("post-\(id)"))
            _ = try await press("/users/bob/mute", "no", by: alice)
            _ = try await press("/users/bob/follow", "no", by: alice)
            _ = try await press("/topics/tea/follow", "yes", by: alice)
            #expect(try await alice.get("/home").body.contains("post-\(id)"))
            #expect(try await press("/users/nobody/follow", "yes", by: alice).status == 404)
            #expect(try await TestBrowser(bob.client, "x").get("/home").status == 303)
        }
    }

    @Test("admins say who may do what, and see what is in the tuplespace, but no secrets")
    func administration() async throws {
        try await withPeople { alice, bob, id in
            let token = ("token", try await alice.token())
            #expect(try await alice.get("/admin/people?q=b").body.contains("href=\"/admin/people/bob\""))
            #expect(try await !alice.get("/admin/people?q=x").body.contains("href=\"/admin/people/bob\""))
            let role = try await alice.send("/admin/users/bob", [("role", "moderator"), token])
            #expect(role.body.contains("The role of bob is now: Moderator"), "\(role.body)")
            let rights = [
                ("topic", "board"), ("posting", "some"), ("posters", "alice, bob"), ("reading", "some"), token,
            ]
            let some = try await alice.send("/admin/topics", rights + [("readers", "bob")])
            #expect(
                some.body.contains("board: only bob can read it, and only alice and bob can post there.")
                    && some.body.contains("value=\"alice bob\""))
            #expect(try await alice.send("/admin/topics", rights + [("readers", "nobody")]).status == 422)
            #expect(try await bob.client.get("/signup").body.contains("name=\"invitation\""))
            #expect(try await alice.send("/admin/sign-up", [("rule", "open"), token]).status == 200)
            // A user who needs no invitation is not asked for one.
            let form = try await TestBrowser(bob.client, "x").get("/signup")
            #expect(form.status == 200 && !form.body.contains("name=\"invitation\""), "\(form.body)")
            let invited = try await alice.send("/admin/invitations", [("role", "moderator"), token])
            let code = try #require(invited.body.firstMatch(of: #/invitation=([\w-]+)/#)?.1)
            #expect(invited.body.contains("No note (Moderator)"))
            let id = try #require(invited.body.firstMatch(of: #/invitations/(\d+)/take-back/#)?.1)
            let revoked = try await alice.send("/admin/invitations/\(id)/take-back", [token])
            #expect(revoked.body.contains("Revoked. Nobody can sign up"))
            let late = [("name", "carl"), ("password", TestBrowser.password), ("invitation", String(code))]
            #expect(try await TestBrowser(bob.client, "carl").send("/signup", late).status == 403)
            // A moderator is no admin.
            for path in ["/admin", "/spaces", "/spaces/blog"] {
                #expect(try await bob.get(path).status == 403, "\(path)")
            }
            #expect(
                try await bob.send("/admin/users/bob", [("role", "admin"), ("token", try await bob.token())]).status
                    == 403)

            #expect(try await alice.get("/spaces").body.contains("href=\"/spaces/blog\""))
            #expect(try await alice.get("/spaces/blog").body.contains("data-events=\"/spaces/blog/events?from="))
            #expect(try await alice.get("/spaces/blog").body.contains("Hello &lt;there&gt;"))
            let matching = try await alice.get("/spaces/blog?template=%5B%22x%22,null,null%5D")
            #expect(matching.status == 200 && matching.body.contains("There is nothing that you may read."))
            #expect(try await alice.get("/spaces/blog?template=x").status == 422)
            let name = "&quot;bob&quot;"
            #expect(try await alice.get("/spaces/blog").body.contains(name))
            for secret in ["credentials", "sessions", "settings"] {
                let page = try await alice.get("/spaces/\(secret)").body
                for text in ["scrypt", name, "&quot;bytes&quot;"] { #expect(!page.contains(text), "\(secret)") }
            }
            for (act, words) in [("suspend", "bob is suspended,"), ("restore", "bob can sign in again.")] {
                let page = try await alice.send("/admin/users/bob/\(act)", [token]).body
                #expect(page.contains(words) && page.contains("<h1><bdi>bob</bdi></h1>"), "\(page)")
            }
        }
    }

    @Test("feed readers get what everybody may see, and nothing else")
    func feeds() async throws {
        try await withPeople { alice, bob, id in
            for (path, former) in [("/@bob", "/users/bob"), ("/tags/tea", "/topics/tea")] {
                #expect(try await bob.get(path).body.contains("href=\"\(path).atom\""))
                let feed = try await bob.get("\(path).atom")
                #expect(try await bob.get("\(former)/atom").body == feed.body)
                #expect(feed.headers["content-type"] == "application/atom+xml; charset=utf-8")
                #expect(feed.body.contains(":posts:\(id)</id>") && feed.body.contains("Hello &lt;there&gt;</title>"))
                #expect(
                    feed.body.contains("&lt;p dir=&quot;auto&quot;&gt;Hello &amp;lt;there&amp;gt;&lt;/p&gt;"),
                    "\(feed.body)")
            }
            _ = try await alice.send(
                "/posts", [("message", "**Green** &amp; hot"), ("markdown", "yes"), ("token", try await alice.token())])
            #expect(try await bob.get("/@alice.atom").body.contains("<title>Green &amp; hot</title>"))
            let rights = [
                ("topic", "tea"), ("reading", "some"), ("readers", "bob"), ("token", try await alice.token()),
            ]
            _ = try await alice.send("/admin/topics", rights)
            #expect(try await !bob.get("/topics/tea/atom").body.contains("Hello"))
        }
    }

    @Test("the bookmarks page skips deleted posts, and still reaches the oldest bookmark")
    func bookmarks() async throws {
        try await withPeople { alice, bob, _ in
            #expect(try await alice.get("/home").body.contains("href=\"/bookmarks\""))
            #expect(try await alice.get("/bookmarks").body.contains("Nothing yet."))
            let app = try await alice.application()
            var ids: [String] = []
            for number in 0...GatewayLimits.postsPerTimeline {
                let reply = try await app.ask("POST", "/api/v1/statuses", "{\"status\":\"\(number)\"}")
                let id = String(try #require(reply.body.firstMatch(of: #/"id":"(\d+)"/#)?.1, "\(reply)"))
                #expect(try await app.ask("POST", "/api/v1/statuses/\(id)/bookmark").status == 200)
                ids.append(id)
            }
            #expect(try await alice.get("/bookmarks").body.contains("post-\(ids[9])"))
            #expect(try await app.ask("DELETE", "/api/v1/statuses/\(ids[9])").status == 200)
            let page = try await alice.get("/bookmarks").body
            #expect(page.contains("post-\(ids[10])") && !page.contains("post-\(ids[9])"))
            if !page.contains("post-\(ids[0])") {
                let older = try #require(page.firstMatch(of: #/rel="next" href="([^"]+)"/#)?.1, "\(page)")
                #expect(try await alice.get(String(older)).body.contains("post-\(ids[0])"))
            }
            #expect(try await bob.get("/bookmarks").body.contains("Nothing yet."))
        }
    }

    @Test("the search finds people, topics and words, and says so when there is nothing")
    func searching() async throws {
        try await withPeople { alice, _, id in
            try await eventually("the word is indexed") {
                try await alice.get("/search?q=hello").body.contains("post-\(id)")
            }
            #expect(try await alice.get("/search?q=bo").body.contains("<a href=\"/@bob\">"))
            #expect(try await alice.get("/search?q=%23te").body.contains("<a href=\"/tags/tea\">"))
            let wild = try await alice.get("/search?q=%3Cscript%3Enothing")
            #expect(wild.body.contains("Nothing here has all these words") && !wild.body.contains("<script>nothing"))
            #expect(try await alice.get("/search").status == 200)
        }
    }

    @Test("a post with very many replies shows the newest, and leads to those before them")
    func manyReplies() async throws {
        try await withPeople { alice, _, id in
            let app = try await alice.application()
            for number in 0...GatewayLimits.repliesPerPage {
                let body = "{\"status\":\"number\(number).\",\"in_reply_to_id\":\"\(id)\"}"
                #expect(try await app.ask("POST", "/api/v1/statuses", body).status == 200)
            }
            let newest = try await alice.get("/@bob/\(id)").body
            #expect(newest.contains("number\(GatewayLimits.repliesPerPage).") && !newest.contains("number0."))
            let link = try #require(newest.firstMatch(of: #/rel="prev" href="([^"]+)">Earlier replies/#)?.1)
            let earlier = try await alice.get(String(link)).body
            #expect(earlier.contains("number0.") && !earlier.contains("number1."), "\(earlier)")
            #expect(earlier.contains("href=\"/@bob/\(id)\">Newest replies"))
        }
    }

    @Test("paging through a long list reaches its end and its beginning")
    func longLists() async throws {
        try await withPeople { alice, bob, _ in
            let count = GatewayLimits.postsPerPage + 1
            for number in 0..<count { #expect(try await post("kettle number\(number).", by: bob).status == 303) }
            _ = try await press("/users/bob/follow", "yes", by: alice)
            func link(_ kind: String, _ page: String) -> String? {
                let found = page.split(separator: "rel=\"\(kind)\" href=\"").dropFirst().first?.prefix { $0 != "\"" }
                return found.map { String($0.replacing("&amp;", with: "&")) }
            }
            try await eventually("all words are indexed") {
                try await alice.get("/search?q=kettle").body.contains("number\(count - 1).")
            }
            let found = try await alice.get("/search?q=kettle").body
            #expect(try await alice.get(try #require(link("next", found))).body.contains("number0."))

            let home = try await alice.get("/home").body
            let older = try await alice.get(try #require(link("next", home))).body
            let newer = try await alice.get(try #require(link("prev", older))).body
            #expect(newer.contains("number\(count - 1).") || link("prev", newer) != nil)
            let newest = try await alice.get(link("prev", newer) ?? "/home").body
            #expect(newest.contains("number\(count - 1).") && link("prev", newest) == nil)
        }
    }
}
