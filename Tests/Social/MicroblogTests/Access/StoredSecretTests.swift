import BlogIndexing
@testable import BlogSignIn
@testable import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import StarlingCrypto
import Testing
import TupleSpace

@Suite("Stored data and secrets")
struct StoredSecretTests {
    private func storedText(_ test: TestMicroblog) async throws -> String {
        var text = ""
        for space in BlogSpaces.emptyAtFirst {
            for arity in 1...8 {
                let any = Template(Array(repeating: .any, count: arity))
                text += "\(try await test.microblog.database.readAll(any, from: space))"
            }
        }
        return text
    }

    private func addApp(for user: SignedInUser, _ blog: Microblog) async throws -> AuthenticatorKey {
        let ticket = try await blog.sessions.enrolment.begin(for: user, blog.proof(of: user))
        let key = try await blog.sessions.enrolment.appKey(for: user, ticket: ticket)
        _ = try await blog.sessions.enrolment.addApp(
            for: user, ticket: ticket, code: key.code(at: AuthenticatorKey.step(at: blog.clock.now)) ?? "")
        return key
    }

    @Test("No code that admits a person is stored, and a sign-in's ticket belongs to one password")
    func codes() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            _ = try await addApp(for: try await test.signIn("bob"), blog)
            let progress = try await blog.sessions.beginSignIn(
                name: "bob", password: TestMicroblog.password, application: "a")
            guard case .pending(let pending) = progress else { throw BlogError.codeNeeded }
            let codes = [
                pending.ticket, try await blog.accounts.invite(as: .admin, by: alice),
                try await blog.sessions.makePasswordLink(for: "carol", by: alice),
            ]
            let stored = try await storedText(test)
            for code in codes { #expect(!stored.contains(code) && stored.contains(Secret.digest(code).text)) }
            try await blog.sessions.resetPassword(of: "bob", to: "dry paper kites 88", byOperator: "a test")
            await #expect(throws: BlogError.expiredTicket) {
                try await blog.sessions.pendingSignIn(of: "bob", ticket: pending.ticket)
            }
        }
    }

    @Test("New secrets end links and tickets, and keep sessions, authenticator apps and the ids of apps")
    func replacement() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice, bob) = (test.microblog, try await test.signIn("alice"), try await test.signIn("bob"))
            let key = try await addApp(for: bob, blog)
            let invitation = try await blog.accounts.invite(as: .user, by: alice)
            let challenge = try await blog.sessions.secondFactors.challenge()
            let first = try await blog.database.clusterSecret()

            let result = try await blog.secrets.replace(byOperator: "a test")
            try await blog.database.catchUp(.linearizable)
            #expect(result == SecretReplacement(version: 2, endedLinks: 1))
            #expect(blog.database.knownCurrentSecret != first && blog.index.read(\.settings.secret) == first)
            await #expect(throws: BlogError.self) { try await blog.accounts.check(invitation: invitation) }
            await #expect(throws: BlogError.expiredTicket) {
                try await blog.sessions.secondFactors.ticket(challenge, for: .challenge)
            }
            #expect(await blog.sessions.isSignedIn(bob))
            let code = key.code(at: AuthenticatorKey.step(at: blog.clock.now) + 1) ?? ""
            _ = try await blog.sessions.makeKey(
                name: "bob", password: TestMicroblog.password, code: code, application: "a")
        }
    }

    @Test("A passkey's key comes from the authenticator data", arguments: [false, true])
    func passkey(isRSA: Bool) async throws {
        try await TestMicroblog.use { test in
            let bob = try await test.signIn("bob")
            var device = TestAuthenticator(account: bob.account.id)
            device.hidesPublicKey = true
            if isRSA { device.rsaKey = try RSAPrivateKey() }
            try await device.register(for: bob, at: test.microblog)
            #expect(try await device.signIn(at: test.microblog) == "bob")
        }
    }

    @Test("A promotion signs apps out, and a demotion does not")
    func promotion() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            for (role, stays) in [(Account.Role.admin, false), (.moderator, true)] {
                let app = try await blog.sessions.signIn(
                    name: "bob", password: TestMicroblog.password, application: "a", as: .application)
                _ = try await blog.accounts.setRole(role, of: "bob", by: alice)
                #expect(await blog.sessions.isSignedIn(app.user) == stays)
            }
        }
    }

    @Test("Staff who lack a required second factor are not shown reports")
    func reports() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            _ = try await blog.moderation.report(
                "carol", [], category: "spam", comment: "", as: try await test.signIn("bob"))
            #expect(try await blog.notifications.notifications(of: alice, StatusPage(limit: 5)).count == 1)
            try await blog.sessions.secondFactors.requireOfStaff(true, by: .operator("a test"))
            let now = try #require(blog.index.user(by: alice.session.digest))
            #expect(try await blog.notifications.notifications(of: now, StatusPage(limit: 5)).isEmpty)
        }
    }

    @Test("An admin's token neither opens the servers' spaces nor makes tokens, and administers all others")
    func serversSpaces() async throws {
        try await TestMicroblog.use(level: FeatureLevels.serversSpaces) { test in
            let key = try await test.microblog.sessions.makeKey(
                name: "alice", password: TestMicroblog.password, application: "a")
            let store = test.store.acting(as: .token(Secret.digest(key.secret)))
            for space in BlogSpaces.emptyAtFirst + [BlogSpaces.posts] {
                for policy in [Policy(), nil] {
                    let failure = await #expect(throws: Failure.self) { try await store.setPolicy(policy, of: space) }
                    #expect(failure?.code == .notAllowed, "\(space)")
                }
            }
            let token = TokenRecord(digest: Secret().digest, user: BlogSpaces.server)
            await #expect(throws: Failure.self) { try await store.setToken(token) }
            _ = try await store.setPolicy(Policy(), of: "jobs")
            _ = try await test.microblog.database.admin.setToken(token)
        }
    }

    @Test("A suspended member gets their data with password and second factor")
    func suspended() async throws {
        try await TestMicroblog.use { test in
            let blog = test.microblog
            let key = try await addApp(for: try await test.signIn("bob"), blog)
            _ = try await blog.accounts.change("bob", byOperator: "a test", standing: .suspended)
            await #expect(throws: BlogError.codeNeeded) {
                try await blog.sessions.suspendedAccount(named: "bob", password: TestMicroblog.password, code: nil)
            }
            let code = key.code(at: AuthenticatorKey.step(at: blog.clock.now) + 1) ?? ""
            let account = try await blog.sessions.suspendedAccount(
                named: "bob", password: TestMicroblog.password, code: code)
            #expect(account.name == "bob" && blog.federation.isLocalUser("bob"))
        }
    }
}
