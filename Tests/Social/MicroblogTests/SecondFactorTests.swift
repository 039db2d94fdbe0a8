@testable import BlogOperations
@testable import BlogSignIn
import BlogStore
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import StarlingCrypto
import Testing
import TupleSpace
import Waiting

@Suite("Second factors")
struct SecondFactorTests {
    private let password = TestMicroblog.password

    /// Gives the body bob, his passkey and his recovery codes.
    private func withPasskey(_ body: (TestMicroblog, SignedInUser, TestAuthenticator, [String]) async throws -> Void)
        async throws
    {
        try await TestMicroblog.use { test in
            let bob = try await test.signIn("bob")
            let phone = TestAuthenticator(account: bob.account.id)
            try await body(test, bob, phone, try await phone.register(for: bob, at: test.microblog))
        }
    }

    private func otherServer(_ test: TestMicroblog, restored: RestoredData? = nil) -> Microblog {
        var settings = Microblog.Settings()
        settings.restored = restored
        return Microblog(store: test.store, settings: settings)
    }

    private func use(_ code: String?, at blog: Microblog) async throws {
        _ = try await blog.sessions.makeKey(name: "bob", password: password, code: code, application: "a test")
    }

    private func pending(at blog: Microblog) async throws -> PendingSignIn {
        let progress = try await blog.sessions.beginSignIn(name: "bob", password: password, application: "a test")
        guard case .pending(let pending) = progress else { throw BlogError.noRecord }
        return pending
    }

    @Test("Codes match RFC 6238, and are accepted within one time step")
    func vectors() {
        let key = AuthenticatorKey(bytes: Array("12345678901234567890".utf8))
        #expect(key.text == "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ")
        #expect(key.code(at: 1) == "287082" && key.code(at: 1_234_567_890 / 30) == "005924")
        #expect(key.step(of: "287 082", at: 89_999) == 1 && key.step(of: "٢٨٧٠٨٢", at: 30_000) == 1)
        #expect(key.step(of: "287082", at: 90_000) == nil && key.step(of: "", at: 30_000) == nil)
    }

    @Test("All servers together check only a few wrong codes a day, and recovery codes still work")
    func guessing() async throws {
        try await withPasskey { test, bob, _, codes in
            let (blog, other, enrolment) = (test.microblog, otherServer(test), test.microblog.sessions.enrolment)
            let ticket = try await enrolment.begin(for: bob, test.microblog.proof(of: bob))
            let (key, step) = (
                try await enrolment.appKey(for: bob, ticket: ticket), blog.clock.now.milliseconds / 30_000
            )
            _ = try await enrolment.addApp(for: bob, ticket: ticket, code: key.code(at: step) ?? "")
            for number in 0..<BlogLimits.wrongCodesPerDay {
                await expectProblem(.notAllowed) { try await use("12345", at: number.isMultiple(of: 2) ? blog : other) }
            }
            await expectProblem(.tooMany) { try await use(key.code(at: step + 1), at: blog) }
            try await use(codes[0], at: blog)

            let link = try await blog.sessions.makePasswordLink(for: "bob", by: try await test.signIn("alice"))
            _ = try await blog.sessions.choosePassword(password, by: link)
            try await use(key.code(at: step + 1), at: blog)
            let attempts = try await blog.database.readAll(
                SecondFactorService.attempts(of: "bob"), from: BlogSpaces.credentials)
            #expect(attempts.count == BlogLimits.wrongCodesPerDay)
        }
    }

    @Test("Of two servers that get the same code at once, one accepts it")
    func codesWorkOnce() async throws {
        try await withPasskey { test, bob, _, codes in
            let (blog, other, enrolment) = (test.microblog, otherServer(test), test.microblog.sessions.enrolment)
            let ticket = try await enrolment.begin(for: bob, test.microblog.proof(of: bob))
            let (key, step) = (
                try await enrolment.appKey(for: bob, ticket: ticket), blog.clock.now.milliseconds / 30_000
            )
            #expect(try await enrolment.addApp(for: bob, ticket: ticket, code: key.code(at: step) ?? "").isEmpty)
            await #expect(throws: BlogError.wrongCode) { try await use(key.code(at: step), at: other) }
            for code in [key.code(at: step + 1) ?? "", codes[0].lowercased()] {
                let (here, there) = (try await pending(at: blog), try await pending(at: other))
                _ = try await blog.sessions.finish(here, with: .code(code), application: "a test")
                await #expect(throws: BlogError.self) {
                    try await other.sessions.finish(there, with: .code(code), application: "a test")
                }
                await #expect(throws: BlogError.wrongCode) { try await use(code, at: other) }
            }
            let state = try await blog.restoring.latestState().encoded([1])
            #expect(state.firstRange(of: key.bytes) == nil && state.firstRange(of: Array(codes[1].utf8)) == nil)
        }
    }

    @Test("A challenge works once, also for a passkey without a counter", arguments: [false, true])
    func challenges(isRSA: Bool) async throws {
        try await withPasskey { test, bob, _, _ in
            let phone = TestAuthenticator(account: bob.account.id, rsaKey: isRSA ? try RSAPrivateKey() : nil)
            try await phone.register(for: bob, at: test.microblog)
            let sessions = test.microblog.sessions
            let response = try phone.respond(to: try await sessions.secondFactors.challenge())
            #expect(try await otherServer(test).sessions.signIn(with: response, application: "").user.name == "bob")
            for refused in [response, try phone.respond(to: "invented")] {
                await #expect(throws: BlogError.self) { try await sessions.signIn(with: refused, application: "") }
            }
        }
    }

    @Test("A passkey's response is refused if any part is wrong")
    func wrongResponses() async throws {
        try await withPasskey { test, _, first, _ in
            var phone = first
            phone.counter = 5
            try await phone.signIn(at: test.microblog)
            phone.counter = 6
            let alice = try await test.signIn("alice").account.id
            let faults: [(inout TestAuthenticator) -> Void] = [
                { $0.origin = "https://other.club.example" }, { $0.host = "example" }, { $0.type = "webauthn.create" },
                { $0.isInFrame = true }, { $0.flags = 4 }, { $0.flags = 1 }, { $0.counter = 5 }, { $0.counter = 0 },
                { $0.scalar[0] = 2 }, { $0.id = "AAAA" }, { $0.id = "" }, { $0.account = alice },
                { $0.account = TupleID(.max) },
            ]
            for fault in faults {
                var wrong = phone
                fault(&wrong)
                await #expect(throws: BlogError.wrongPasskey) { try await wrong.signIn(at: test.microblog) }
            }
            // After the password, a key without a PIN is enough.
            phone.flags = 1
            let response = try phone.respond(to: try await test.microblog.sessions.secondFactors.challenge())
            _ = try await test.microblog.sessions.finish(
                try await pending(at: test.microblog), with: .passkey(response), application: "")
        }
    }

    @Test("A ticket is for one account and one password, and expires")
    func tickets() async throws {
        let text = Ticket(key: [1], until: .epoch + BlogLimits.ticketLifetime).text
        #expect(throws: BlogError.expiredTicket) { try Ticket(text, key: [1], at: .epoch + BlogLimits.ticketLifetime) }
        try await withPasskey { test, bob, _, _ in
            let (sessions, ticket) = (test.microblog.sessions, try await pending(at: test.microblog).ticket)
            await #expect(throws: BlogError.expiredTicket) {
                try await sessions.enrolment.appKey(for: bob, ticket: ticket)
            }
            try await sessions.resetPassword(of: "bob", to: password, byOperator: "operator")
            for name in ["alice", "bob"] as [AccountName] {
                await #expect(throws: BlogError.expiredTicket) {
                    try await sessions.pendingSignIn(of: name, ticket: ticket)
                }
            }
            await #expect(throws: BlogError.codeNeeded) { try await test.signIn("bob") }
        }
    }

    @Test("Passkeys are limited, do not get past a suspension, and go with their account")
    func lifetime() async throws {
        try await withPasskey { test, bob, phone, codes in
            let blog = test.microblog
            for _ in 1..<BlogLimits.passkeys {
                try await TestAuthenticator(account: phone.account).register(for: bob, at: blog)
            }
            await #expect(throws: BlogError.self) {
                try await TestAuthenticator(account: phone.account).register(for: bob, at: blog)
            }
            _ = try await blog.sessions.enrolment.renewRecoveryCodes(of: bob, blog.proof(of: bob))
            await #expect(throws: BlogError.wrongCode) { try await use(codes[0], at: blog) }
            _ = try await blog.accounts.change("bob", byOperator: "operator", standing: .suspended)
            await #expect(throws: BlogError.self) { try await phone.signIn(at: blog) }
            _ = try await blog.accounts.deleteAccounts(["bob"], by: try await test.signIn("alice"), password: password)
            try await eventually("the factors are gone") { !blog.sessions.secondFactors.areInUse }
            #expect(try await blog.sessions.secondFactors.all(.local).isEmpty)
        }
    }

    enum LaterState: CaseIterable { case current, missing, olderThanBackup }

    @Test("A restore brings back no removed passkey and no used recovery code", arguments: LaterState.allCases)
    func restore(with kind: LaterState) async throws {
        try await withPasskey { test, bob, stolen, codes in
            let (blog, new) = (test.microblog, TestAuthenticator(account: bob.account.id))
            var state = try await blog.restoring.latestState()
            try await use(codes[0], at: blog)
            let backup = try await blog.sessions.secondFactors.factors(of: "bob")
            try await use(codes[1], at: blog)
            try await new.register(for: bob, at: blog)
            try await blog.sessions.enrolment.remove(.passkey(id: stolen.id), of: bob, blog.proof(of: bob))
            if kind == .current { state = try await blog.restoring.latestState() }
            try await blog.database.commit(BlogTransaction(backup.replacement))
            let later = kind == .missing ? [] : state.encoded(try await blog.database.clusterSecret())
            let data = RestoredData(cluster: "c1", time: blog.clock.now + 1, later: later)
            let restored = otherServer(test, restored: data)

            await #expect(throws: BlogError.reading) { try await stolen.signIn(at: restored) }
            try await restored.sessions.secondFactors.beginRestore(data, later: nil)
            await #expect(throws: BlogError.reading) { try await stolen.signIn(at: blog) }
            let running = Task { await restored.run() }
            defer { running.cancel() }
            try await eventually("the restore is finished") { try await restored.restoring.storedOrigin(.local) != nil }

            await #expect(throws: BlogError.wrongPasskey) { try await stolen.signIn(at: restored) }
            for code in codes.prefix(2) {
                await #expect(throws: BlogError.wrongCode) { try await use(code, at: restored) }
            }
            await #expect(throws: BlogError.codeNeeded) { try await use(nil, at: restored) }
            if kind == .current {
                try await new.signIn(at: restored)
                try await use(codes[2], at: restored)
            } else {
                #expect(try await restored.sessions.enrolment.reset("bob", by: .operator("operator")))
                try await use(nil, at: restored)
            }
        }
    }
}
