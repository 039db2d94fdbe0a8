@testable import BlogActions
import BlogIndexing
@testable import BlogSignIn
import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import Synchronization
import Testing
import TupleSpace
import Waiting

/// Lease time stands still in these tests, as it does while a site is off.
@Suite("Ends that people were shown hold by the clock")
struct ShownEndTests {
    private final class Wall: Sendable {
        private let milliseconds = Mutex(ClusterClock().now)
        var clock: ClusterClock { ClusterClock { self.milliseconds.withLock { $0 } } }

        func advance(by span: TimeSpan) { milliseconds.withLock { $0 += span.milliseconds } }
        func setBack(by span: TimeSpan) { milliseconds.withLock { $0 -= span.milliseconds } }
    }

    private let wall = Wall()

    /// Expects that something works until its end, is refused afterwards, and works again if the clock was wrong.
    private func expectEnd(
        after lifetime: TimeSpan, _ refusal: BlogError.Kind, sourceLocation: SourceLocation = #_sourceLocation,
        _ use: () async throws -> Void
    ) async throws {
        wall.advance(by: lifetime - .seconds(10))
        try await use()
        wall.advance(by: .seconds(20))
        await expectProblem(refusal, sourceLocation: sourceLocation, use)
        wall.setBack(by: lifetime + .seconds(10))
        try await use()
    }

    @Test("A password link, an address's link, a recent sign-in and a data ticket end")
    func links() async throws {
        try await TestMicroblog.use(clock: wall.clock) { test in
            let (blog, alice, bob) = (test.microblog, try await test.signIn("alice"), try await test.signIn("bob"))
            let link = try await blog.sessions.makePasswordLink(for: "carol", by: alice)
            try await expectEnd(after: .days(1), .notAllowed) {
                _ = try await blog.sessions.account(choosingPasswordBy: link)
            }
            let (mailbox, code) = (Mailbox(of: "bob", address: "bob@b.example", language: "en"), Secret(prefix: ""))
            try await blog.database.submit(
                BlogTransaction([.write(mailbox.fields(confirmedBy: code), to: BlogSpaces.credentials)]))
            try await expectEnd(after: .days(7), .invalid) { _ = try await blog.mail.claims.mailbox(ofLink: code.text) }
            try await expectEnd(after: .minutes(10), .notFound) {
                if try await blog.sessions.identity.recentProof(of: bob) == nil { throw BlogError.noAccount }
            }
            let ticket = try await blog.sessions.makeDataTicket(for: "bob", byOperator: "a test")
            try await expectEnd(after: .hours(1), .notFound) {
                if try await blog.sessions.account(byDataTicket: ticket) == nil { throw BlogError.noAccount }
            }
        }
    }

    @Test("A mailed code ends after half an hour, and a suspended person's pass after an hour")
    func shortLived() async throws {
        try await TestMicroblog.use(clock: wall.clock) { test in
            let (blog, sessions) = (test.microblog, test.microblog.sessions)
            func signIn(after delay: TimeSpan) async throws {
                let link = PasswordLink.fields(digest: .string("unsent"), user: .name("bob"), maker: .name("bob"))
                try await blog.database.submit(BlogTransaction([.write(link, to: BlogSpaces.credentials)]))
                let secrets = try await MailedSignIns.renewSecrets(
                    ofLinkFor: "bob", at: "bob@b.example", in: blog.database)
                wall.advance(by: delay)
                _ = try await sessions.mailed.signIn(byCode: secrets.digits, mailedFor: "bob", application: "")
            }
            try await signIn(after: .minutes(29))
            await expectProblem(.notAllowed) { try await signIn(after: .minutes(31)) }

            _ = try await blog.accounts.change("carol", byOperator: "a test", standing: .suspended)
            let refusal = await #expect(throws: BlogError.self) {
                try await sessions.beginSignIn(name: "carol", password: TestMicroblog.password, application: "")
            }
            let pass = try #require(refusal?.lockoutPass)
            try await expectEnd(after: .hours(1), .notAllowed) { _ = try await sessions.identity.proof(byPass: pass) }
        }
    }

    @Test("An invitation ends and leaves its list, also one of an earlier release", arguments: [false, true])
    func invitation(isFormer: Bool) async throws {
        try await TestMicroblog.use(clock: wall.clock) { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            let code = isFormer ? "a former code" : try await blog.accounts.invite(as: .user, by: alice)
            if isFormer {
                let fields = [Secret.digest(code).text, "user", "alice"].map { Value.string($0) }
                try await blog.database.submit(BlogTransaction([.write(fields, to: BlogSpaces.invitations)]))
            }
            try await expectEnd(after: .days(7), .notAllowed) { try await blog.accounts.check(invitation: code) }
            #expect(try await blog.accounts.invitations(for: alice).count == 1)
            wall.advance(by: .days(8))
            #expect(try await blog.accounts.invitations(for: alice).isEmpty)
        }
    }

    @Test("A group's link ends, and its owner can make a new one")
    func groupLink() async throws {
        try await TestMicroblog.use(clock: wall.clock) { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            let group = try await blog.groups.create(GroupSettings(title: "Choir"), by: .user(alice))
            func link() async throws -> String {
                try await blog.accounts.groupLinks.create(for: group, by: alice)
                return try #require(try await blog.accounts.groupLinks.links(of: group, for: alice).first?.code)
            }
            let code = try await link()
            try await expectEnd(after: .days(30), .notAllowed) { _ = try await blog.accounts.invitation(code) }
            wall.advance(by: .days(31))
            #expect(try await link() != code)
        }
    }

    @Test("An app's code, and a sign-in that waits for its second factor, end")
    func codes() async throws {
        try await TestMicroblog.use(clock: wall.clock) { test in
            let (sessions, bob) = (test.microblog.sessions, try await test.signIn("bob"))
            let grant = ApplicationGrant(
                client: "c", application: "an app", redirect: "app://x", scopes: .usual, challenge: "")
            func redeem(after delay: TimeSpan) async throws {
                let code = try await sessions.grant(grant, by: bob)
                wall.advance(by: delay)
                _ = try await sessions.redeem(
                    code, client: "c", redirect: "app://x", verifier: nil, hasShownSecret: true)
            }
            try await redeem(after: .minutes(9))
            await expectProblem(.notAllowed) { try await redeem(after: .minutes(11)) }

            let ticket = try await sessions.enrolment.begin(for: bob, test.microblog.proof(of: bob))
            let key = try await sessions.enrolment.appKey(for: bob, ticket: ticket)
            _ = try await sessions.enrolment.addApp(
                for: bob, ticket: ticket, code: key.code(at: AuthenticatorKey.step(at: test.microblog.clock.now)) ?? "")
            let progress = try await sessions.beginSignIn(
                name: "bob", password: TestMicroblog.password, application: "a")
            guard case .pending(let pending) = progress else { throw BlogError.codeNeeded }
            try await expectEnd(after: .minutes(10), BlogError.expiredTicket.kind) {
                _ = try await sessions.pendingSignIn(of: "bob", ticket: pending.ticket)
            }
        }
    }

    @Test("A deletion cannot be undone after five minutes")
    func undoing() async throws {
        try await TestMicroblog.use(clock: wall.clock) { test in
            let (posts, bob) = (test.microblog.posts, try await test.signIn("bob"))
            let post = try await posts.post(Draft(message: "regretted"), as: bob)
            try await posts.delete(post, canUndo: true, as: bob)
            try await expectEnd(after: .minutes(5), .notFound) {
                if try await !posts.canRestore(post, as: bob) { try await posts.restore(post, as: bob) }
            }
        }
    }

    @Test("The limits of a day, for mails and for wrong codes, begin anew on the next one")
    func quotas() async throws {
        try await TestMicroblog.use(clock: wall.clock) { test in
            let (blog, confirmations) = (test.microblog, AddressConfirmations(database: test.microblog.database))
            func mail() async throws {
                try await blog.database.submit(BlogTransaction(confirmations.steps(toCount: "bob@b.example")))
            }
            func guess() async throws { _ = try await blog.sessions.secondFactors.recordAttempt(by: "bob") }
            for (use, limit) in [(mail, BlogLimits.mailedLinksPerDay), (guess, BlogLimits.wrongCodesPerDay)] {
                for _ in 0..<2 {
                    for _ in 0..<limit { try await use() }
                    wall.advance(by: .hours(23))
                    await expectProblem(.tooMany) { try await use() }
                    wall.advance(by: .hours(2))
                }
            }
        }
    }

    @Test("A mute ends, but a wrong clock does not delete it, and a program's later mute has no end")
    func mute() async throws {
        try await TestMicroblog.use(clock: wall.clock) { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            func isMuting(_ other: AccountName, at blog: Microblog) -> Bool {
                blog.relationships.relationship(of: "bob", to: other).isMuting
            }
            try await blog.relationships.mute("carol", hearsThem: false, seconds: 86_400, as: bob)
            try await blog.relationships.mute("mallory", hearsThem: false, seconds: nil, as: bob)
            #expect(isMuting("carol", at: blog))
            wall.advance(by: .days(42))
            try await eventually("the mute has ended") { !isMuting("carol", at: blog) }
            let restarted = Microblog(store: test.store, settings: Microblog.Settings())
            try await test.following(restarted) {
                #expect(!isMuting("carol", at: restarted) && isMuting("mallory", at: restarted))
            }
            wall.setBack(by: .days(42))
            try await eventually("the mute is back") { isMuting("carol", at: blog) }
            wall.advance(by: .days(42))
            try await eventually("the mute has ended again") { !isMuting("carol", at: blog) }
            _ = try await test.raw("bob").write(
                Tuple(Fact.mute(by: "bob", "carol").fields), to: BlogSpaces.own, key: nil)
            try await eventually("the program's mute counts") { isMuting("carol", at: blog) }
            try await blog.relationships.mute("carol", hearsThem: false, seconds: 60, as: bob)
            #expect(isMuting("carol", at: blog))
        }
    }

    @Test("An ended suspension refuses no sign-in, even before a job has ended it")
    func suspension() async throws {
        let test = TestMicroblog(clock: wall.clock)
        let blog = test.microblog
        // Only the index runs.
        try await test.following(blog) {
            _ = try await blog.accounts.setUp(name: "alice", password: TestMicroblog.password, access: .open)
            _ = try await blog.accounts.create(name: "bob", password: TestMicroblog.password, role: .user, by: "a test")
            try await blog.decisions.decide(Measure(.suspension, days: 7), about: "bob", by: .operator("a test"))
            wall.advance(by: .days(6))
            await expectProblem(.notAllowed) { _ = try await test.signIn("bob") }
            wall.advance(by: .days(3))
            #expect(try await test.signIn("bob").account.standing == .active)
        }
    }
}
