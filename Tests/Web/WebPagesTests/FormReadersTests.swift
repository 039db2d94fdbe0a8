import Testing

@testable import TestGateway

@Suite("The post form names its readers")
struct FormReadersTests {
    private static let committee = "Only the members of “committee” can read this."

    private func setCommittee(isPrivate: Bool = true, _ club: Club) async throws {
        let (who, names) = isPrivate ? ("some", "alice bob") : ("all", "")
        let form = [
            ("topic", "committee"), ("posting", who), ("posters", names), ("reading", who), ("readers", names),
            ("token", try await club.alice.browser.token()),
        ]
        try #require(try await club.alice.browser.send("/admin/topics", form).status == 200)
    }

    /// Sends a page's post form as a browser without the script does.
    private func send(_ page: String, _ typed: [String: String], to path: String = "/posts", by member: Club.Member)
        async throws -> RawClient.Reply
    {
        let form = try #require(
            page.split(separator: "class=\"compose post-form").last?.split(separator: "</form>").first)
        var fields = ["visibility": "public"]
        for field in form.matches(of: #/name="(key|token|readers|answers|quote|topic|to|visibility)" value="([^"]*)"/#)
        {
            fields[String(field.1)] = String(field.2)
        }
        try #require(fields["readers"] != nil)
        return try await member.browser.client.form(
            path, fields.merging(typed) { $1 }.map { ($0, $1) }, headers: ["Cookie": member.browser.cookie])
    }

    @Test("forms and posts name a private topic, but not to outsiders")
    func privateTopic() async throws {
        try await Club.use { club in
            try await setCommittee(club)
            let id = try await club.bob.post("#committee fees")
            for path in [
                "/tags/committee", "/posts/\(id)", "/compose?answers=\(id)", "/compose?quote=\(id)",
                "/posts/\(id)/edit",
            ] {
                let page = try await club.bob.page(path)
                #expect(
                    page.contains(Self.committee) && !page.contains("Anyone on the Internet can read this"), "\(path)")
            }
            let page = try await club.bob.page("/tags/committee")
            #expect(page.contains("selected>Group: committee<"))
            #expect(try await club.bob.page("/home").contains("Group: committee</a>"))
            #expect(try await !club.carol.page("/compose?topic=committee").contains(Self.committee))

            let later = ["message": "later", "time": "2099-01-01T08:00", "zone": "UTC+00:00"]
            #expect(try await send(page, later, by: club.bob).status == 303)
            #expect(try await club.bob.page("/scheduled").contains("Group: committee"))
        }
    }

    @Test("a form with other readers comes back whole, and is posted when it is sent again")
    func otherReaders() async throws {
        try await Club.use { club in
            try await setCommittee(club)
            let cases = [
                ("/tags/committee", ["topic": "regatta"], "Anyone on the Internet can read this."),
                ("/home", ["topic": "committee"], Self.committee),
                ("/home", ["part2": "for the #committee"], "Post 2: " + Self.committee),
                ("/messages/new", ["to": "alice"], "Only you and @alice, @carol can read this."),
            ]
            for (number, (path, fields, readers)) in cases.enumerated() {
                let typed = fields.merging(["message": "@carol secret\(number)", "warning": "Money"]) { $1 }
                let refused = try await send(try await club.bob.page(path), typed, by: club.bob)
                #expect(refused.status == 409 && refused.body.contains("<li>\(readers)</li>"), "\(fields)")
                #expect(typed.values.allSatisfy { refused.body.contains($0) })
                #expect(try await !club.bob.page("/@bob").contains("secret\(number)"))
                #expect(try await send(refused.body, typed, by: club.bob).status == 303)
                #expect(try await club.bob.page("/@bob").contains("secret\(number)"))
            }
        }
    }

    @Test("readers whom the form describes need no second press")
    func described() async throws {
        try await Club.use { club in
            for option in ["public", "unlisted", "members-public", "private", "direct"] {
                if option == "private" {
                    #expect(try await !club.bob.page("/home").contains(#"<option value="private""#))
                    _ = try await club.bob.app.ask("PATCH", "/api/v1/accounts/update_credentials", #"{"locked":true}"#)
                }
                let typed = ["message": "@alice tea?", "part2": "At five", "visibility": option]
                #expect(
                    try await send(try await club.bob.page("/home"), typed, by: club.bob).status == 303, "\(option)")
            }
            let page = try await club.bob.page("/messages/new")
            #expect(try await send(page, ["message": "Tea?", "to": "Alice, @carol"], by: club.bob).status == 303)
        }
    }

    @Test("a post is not published because its parent is deleted, or its topic is opened")
    func changedMeanwhile() async throws {
        try await Club.use { club in
            try await setCommittee(club)
            let first = try await club.bob.page("/tags/committee")
            try await setCommittee(isPrivate: false, club)
            let opened = try await send(first, ["message": "unpaid"], by: club.bob)
            #expect(opened.status == 409 && opened.body.contains("<li>Anyone on the Internet can read this.</li>"))
            try await setCommittee(club)
            let id = try await club.alice.post("#committee fees")
            let page = try await club.bob.page("/compose?answers=\(id)")
            #expect(try await club.alice.app.ask("DELETE", "/api/v1/statuses/\(id)").status == 200)
            let lost = try await send(page, ["message": "unpaid"], by: club.bob)
            #expect(lost.status == 404 && lost.body.contains(Self.committee))
        }
    }

    @Test("an edit adds a reader only after the form has named them")
    func edit() async throws {
        try await Club.use { club in
            _ = try await send(try await club.bob.page("/messages/new?to=alice"), ["message": "Tea?"], by: club.bob)
            let id = try #require(Club.posts(on: try await club.bob.page("/@bob")).first)
            let (path, typed) = ("/posts/\(id)/edit", ["message": "@alice Tea, without @carol?"])
            let page = try await club.bob.page(path)
            let line = try await send(page, typed, to: path + "/readers", by: club.bob)
            #expect(line.body.contains("Only you and @alice, @carol can read this."))
            let refused = try await send(page, typed, to: path, by: club.bob)
            #expect(refused.status == 409 && refused.body.contains("without @carol?</textarea>"))
            #expect(try await club.carol.browser.get("/posts/\(id)").status == 404)
            #expect(try await send(refused.body, typed, to: path, by: club.bob).status == 303)
            #expect(try await club.carol.page("/posts/\(id)").contains("Mentioned people only: @alice, @carol"))
        }
    }
}
