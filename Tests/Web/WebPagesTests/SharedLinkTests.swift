import Testing

@testable import TestGateway

extension TestBrowser {
    @discardableResult
    fileprivate func act(_ path: String, _ fields: [String: String] = [:]) async throws -> RawClient.Reply {
        try await send(path, fields.map { ($0, $1) } + [("token", try await token())])
    }

    /// - Returns: the path of the group's page.
    fileprivate func foundChoir() async throws -> String {
        try await act("/groups/new", ["title": "Choir", "access": "private"])
        return String(try #require(ledTo.firstMatch(of: #/^\/groups\/\w+/#)?.0))
    }

    fileprivate func code(from path: String, _ fields: [String: String] = [:]) async throws -> String {
        let page = try await act(path, fields).body
        return String(try #require(page.firstMatch(of: #/invitation=([\w-]+)/#)?.1, "\(page)"))
    }

    fileprivate func join(by code: String) async throws -> Int {
        try await act("/invitation", ["invitation": code]).status
    }

    fileprivate func register(by code: String) async throws -> Int {
        try await send("/signup", [("name", name), ("password", Self.password), ("invitation", code)]).status
    }
}

@Suite("Links that a club sends round")
struct SharedLinkTests {
    @Test("a visitor gets the same offer to sign in for a hidden post and for a missing one")
    func hiddenPosts() async throws {
        try await Club.use { club in
            let posted = try await club.alice.browser.act("/posts", ["message": "Psst", "visibility": "private"])
            let id = String(try #require(posted.headers["location"]?.firstMatch(of: #/\d+/#)?.0))
            for pattern in ["/@alice/ID", "/posts/ID", "/events/ID/calendar.ics"] {
                let hidden = try await club.visitor.get(pattern.replacing("ID", with: id))
                let missing = try await club.visitor.get(pattern.replacing("ID", with: "1234567"))
                #expect(hidden.status == 404 && missing.status == 404)
                #expect(hidden.body.replacing(id, with: "1234567") == missing.body)
                #expect(missing.body.contains(#/class="button" href="\/login\?back=[^"]*1234567/#))
            }
        }
    }

    @Test("a group's link admits members and newcomers until it is revoked, but nobody who was removed")
    func groupLink() async throws {
        try await Club.use { club in
            let (alice, bob, dora) = (club.alice.browser, club.bob.browser, TestBrowser(club.visitor, "dora"))
            let group = try await alice.foundChoir()
            let code = try await alice.code(from: group + "/link")
            #expect(try await alice.code(from: group + "/link") == code)
            let link = "/signup?invitation=\(code)"
            #expect(try await dora.get(link).body.contains("\(code)\">Already have an account?"))
            #expect(try await bob.get(link).body.contains("<li>Choir</li>"))
            #expect(try await bob.get(group).status == 404)
            #expect(try await bob.join(by: code) == 303)
            #expect(try await dora.register(by: code) == 303)
            for member in [bob, dora] { #expect(try await member.get(group).status == 200) }
            #expect(try await bob.get(group + "/link").status == 403)
            #expect(try await bob.act(group + "/link/revoke").status == 403)

            try await alice.act(group + "/members/bob", ["role": "none"])
            #expect(try await bob.join(by: code) == 403)
            try await alice.act(group + "/link/revoke")
            #expect(try await club.carol.browser.join(by: code) == 403)
        }
    }

    @Test("a member uses one place of an invitation, and does not get its role")
    func places() async throws {
        try await Club.use { club in
            let (alice, bob) = (club.alice.browser, club.bob.browser)
            let id = try await alice.foundChoir().replacing("/groups/", with: "")
            let code = try await alice.code(from: "/admin/invitations", ["role": "moderator", "groups[]": id])
            for member in [alice, bob, bob] { #expect(try await member.join(by: code) == 303) }
            #expect(try await bob.get("/admin/invitations").status == 403)
            #expect(try await club.carol.browser.join(by: code) == 403)
        }
    }

    @Test("an ordinary owner's link creates no accounts, and ends when the owner is removed")
    func ordinaryOwner() async throws {
        try await Club.use { club in
            let (alice, bob, dora) = (club.alice.browser, club.bob.browser, TestBrowser(club.visitor, "dora"))
            let group = try await alice.foundChoir()
            try await alice.act(group + "/add", ["names": "bob"])
            try await alice.act(group + "/members/bob", ["role": "owner"])
            let code = try await bob.code(from: group + "/link")
            let link = "/signup?invitation=\(code)"
            #expect(try await bob.get(group + "/link").body.contains("only for people who have an account"))
            #expect(try await !alice.get("/admin/invitations").body.contains("made by bob"))
            #expect(try await dora.register(by: code) == 403)
            #expect(try await dora.get(link).body.contains("action=\"/login\""))
            try await alice.act("/admin/sign-up", ["rule": "open"])
            #expect(try await dora.get(link).body.contains("action=\"/signup\""))
            #expect(try await dora.register(by: "") == 303)
            #expect(try await dora.join(by: code) == 303)

            try await alice.act(group + "/members/bob", ["role": "none"])
            #expect(try await club.carol.browser.join(by: code) == 403)
        }
    }
}
