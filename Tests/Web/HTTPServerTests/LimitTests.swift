import Microblog
import Testing
import TupleSpace

@testable import Gateways
@testable import HTTPServer
@testable import MicroblogHTTP
@testable import TestGateway

@Suite("Limits count persons")
struct LimitTests {
    /// Somebody at an address of their own, as a proxy tells it.
    private func somebody(_ client: RawClient, _ name: String, at address: String) -> TestBrowser {
        TestBrowser(client, name, headers: ["X-Forwarded-For": address])
    }

    private func withProxy(_ body: (RawClient, _ alice: TestBrowser) async throws -> Void) async throws {
        let proxies = try TrustedProxies("127.0.0.1")
        try await withServer(configured: { $0.trustedProxies = proxies }) { client in
            let alice = somebody(client, "alice", at: "192.0.2.1")
            try await alice.setUp()
            try await body(client, alice)
        }
    }

    private func signIn(
        _ visitor: TestBrowser, as name: String = "alice", _ password: String = TestBrowser.password
    ) async throws -> Int {
        try await visitor.send("/login", [("name", name), ("password", password)]).status
    }

    @Test("a class signs in behind one address, and a family signs up there")
    func classroom() async throws {
        try await withProxy { client, alice in
            for number in 0..<30 {
                let pupil = somebody(client, "pupil\(number)", at: "192.0.2.7")
                if number < 7 { try await pupil.signUp(invitedBy: alice) }
                let status = try await signIn(somebody(client, "x", at: "192.0.2.7"))
                #expect(status == 303, "sign-in \(number)")
            }
            let token = ("token", try await alice.token())
            _ = try await alice.send("/admin/sign-up", [("rule", "open"), token])
            // An invalid name or password makes no account, so it does not count against the limit.
            let bob = somebody(client, "bob", at: "192.0.2.8")
            for _ in 0..<GatewayLimits.signUps {
                let reply = try await bob.send("/signup", [("name", "bob"), ("password", "short")])
                #expect(reply.status == 422)
            }
            let reply = try await bob.send("/signup", [("name", "bob"), ("password", TestBrowser.password)])
            #expect(reply.status == 303, "\(reply)")
        }
    }

    @Test("searches are counted by address, and other pages may be read as often as one likes")
    func searches() async throws {
        try await withProxy { client, _ in
            func status(_ path: String, at address: String) async throws -> Int {
                try await client.get(path, headers: ["X-Forwarded-For": address]).status
            }
            for _ in 0..<GatewayLimits.searches {
                let search = try await status("/search?q=tea", at: "192.0.2.7")
                #expect(search != 429)
            }
            let (oneMore, another) = (
                try await status("/search?q=tea", at: "192.0.2.7"), try await status("/search?q=tea", at: "192.0.2.8")
            )
            let page = try await status("/", at: "192.0.2.7")
            #expect(oneMore == 429 && another != 429 && page == 200)
        }
    }

    @Test("a sign-up that is sent again after a server died lets the user in, and guesses there count, too")
    func signingUpAgain() async throws {
        try await withProxy { client, alice in
            _ = try await alice.send("/admin/sign-up", [("rule", "open"), ("token", try await alice.token())])
            func signUp(at address: String, _ password: String) async throws -> Int {
                try await somebody(client, "x", at: address).send("/signup", [("name", "bob"), ("password", password)])
                    .status
            }
            for _ in 0..<2 { #expect(try await signUp(at: "192.0.2.8", TestBrowser.password) == 303) }
            for number in 0...GatewayLimits.wrongPasswords {
                let isLast = number == GatewayLimits.wrongPasswords
                let status = try await signUp(at: "192.0.2.66", "a guess of many, \(number)")
                #expect(status == (isLast ? 429 : 409))
            }
        }
    }

    @Test("one person's wrong passwords do not lock out anybody else")
    func guessing() async throws {
        try await withProxy { client, alice in
            let mallory = somebody(client, "mallory", at: "192.0.2.66")
            for number in 0...GatewayLimits.wrongPasswords {
                let isLast = number == GatewayLimits.wrongPasswords
                #expect(try await signIn(mallory, "guess \(number)") == (isLast ? 429 : 403))
            }
            #expect(try await signIn(somebody(client, "alice", at: "192.0.2.2")) == 303)

            // Guesses from many addresses: then only browsers that signed in before get in, wherever they are.
            for place in 0..<(GatewayLimits.wrongPasswordsForName / GatewayLimits.wrongPasswords) {
                let elsewhere = somebody(client, "mallory", at: "198.51.100.\(place)")
                for _ in 0..<GatewayLimits.wrongPasswords { _ = try await signIn(elsewhere, "a guess") }
            }
            let new = somebody(client, "alice", at: "192.0.2.3")
            let reply = try await new.send("/login", [("name", "alice"), ("password", TestBrowser.password)])
            #expect(reply.status == 429 && reply.body.contains(/Try again in (60|5\d) minutes/), "\(reply)")
            _ = try await alice.send("/logout", [("token", try await alice.token())])
            #expect(try await signIn(alice) == 303)
            // Her browser is known as hers alone.
            #expect(try await signIn(alice, as: "bob") == 403)
            #expect(try await signIn(somebody(client, "bob", at: "192.0.2.3"), as: "bob") == 403)
        }
    }

    @Test("wrong passwords are limited per address across all user names, except in a user's known browser")
    func manyNames() async throws {
        try await withProxy { client, alice in
            let mallory = somebody(client, "mallory", at: "192.0.2.1")
            for number in 0...GatewayLimits.wrongPasswordsFromAddress {
                let status = try await signIn(mallory, as: "name\(number)", "a guess")
                #expect(status == (number == GatewayLimits.wrongPasswordsFromAddress ? 429 : 403), "\(number)")
            }
            // Alice has the same address, and a browser that is known as hers.
            #expect(try await signIn(alice) == 303)
        }
    }

    @Test("wrong passwords of a signed-in user are counted apart from those at sign-in")
    func confirming() async throws {
        try await withProxy { client, alice in
            func change(_ old: String) async throws -> String {
                let token = ("token", try await alice.token())
                return try await alice.send(
                    "/account/password", [("old", old), ("password", "another horse, another day"), token]
                ).body
            }
            for _ in 0..<GatewayLimits.wrongPasswords {
                let page = try await change("a guess")
                #expect(page.contains("is wrong"), "\(page)")
            }
            #expect(try await change(TestBrowser.password).contains("You have done this too often. Try again in "))
            #expect(try await signIn(somebody(client, "alice", at: "192.0.2.1")) == 303)
        }
    }

    @Test("forms, apps and programs have separate rate limits, as do different users")
    func doors() async throws {
        try await withProxy { client, alice in
            let bob = somebody(client, "bob", at: "192.0.2.5")
            try await bob.signUp(invitedBy: alice)
            let token = ("token", try await bob.token())
            var forms = 0
            while try await bob.send("/notifications/clear", [token]).status != 429, forms < 400 { forms += 1 }
            #expect(forms == GatewayLimits.requests)
            // Bob's applications and programs are others, and so is alice.
            let reply = try await client.get("/api/v1/instance", headers: ["X-Forwarded-For": "192.0.2.5"])
            #expect(reply.status == 200 && reply.headers["x-ratelimit-remaining"] == "299", "\(reply)")
            #expect(try await client.get("/v1/cluster", headers: ["X-Forwarded-For": "192.0.2.5"]).status == 200)
            let own = ("token", try await alice.token())
            #expect(try await alice.send("/notifications/clear", [own]).status == 200)
        }
    }

    @Test("each application of an account has its own count")
    func applications() async throws {
        try await withProxy { client, alice in
            let bob = somebody(client, "bob", at: "192.0.2.5")
            try await bob.signUp(invitedBy: alice)
            let (phone, desktop) = (try await bob.application(), try await bob.application())
            func left(_ app: Application) async throws -> String? {
                try await app.ask("GET", "/api/v1/accounts/verify_credentials").headers["x-ratelimit-remaining"]
            }
            #expect(try await [left(phone), left(phone), left(desktop)] == ["299", "298", "299"])
        }
    }

    @Test("pictures are counted together, whichever way they come")
    func pictures() async throws {
        try await withProxy { client, alice in
            let bob = somebody(client, "bob", at: "192.0.2.5")
            try await bob.signUp(invitedBy: alice)
            let app = try await bob.application()
            func upload(_ method: String, _ path: String, _ field: String) async throws -> Int {
                let head = "--b\r\nContent-Disposition: form-data; name=\"\(field)\"; filename=\"a.gif\"\r\n\r\n"
                return try await app.ask(
                    method, path, "\(head)\(smallGIF())\r\n--b--\r\n",
                    type: "multipart/form-data; boundary=b"
                ).status
            }
            for number in 0..<GatewayLimits.images {
                let isAvatar = number % 2 == 0
                let status =
                    isAvatar
                    ? try await upload("PATCH", "/api/v1/accounts/update_credentials", "avatar")
                    : try await upload("POST", "/api/v2/media", "file")
                #expect(status == 200, "\(number)")
            }
            #expect(try await upload("PATCH", "/api/v1/accounts/update_credentials", "avatar") == 429)
            #expect(try await upload("POST", "/api/v2/media", "file") == 429)
        }
    }

    @Test("when there are too many callers to remember, the oldest are forgotten")
    func remembered() throws {
        let limits = RequestLimits(remembered: 10)
        for number in 0..<12 { try limits.count(.any, of: "\(number)", now: 1_000) }
        #expect((0..<12).map { limits.knows(.any, of: "\($0)", now: 2_000) } == (0..<12).map { $0 > 5 })
        // Others' kinds have a place of their own.
        try limits.count(.wrong, of: "a", now: 1)
        for number in 0..<100 { try limits.count(.any, of: "\(number)", now: 2_000) }
        #expect(limits.knows(.wrong, of: "a", now: 2_000))
    }

    @Test("a caller gets no more open requests than remain free for others")
    func shares() throws {
        let requests = OpenRequests(streams: 8, waits: 8)
        var held: [OpenRequests.Ticket] = []
        func enter(_ kind: OpenRequests.Kind, _ caller: String?) -> Bool {
            guard let ticket = try? requests.enter(kind, for: caller) else { return false }
            held.append(ticket)
            return true
        }
        #expect((0..<8).map { _ in enter(.wait, "a") }.count { $0 } == 4)
        #expect(enter(.wait, "b") && enter(.stream, "a"))
        held = []
        // Without counting, all callers share one limit.
        #expect((0..<9).map { _ in enter(.wait, nil) }.count { $0 } == 8)
        held = []
        #expect(enter(.wait, "a"))
    }

}
