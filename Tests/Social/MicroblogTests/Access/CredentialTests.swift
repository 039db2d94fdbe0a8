import BlogEvents
import BlogIndexing
@testable import BlogModel
@testable import BlogSignIn
@testable import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("The ways into an account")
struct CredentialTests {
    typealias Kind = AccountCredential.Kind

    /// The records that look like credentials, by the reason why they have no kind. A space stands for its records without a tag.
    private static let exempt: [String: [String]] = [
        "is replaced or ended by every recovery, and has a page of its own": ["scrypt", "sessions"],
        "ends with its session, or with the password": ["push", "held form", "recent sign-in"],
        "is shown to anybody who asks": ["acme-challenges", "granted"],
        "belongs to an operator": ["data"],
        "belongs to no account": [
            "sign-up", "sign-up mailbox", "password request", "restored factors", "news mail start", "mail pause",
            "provider",
        ],
        "counts or remembers, and lets nobody in": [
            "code attempt", "used ticket", "mail marker", "mail quota", "mailed news", "replaced link",
        ],
        "is a mail, whose links have their own records": ["mail", "news mail", "failed mail"],
        "names a link or an activity by its digest": ["link preview", "deferred", "federation marks", "fact"],
    ]

    @Test("Every record that can hold a secret has a kind, or a stated reason")
    func completeness() {
        let spaces = [BlogSpaces.credentials, BlogSpaces.sessions, BlogSpaces.invitations]
        let columns = ["digest", "seed", "hash", "salt", "session", "token", "code", "secret"].map(
            RecordShape.Field.column)
        let listed = Set(Kind.allCases.flatMap(\.records).map { $0.space + $0.description })
        let others = Records.all.filter { shape in
            (spaces.contains(shape.space) || shape.fields.contains(where: columns.contains))
                && !listed.contains(shape.space + shape.description)
        }
        #expect(Set(others.map { $0.tag ?? $0.space }).symmetricDifference(Self.exempt.values.joined()) == [])
    }

    /// Gives bob, who is an admin, one credential of a kind.
    private func make(_ kind: Kind, for bob: SignedInUser, _ test: TestMicroblog) async throws {
        let (blog, mailbox) = (test.microblog, Mailbox(of: "bob", address: "thief@example.org", language: "en"))
        func write(_ fields: [Value]) async throws {
            try await blog.database.commit(BlogTransaction([.write(fields, to: BlogSpaces.credentials)]))
        }
        switch kind {
        case .mailbox: try await write(mailbox.fields)
        case .newMailbox: try await write(mailbox.fields(confirmedBy: Secret()))
        case .mailedPasswordLink:
            try await write(
                PasswordLink.fields(
                    digest: .string(Secret.digest("mailed").text), user: .name("bob"), maker: .name("bob")))
        case .adminsPasswordLink: _ = try await blog.sessions.makePasswordLink(for: "bob", by: test.signIn("alice"))
        case .passwordLinkForOthers: _ = try await blog.sessions.makePasswordLink(for: "carol", by: bob)
        case .invitation: _ = try await blog.accounts.invite(as: .admin, by: bob)
        case .calendarAddress: try await blog.events.calendars.createAddress(as: bob)
        case .unfinishedSignIn:
            let grant = ApplicationGrant(
                client: "c", application: "an app", redirect: "app://", scopes: .all, challenge: "")
            _ = try await blog.sessions.grant(grant, by: bob)
        case .passkey: _ = try await TestAuthenticator(account: bob.account.id).register(for: bob, at: blog)
        case .mailedCode:
            try await write(SignInCode("12345678", mailedTo: mailbox.address, of: "bob", link: Secret().digest).fields)
        case .provider: try await write(ProviderIdentity.fields(of: "bob", issuer: "https://id.example", subject: "1"))
        case .token:
            _ = try await blog.database.admin.setToken(TokenRecord(digest: Secret().digest, user: "bob", roles: []))
        }
    }

    private func use(_ body: (TestMicroblog, SignedInUser) async throws -> Void) async throws {
        try await TestMicroblog.use { test in
            _ = try await test.microblog.accounts.change("bob", byOperator: "a test", role: .admin)
            let bob = try await test.signIn("bob")
            // An admin's link ends a mailed one, so it comes first.
            for kind in Kind.allCases.reversed() { try await make(kind, for: bob, test) }
            #expect(try await kinds(test) == Kind.allCases)
            try await body(test, bob)
        }
    }

    private func kinds(_ test: TestMicroblog) async throws -> [Kind] {
        try await test.microblog.sessions.credentials.all(of: "bob").map(\.kind)
    }

    @Test("A recovery ends them all, and tells the owner", arguments: ["sign-out", "link", "mail", "operator"])
    func recovery(way: String) async throws {
        try await use { test, bob in
            let (blog, alice, password) = (test.microblog, try await test.signIn("alice"), "quite another horse 99")
            var kept: [Kind] = []
            switch way {
            case "sign-out":
                _ = try await blog.moderation.signOut("bob", by: alice)
                kept = [.adminsPasswordLink]
            case "link":
                _ = try await blog.sessions.choosePassword(
                    password, by: blog.sessions.makePasswordLink(for: "bob", by: alice))
            case "mail":
                _ = try await blog.sessions.choosePassword(password, by: "mailed")
                kept = [.mailbox]
            default: try await blog.sessions.resetPassword(of: "bob", to: password, byOperator: "a test")
            }
            #expect(try await kinds(test) == kept)
            #expect(await !blog.sessions.isSignedIn(bob))
            let notices = blog.index.read { $0.notificationFeed.notifications(of: "bob") }.count {
                if case .event(.recovered, _, _)? = blog.notifications.accountNotice($0) { true } else { false }
            }
            #expect(notices == (way == "mail" ? 4 : 5))
        }
    }

    @Test("Only their owner revokes single ones, and neither the address nor the provider")
    func revoking() async throws {
        try await use { test, bob in
            let credentials = test.microblog.sessions.credentials
            let ids = try await credentials.all(of: "bob").compactMap(\.tuple?.id)
            for id in ids { try await credentials.end(id, of: test.signIn("mallory")) }
            #expect(try await kinds(test) == Kind.allCases)
            for id in ids { try await credentials.end(id, of: bob) }
            #expect(try await kinds(test) == [.mailbox, .passkey, .provider, .token])
        }
    }

    @Test("After a recovery, a passkey works alone only once it was used with the new password")
    func passkey() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, password) = (test.microblog, try await test.signIn("bob"), "quite another horse 99")
            let phone = TestAuthenticator(account: bob.account.id)
            _ = try await phone.register(for: bob, at: blog)
            #expect(try await phone.signIn(at: blog) == "bob")
            try await blog.sessions.resetPassword(of: "bob", to: password, byOperator: "a test")
            await expectProblem(.notAllowed) { _ = try await phone.signIn(at: blog) }
            guard
                case .pending(let pending) = try await blog.sessions.beginSignIn(
                    name: "bob", password: password, application: "")
            else { throw BlogError.noRecord }
            let response = try phone.respond(to: try await blog.sessions.secondFactors.challenge())
            _ = try await blog.sessions.finish(pending, with: .passkey(response), application: "")
            #expect(try await phone.signIn(at: blog) == "bob")
        }
    }
}
