import Gateways
import Microblog
import HTTPServer
import MicroblogHTTP
import Testing

@testable import TestGateway
@testable import WebPages

@Suite("The post form")
struct ComposerTests {
    private let key = ("key", "0123456789abcdef")

    private func withPeople(_ body: (TestBrowser, TestBrowser) async throws -> Void) async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            try await body(alice, bob)
        }
    }

    @discardableResult
    private func send(
        _ fields: [(String, String)], file: (name: String, content: String)? = nil, to path: String = "/posts",
        by author: TestBrowser
    ) async throws -> RawClient.Reply {
        let head = "--xyz\r\nContent-Disposition: form-data; name="
        var body = ([("token", try await author.token())] + fields).map { "\(head)\"\($0)\"\r\n\r\n\($1)\r\n" }.joined()
        if let file { body += "\(head)\"\(file.name)\"; filename=\"a.gif\"\r\n\r\n\(file.content)\r\n" }
        let headers = ["Cookie": author.cookie, "Content-Type": "multipart/form-data; boundary=xyz"]
        return try await author.client.request("POST", path, headers: headers, body: body + "--xyz--\r\n")
    }

    /// The ids of the posts on somebody's home page, oldest first.
    private func posts(of author: TestBrowser) async throws -> [String] {
        Set(try await author.get("/home").body.matches(of: #/id="post-(\d+)"/#).map { String($0.1) }).sorted()
    }

    @Test("a reply begins with the warning and the other people")
    func reply() async throws {
        try await withPeople { alice, bob in
            try await TestBrowser(alice.client, "cy").signUp(invitedBy: alice)
            try await send([("message", "@bob @cy who did it?"), ("warning", "The <end>")], by: alice)
            let id = try #require(try await posts(of: alice).first)
            for path in ["/posts/\(id)", "/compose?answers=\(id)"] {
                let page = try await bob.get(path).body
                #expect(
                    page.contains(">\n@cy </textarea>") && page.contains(#"name="warning" value="The &lt;end&gt;""#))
            }
        }
    }

    @Test("a thread is checked as a whole, and posted once")
    func thread() async throws {
        try await withPeople { alice, _ in
            let form = [key, ("message", "one"), ("part2", "two"), ("part3", " "), ("warning", "Numbers")]
            let long = try await send(form + [("part4", String(repeating: "x", count: 501))], by: alice)
            #expect(long.status == 422 && long.body.contains("Post 3: ") && long.body.contains("\ntwo</textarea>"))
            let longest = (2...10).map { ("part\($0)", String(repeating: "語", count: 5_000)) }
            #expect(try await send([("message", "one")] + longest, by: alice).body.contains("語</textarea>"))
            #expect(try await posts(of: alice).isEmpty)
            for _ in 1...2 { #expect(try await send(form + [("part4", "three")], by: alice).status == 303) }
            let ids = try await posts(of: alice)
            try #require(ids.count == 3)
            let last = try await alice.client.get("/api/v1/statuses/\(ids[2])").body
            #expect(last.contains(#""in_reply_to_id":"\#(ids[1])""#) && last.contains(#""spoiler_text":"Numbers""#))
        }
    }

    @Test("each post of a thread has its own files, which a refused form keeps")
    func filesOfThread() async throws {
        try await withPeople { alice, _ in
            let form = [key, ("message", "one"), ("part2", "two")]
            let wrong = try await send(form, file: ("picture1-2", "words"), by: alice)
            #expect(wrong.status == 422 && wrong.body.contains("Post 2: Picture 1: "))
            let long = [("part3", String(repeating: "x", count: 501)), ("description1-5", "Dot one")]
            let refused = try await send(form + long, file: ("picture1-5", smallGIF()), by: alice)
            let kept = String(try #require(refused.body.firstMatch(of: #/name="media-4" value="(\d+)"/#)?.1))
            #expect(refused.body.contains("\nDot one<"))
            #expect(try await posts(of: alice).isEmpty)
            let again = form + [("media-4", kept), ("description1-2", "Dot two")]
            for _ in 1...2 { #expect(try await send(again, file: ("picture1-2", smallGIF()), by: alice).status == 303) }
            var descriptions: [[Substring]] = []
            for id in try await posts(of: alice) {
                let post = try await alice.client.get("/api/v1/statuses/\(id)").body
                descriptions.append(post.matches(of: #/"description":"(Dot \w+)"/#).map(\.1))
            }
            #expect(descriptions == [[], ["Dot two"], ["Dot one"]])
        }
    }

    @Test("if a later part of a thread fails, the rest comes back as a reply")
    func restOfThread() async throws {
        try await withPeople { alice, _ in
            try await send([key, ("message", "one"), ("part2", "two")], by: alice)
            // The second part fails, because its key was used for another text.
            let page = try await send([key, ("message", "one"), ("part2", "deux"), ("part3", "trois")], by: alice).body
            let ids = try await posts(of: alice)
            try #require(ids.count == 2)
            #expect(
                page.contains("The beginning of your thread is posted.")
                    && page.contains(#"name="answers" value="\#(ids[0])""#))
            #expect(page.matches(of: #/\n(\w+)</textarea>/#).map(\.1) == ["deux", "trois"])
        }
    }

    @Test("all parts of a direct thread reach the people whom the first one mentions")
    func directThread() async throws {
        try await withPeople { alice, bob in
            let reply = try await send(
                [("message", "@bob one"), ("part2", "a secret"), ("visibility", "direct")], by: alice)
            #expect(try await bob.get(try #require(reply.headers["location"])).body.contains("a secret"))
        }
    }

    @Test("a post is scheduled once, by its author's clock")
    func schedule() async throws {
        try await withPeople { alice, _ in
            let form = [key, ("message", "later"), ("time", "2099-01-31T08:00"), ("zone", "UTC+05:45")]
            for (field, problem) in [
                (("time", "2001-01-31T08:00"), "That time has passed"), (("time", "2099-02-31T08:00"), "Choose a date"),
                (("zone", ""), "your time zone"), (("part2", "more"), "A thread cannot be scheduled"),
            ] {
                let refused = try await send(form + [field], by: alice)
                #expect(
                    refused.status == 422 && refused.body.contains(problem)
                        && refused.body.contains("\nlater</textarea>"))
            }
            for _ in 1...2 { #expect(try await send(form, by: alice).headers["location"] == "/scheduled") }
            // The page lists more posts than one page of an app has.
            for number in 0..<StatusPage.limits.upperBound {
                let time = ("time", "2098-0\(1 + number % 9)-01T08:00")
                #expect(
                    try await send(
                        [
                            ("key", "\(1_000_000_000_000_000 + number)"), ("message", "more"), time,
                            ("zone", "UTC+05:45"),
                        ], by: alice
                    ).status == 303)
            }
            #expect(try await alice.get("/scheduled").body.ranges(of: "2099-01-31T02:15:00Z").count == 1)
            #expect(try await posts(of: alice).isEmpty)
        }
    }

    @Test("a file can be uploaded before its post, and belongs to its sender")
    func upload() async throws {
        try await withPeople { alice, bob in
            let (path, file) = ("/compose/attachments", ("file", smallGIF()))
            let wrong = try await send([], file: ("file", "words"), to: path, by: alice)
            #expect(wrong.status == 422 && wrong.body.contains(#""problem":"This is not"#))
            #expect(try await send([("token", "old")], file: file, to: path, by: alice).status == 403)
            let id = String(
                try #require(
                    try await send([], file: file, to: path, by: alice).body.firstMatch(of: #/"id":"(\d+)"/#)?.1))
            #expect(try await alice.get("\(path)/\(id)").body.contains(#""ready":true"#))
            #expect(try await bob.get("\(path)/\(id)").status == 404)
            #expect(try await send([("media", id)], by: bob).status == 422)
            let forged = try await alice.client.request(
                "POST", "/posts",
                headers: ["Cookie": alice.cookie, "Content-Type": "application/x-www-form-urlencoded"],
                body: "token=x&media=\(id)&about\(id)=Forged")
            let stored = try await alice.application().ask("GET", "/api/v1/media/\(id)")
            #expect(forged.status == 403 && stored.status == 200 && !stored.body.contains("Forged"))
            try await send([("media", id), ("about\(id)", "A dot")], by: alice)
            #expect(try await alice.get("/home").body.contains(#"alt="A dot""#))
        }
    }

    @Test("an edit adds, describes and removes attachments; a form of an earlier version keeps them")
    func edit() async throws {
        try await withPeople { alice, _ in
            func descriptions() async throws -> [Substring] {
                try await alice.get("/home").body.matches(of: #/alt="(Dot \w+)"/#).map(\.1)
            }
            let (text, whole, file) = (("message", "Look"), ("whole", "yes"), ("picture1", smallGIF()))
            try await send([text, ("description1", "Dot one")], file: file, by: alice)
            let path = "/posts/\(try #require(try await posts(of: alice).first))/edit"
            let id = String(
                try #require(try await alice.get(path).body.firstMatch(of: #/name="media" value="(\d+)"/#)?.1))
            try await send([text, ("description1", "Dot old")], to: path, by: alice)
            #expect(try await descriptions() == ["Dot old"])
            let form = [text, whole, ("media", id), ("about\(id)", "Dot first"), ("description1", "Dot two")]
            let refused = try await send(
                form + [("message", "typed")], file: ("picture1", "words"), to: path, by: alice)
            #expect(refused.status == 422 && ["\ntyped<", "\nDot first<", "Dot two"].allSatisfy(refused.body.contains))
            try await send(form, file: file, to: path, by: alice)
            #expect(try await descriptions() == ["Dot first", "Dot two"])
            try await send([text, whole], to: path, by: alice)
            #expect(try await descriptions().isEmpty)
        }
    }

    @Test(
        "emoji are found by short names, Unicode names and countries",
        arguments: [("tada", "🎉"), ("heart", "❤️"), ("hedgeh", "🦔"), ("portug", "🇵🇹"), ("+1", "👍")])
    func emoji(begin: String, first: String) {
        #expect(UnicodeEmoji.matching(begin).first?.emoji == first)
    }

    @Test("only people who can post load its script and its style")
    func assets() async throws {
        try await withPeople { alice, _ in
            let (own, visitor) = (try await alice.get("/latest").body, try await alice.client.get("/").body)
            for part in [Asset.composerScript.url, Asset.styleFile.url] {
                #expect(own.contains(part) && !visitor.contains(part))
            }
            #expect(try await alice.get(Asset.styleFile.url).body.contains(".dock{"))
            #expect(!visitor.contains(".dock{"))
            let packed = try await alice.get(Asset.composerScript.url).body
            let source = PageScript.composerModules.map { String(decoding: Resource.bytes("\($0).js"), as: UTF8.self) }
                .joined()
            let texts = source.matches(of: #/say\("[^"]+"/#).map(\.0)
            #expect(!texts.isEmpty)
            for text in texts { #expect(packed.contains(text), "\(text)") }
        }
    }

    @Test("two forms on a page share no id")
    func ids() {
        let viewer = Viewer(hasAccounts: true)
        var form = PostFormView(back: "/", viewer: viewer)
        form.suffix = "-7"
        let html = String(decoding: Templates.shared.render(form, "postform", in: viewer.say), as: UTF8.self)
        let ids = html.matches(of: #/ (?:id|for|list|aria-describedby)="([^"]+)"/#).map(\.1)
        #expect(ids.count > 20 && ids.allSatisfy { $0.hasSuffix("-7") })
    }
}
