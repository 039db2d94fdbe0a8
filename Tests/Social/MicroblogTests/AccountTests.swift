import Base64Coding
import BlogIndexing
@testable import BlogSignIn
import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import Sodium
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("Accounts")
struct AccountTests {
    @Test("are found by their ids, also as browsers round them")
    func roundedIDs() async throws {
        try await TestMicroblog.use { test in
            let accounts = test.microblog.accounts
            // Ids of the same millisecond cannot be told apart after that.
            try await Task.sleep(for: .milliseconds(5))
            _ = try await accounts.create(name: "dan", password: TestMicroblog.password, role: .user, by: "a test")
            let id = try #require(accounts.account(named: "dan")).id
            for known in [id, TupleID(UInt64(Double(id.rawValue)))] { #expect(accounts.account(known)?.name == "dan") }
            #expect(accounts.account(7) == nil)
        }
    }

    @Test("the first is an admin's, and there is only one first")
    func setUp() async throws {
        try await TestMicroblog.use { test in
            #expect(test.microblog.accounts.account(named: "ALICE")?.role == .admin)
            await expectProblem(.conflict) {
                _ = try await test.microblog.accounts.setUp(
                    name: "eve", password: TestMicroblog.password, access: .open)
            }
            #expect(test.microblog.accounts.account(named: "eve") == nil)
        }
    }

    @Test("the first can still be created if an earlier setup stopped after installing the policies")
    func halfSetUp() async throws {
        let test = TestMicroblog()
        for (space, policy) in BlogPolicies.all {
            _ = try await test.store.acting(as: .operator).setPolicy(policy, of: space)
        }
        #expect(try await !test.microblog.accounts.hasAccounts())
        #expect(
            try await test.microblog.accounts.setUp(name: "alice", password: TestMicroblog.password, access: .open).role
                == .admin)
    }

    @Test("names that differ only in capitals are one name")
    func names() async throws {
        try await TestMicroblog.use { test in
            await expectProblem(.conflict) {
                _ = try await test.microblog.accounts.create(
                    name: "Bob", password: TestMicroblog.password, role: .user, by: "")
            }
            await #expect(throws: PostError.self) {
                _ = try await test.microblog.accounts.create(
                    name: "b\u{43e}b", password: TestMicroblog.password, role: .user, by: "")
            }
            await #expect(throws: PostError.self) {
                _ = try await test.microblog.accounts.create(
                    name: "starling-server", password: TestMicroblog.password, role: .user, by: "")
            }
        }
    }

    @Test("an unknown name and a wrong password are refused with the same error")
    func wrongPassword() async throws {
        try await TestMicroblog.use { test in
            var refusals: [BlogError] = []
            for name in ["bob", "nobody"] as [AccountName] {
                do {
                    _ = try await test.microblog.sessions.signIn(
                        name: name, password: "not the password", application: "")
                } catch let problem as BlogError { refusals.append(problem) }
            }
            #expect(refusals.count == 2 && refusals[0] == refusals[1])
        }
    }

    @Test(
        "passwords that others would try first are refused",
        arguments: [
            "short", "password1", "P4ssw0rd!99", "qwertyuiop", "12345678", "87654321", "abcdefgh", "aaaaaaaaab",
            "letmein2024", "bobbob12",
            "00000000", "iloveyou!!", "maverick", "michelle", "garfield", "Marlboro1", "bigdaddy", "redskins",
            "danielle99",
            "1qaz2wsx", "123456789t",
        ])
    func passwords(_ password: String) {
        #expect(PasswordRules.problem(password, of: "bobbob") != nil, "\(password)")
        #expect(PasswordRules.problem("correct horse battery staple", of: "bobbob") == nil)
        #expect(PasswordRules.problem(String(repeating: "ab c", count: 33), of: "bobbob") != nil)
    }

    @Test("the list of common passwords is lowercase ASCII, and has thousands with at least 8 characters")
    func commonPasswords() {
        #expect(PasswordRules.common.count { $0.count >= 8 } >= 3_000)
        #expect(PasswordRules.common.allSatisfy { $0 == $0.lowercased() && $0.allSatisfy(\.isASCII) })
    }

    @Test("an invitation admits one person, with the role that it names")
    func invitation() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice, bob) = (test.microblog, try await test.signIn("alice"), try await test.signIn("bob"))
            await expectProblem(.notAllowed) {
                _ = try await blog.accounts.signUp(name: "dan", password: TestMicroblog.password, invitation: nil)
            }
            await expectProblem(.notAllowed) { _ = try await blog.accounts.invite(as: .user, by: bob) }
            let code = try await blog.accounts.invite(as: .moderator, by: alice)
            #expect(
                try await blog.accounts.signUp(name: "dan", password: TestMicroblog.password, invitation: code).role
                    == .moderator)
            await expectProblem(.notAllowed) {
                _ = try await blog.accounts.signUp(name: "eve", password: TestMicroblog.password, invitation: code)
            }
            // A taken name uses up nothing.
            let second = try await blog.accounts.invite(as: .user, by: alice)
            await expectProblem(.conflict) {
                _ = try await blog.accounts.signUp(name: "dan", password: TestMicroblog.password, invitation: second)
            }
            _ = try await blog.accounts.signUp(name: "eve", password: TestMicroblog.password, invitation: second)
        }
    }

    // MARK: - Sessions

    @Test("a user who signs out, is suspended or changes the password loses the right sessions at once")
    func sessions() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            let first = try await blog.sessions.signIn(
                name: "bob", password: TestMicroblog.password, application: "one")
            let (bob, secret) = (first.user, first.secret)
            let other = try await test.signIn("bob")
            #expect(try await blog.sessions.user(showing: secret) == bob)
            #expect(try await blog.sessions.sessions(of: bob).count == 2)
            try await blog.sessions.signOut(other)
            await expectProblem(.signedOut) { _ = try await blog.posts.post(.init(message: "hi"), as: other) }
            _ = try await blog.posts.post(.init(message: "hi"), as: bob)

            let third = try await test.signIn("bob")
            try await blog.sessions.changePassword(
                of: bob, from: TestMicroblog.password, to: "another horse altogether")
            await expectProblem(.signedOut) { _ = try await blog.posts.post(.init(message: "hi"), as: third) }
            await expectProblem(.notAllowed) { _ = try await test.signIn("bob") }
            _ = try await blog.posts.post(.init(message: "hi"), as: bob)

            _ = try await blog.accounts.setStanding(.suspended, of: "bob", by: alice)
            #expect(try await blog.sessions.user(showing: secret) == nil)
            await expectProblem(.signedOut) { _ = try await blog.posts.post(.init(message: "hi"), as: bob) }
            await expectProblem(.notAllowed) {
                _ = try await blog.sessions.signIn(name: "bob", password: "another horse altogether", application: "")
            }
        }
    }

    @Test("an API key gives access to the tuplespace until it is revoked")
    func keys() async throws {
        try await TestMicroblog.use { test in
            let bob = try await test.microblog.sessions.makeKey(
                name: "bob", password: TestMicroblog.password, application: "a program"
            ).user
            let store = test.store.acting(as: .token(bob.session.digest))
            _ = try await store.write(
                PostTuple.plain(user: "bob", topic: "t", message: "by token"), to: "blog", key: nil)
            try await test.microblog.sessions.signOut(bob)
            await #expect {
                _ = try await store.write(PostTuple.plain(user: "bob", topic: "t", message: "x"), to: "blog", key: nil)
            } throws: {
                ($0 as? Failure)?.code == .unknownToken
            }
        }
    }

    @Test("tokens that operators made for a user end with the user's role or password, and are counted")
    func operatorsTokens() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            let `operator` = test.store.acting(as: .operator)
            /// A token of bob's, however the operator wrote his name; one of carol's, which must stay; and a browser.
            func prepare() async throws -> SignedInUser {
                for user in ["bob", "Bob", "carol"] {
                    _ = try await `operator`.setToken(
                        TokenRecord(digest: Secret().digest, user: user, roles: ["admin"]))
                }
                return try await test.signIn("bob")
            }
            func left() async throws -> Set<String> { Set(try await `operator`.tokens().tokens.map(\.user)) }

            _ = try await prepare()
            let role = try await blog.accounts.setRole(.moderator, of: "bob", by: alice).ended
            #expect(role == .init(sessions: 0, tokens: 2) && role.description == "2 tokens")
            #expect(try await left() == ["carol"])
            _ = try await prepare()
            let suspended = try await blog.accounts.setStanding(.suspended, of: "BOB", by: alice).ended
            #expect(suspended == .init(sessions: 2, tokens: 2) && suspended.description == "2 sign-ins and 2 tokens")
            #expect(try await left() == ["carol"])
            #expect(try await blog.accounts.setStanding(.active, of: "bob", by: alice).ended.isNothing)

            let bob = try await prepare()
            let changed = try await blog.sessions.changePassword(
                of: bob, from: TestMicroblog.password, to: "another horse altogether")
            #expect(changed == .init(sessions: 0, tokens: 2))
            let reset = try await blog.sessions.resetPassword(
                of: "bob", to: TestMicroblog.password, byOperator: "a test")
            #expect(reset == .init(sessions: 1, tokens: 0))
            try await blog.accounts.deleteAccount(of: try await prepare(), password: TestMicroblog.password)
            #expect(try await left() == ["carol"])
        }
    }

    @Test("a user who loses a role loses their keys, however their name is written")
    func roleByOtherCapitals() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            _ = try await blog.accounts.change("carol", byOperator: "a test", role: .admin)
            let key = try await blog.sessions.makeKey(name: "carol", password: TestMicroblog.password, application: "")
                .user
            #expect(try await blog.accounts.setRole(.user, of: "CAROL", by: alice).ended.sessions == 1)
            await #expect {
                let post = PostTuple.plain(user: "carol", topic: "t", message: "still an admin")
                _ = try await test.store.acting(as: .token(key.session.digest)).write(post, to: "blog", key: nil)
            } throws: {
                ($0 as? Failure)?.code == .unknownToken
            }
            #expect(try await blog.auditLog.entries(limit: 1).map(\.about) == ["carol"])
        }
    }

    @Test("if the last two admins delete their accounts concurrently, one deletion fails")
    func lastAdmin() async throws {
        try await TestMicroblog.use { test in
            _ = try await test.microblog.accounts.change("bob", byOperator: "a test", role: .admin)
            let (alice, bob) = (try await test.signIn("alice"), try await test.signIn("bob"))
            let (blog, moment) = test.interrupted()
            let following = Task { await blog.run() }
            defer { following.cancel() }
            try await eventually("the index is there") { blog.index.isServing }
            moment.set(afterReading: BlogSpaces.credentials) {
                try await test.microblog.accounts.deleteAccount(of: alice, password: TestMicroblog.password)
            }
            await #expect(throws: BlogError.self) {
                try await blog.accounts.deleteAccount(of: bob, password: TestMicroblog.password)
            }
            _ = try await test.signIn("bob")
        }
    }

    // MARK: - Applications

    private func grant(_ challenge: String = "") -> ApplicationGrant {
        ApplicationGrant(
            client: "c", application: "an app", redirect: "app://x", scopes: Scopes("read write"), challenge: challenge)
    }

    @Test("an authorization code works once and only for its application, and reusing it revokes the token")
    func codes() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            func redeem(
                _ code: String, client: String = "c", redirect: String = "app://x", verifier: String? = nil,
                secret: Bool = true
            ) async throws -> String {
                try await blog.sessions.redeem(
                    code, client: client, redirect: redirect, verifier: verifier, hasShownSecret: secret
                ).secret
            }
            let code = try await blog.sessions.grant(grant(), by: bob)
            let token = try await redeem(code)
            #expect(try await blog.sessions.user(showing: token)?.session.scopes.text == "read write")
            await expectProblem(.notAllowed) { _ = try await redeem(code) }
            #expect(try await blog.sessions.user(showing: token) == nil)

            // Each wrong try uses the code up.
            let wrong: [(String) async throws -> String] = [
                { try await redeem($0, client: "d") }, { try await redeem($0, redirect: "app://y") },
                { try await redeem($0, secret: false) },
            ]
            for attempt in wrong {
                let code = try await blog.sessions.grant(grant(), by: bob)
                await expectProblem(.notAllowed) { _ = try await attempt(code) }
                await expectProblem(.notAllowed) { _ = try await redeem(code) }
            }

            // With PKCE no secret is needed, and none helps.
            let verifier = "a-verifier-of-some-length-that-nobody-guesses"
            let challenge = Base64URL.encode(SHA256.hash(verifier))
            #expect(
                try await !redeem(blog.sessions.grant(grant(challenge), by: bob), verifier: verifier, secret: false)
                    .isEmpty)
            let stolen = try await blog.sessions.grant(grant(challenge), by: bob)
            await expectProblem(.notAllowed) { _ = try await redeem(stolen, verifier: "guess") }
        }
    }

    @Test("scopes allow only the actions that they name")
    func scopes() {
        let scopes = Scopes("read write:statuses nonsense")
        #expect(scopes.allow("read:accounts") && scopes.allow("write:statuses"))
        #expect(!scopes.allow("write:media") && !scopes.allow("follow") && !scopes.allow("write"))
        #expect(Scopes("follow").allow("write:follows") && !Scopes("follow").allow("write:statuses"))
        #expect(!Scopes("write").isWithin(scopes) && Scopes("read:statuses").isWithin(scopes))
        #expect(Scopes("admin:read").allow("admin:read:accounts") && Scopes("admin").allow("admin:write:reports"))
        #expect(!Scopes("admin:read").allow("admin") && !Scopes("admin:read").allow("admin:write:reports"))
        #expect(!Scopes("read write").allow("admin:read") && !Scopes("admin:read").allow("read"))
    }

    @Test("deleting an account removes everything but its name")
    func leaving() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let post = try await blog.posts.post(.init(message: "hello"), as: bob)
            try await blog.relationships.relate("bob", .follow, true, as: carol)
            try await blog.relationships.relate("carol", .follow, true, as: bob)
            await expectProblem(.notAllowed) { try await blog.accounts.deleteAccount(of: bob, password: "wrong") }
            try await blog.accounts.deleteAccount(of: bob, password: TestMicroblog.password)
            try await eventually("the index has heard") {
                blog.accounts.counts(of: "bob", isForOutsider: false).posts == 0
                    && blog.accounts.counts(of: "carol", isForOutsider: false).followers == 0
            }
            await expectProblem(.notFound) { _ = try await blog.timelines.status(post, for: "carol") }
            await expectProblem(.conflict) {
                _ = try await blog.accounts.create(name: "bob", password: TestMicroblog.password, role: .user, by: "")
            }
            await expectProblem(.notAllowed) { _ = try await test.signIn("bob") }
        }
    }

    @Test("a browser stays signed in while it is used, and for thirty days after that")
    func renewal() async throws {
        let day: UInt64 = 86_400_000
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            for _ in 1...3 {
                await test.store.pass(milliseconds: 20 * day)
                try await blog.sessions.renew(bob.session)
            }
            #expect(await blog.sessions.isSignedIn(bob))
            await test.store.pass(milliseconds: 31 * day)
            try await eventually("bob is signed out") { await !blog.sessions.isSignedIn(bob) }
        }
    }
}
