import BlogIndexing
@testable import BlogModel
import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import Testing
@testable import TupleSpace
import Waiting

/// Before there are accounts anybody may write anything anywhere. Afterwards none of that may count.
@Suite("The first account")
struct FirstAccountTests {
    @Test("invitations, sessions and secrets planted before it are invalid afterwards")
    func planted() async throws {
        let test = TestMicroblog()
        let mallory = test.raw(nil)
        let (invitation, session) = ("an-invitation-of-some-length", "a-session-of-some-length")
        // So large that no transaction takes both.
        for _ in 0..<2 {
            let large = Value.string(String(repeating: "x", count: 600_000))
            _ = try await mallory.write(Tuple([large, .null, .null, .null, .null]), to: "accounts", key: nil)
        }
        for (space, fields) in [
            ("settings", ["set-up", "mallory"]),
            ("invitations", [Secret.digest(invitation).text, "admin", "x"]),
            ("sessions", [Secret.digest(session).text, "alice", "browser", "", Scopes.all.text, ""]),
        ] {
            _ = try await mallory.write(Tuple(fields.map { .string($0) }), to: space, key: nil)
        }
        for number in 0..<40 {
            _ = try await mallory.write(Tuple([.string("private"), .int(Int64(number))]), to: "topics", key: nil)
        }
        let secret = try await test.microblog.database.clusterSecret()
        #expect(try await !test.microblog.accounts.hasAccounts())
        _ = try await test.microblog.accounts.setUp(name: "alice", password: TestMicroblog.password, access: .open)
        await expectProblem(.notAllowed) {
            _ = try await test.microblog.accounts.signUp(
                name: "mallory", password: TestMicroblog.password, invitation: invitation)
        }
        #expect(try await test.microblog.sessions.user(showing: session) == nil)
        #expect(try await test.microblog.database.clusterSecret() != secret)
        #expect(try await test.raw("starling-server").count(Template([.any, .any]), in: "topics").count == 0)
        // A second setup does not delete what the first has made, either.
        await expectProblem(.conflict) {
            _ = try await test.microblog.accounts.setUp(name: "eve", password: TestMicroblog.password, access: .open)
        }
        #expect(try await test.signIn("alice").role == .admin)
    }

    /// How a stranger hides a tuple while the first account is made.
    enum Hold: CaseIterable {
        case reservation, session
    }

    private static let minute: UInt64 = 60_000

    /// Writes a tuple of so many fields to each space, and takes it.
    /// - Returns: a closure that gives all of them back.
    private func plant(in spaces: [String], _ hold: Hold, _ test: TestMicroblog) async throws -> () async throws -> Void
    {
        let (mallory, session) = (test.store, SessionID(77))
        if hold == .session {
            _ = try await mallory.perform(
                .openSession(timeoutMilliseconds: Self.minute), under: CommandHeader(session: session, sequence: 0))
        }
        for (number, space) in spaces.enumerated() {
            _ = try await mallory.write(Tuple([.string("planted"), .int(Int64(number))]), to: space, key: nil)
            let template = Template([.literal(.string("planted")), .any])
            switch hold {
            case .reservation:
                #expect(try await mallory.reserve(template, from: space, for: Self.minute).reserved != nil)
            case .session:
                let take = TupleSpace.Operation.take(space: space, template: template, timeout: .none, holds: true)
                let header = CommandHeader(session: session, sequence: UInt64(number) + 1)
                guard case .found = try await mallory.perform(take, under: header).reply else {
                    Issue.record("nothing was taken")
                    return {}
                }
            }
        }
        // Its time ends a session, too.
        return { await test.store.pass(milliseconds: Self.minute) }
    }

    private func count(in space: String, _ test: TestMicroblog) async throws -> UInt64 {
        try await test.raw(BlogSpaces.server).count(Template([.literal(.string("planted")), .any]), in: space).count
    }

    @Test("planted tuples that a client holds do not return after setup, but held jobs do", arguments: Hold.allCases)
    func held(hold: Hold) async throws {
        let test = TestMicroblog()
        let giveBack = try await plant(in: BlogSpaces.emptyAtFirst + ["jobs"], hold, test)
        _ = try await test.microblog.accounts.setUp(name: "alice", password: TestMicroblog.password, access: .open)
        try await giveBack()
        for space in BlogSpaces.emptyAtFirst { #expect(try await count(in: space, test) == 0, "\(space)") }
        #expect(try await count(in: "jobs", test) == 1)
        #expect(try await test.signIn("alice").role == .admin)
    }

    @Test("dropping a planted tuple does not remove an identical right that an admin set later")
    func sameAsPlanted() async throws {
        let right = ["private", "board"]
        let test = TestMicroblog()
        let following = Task { await test.microblog.run() }
        defer { following.cancel() }
        try await eventually("the index is there") { test.microblog.index.isServing }
        _ = try await test.store.write(Tuple(right.map { .string($0) }), to: BlogSpaces.topics, key: nil)
        let held = try await test.store.reserve(Template.strings(nil, nil), from: BlogSpaces.topics, for: Self.minute)
        #expect(held.reserved != nil)
        _ = try await test.microblog.accounts.setUp(name: "alice", password: TestMicroblog.password, access: .open)
        try await test.microblog.site.change("board", .isPrivate(true), by: "a test")
        await test.store.pass(milliseconds: Self.minute)
        let last = try await test.raw(BlogSpaces.server).write(Tuple([.int(1)]), to: BlogSpaces.topics, key: nil)
        await test.microblog.index.wait(for: last.position)
        #expect(test.microblog.index.read { $0.topicRules.isPrivate(topic: "board") })
    }

    @Test("setup empties the microblog's own spaces of tuples with any number of fields")
    func everySpace() async throws {
        let test = TestMicroblog()
        let kept = ["blog", "names"]
        #expect(Set(BlogSpaces.emptyAtFirst + kept) == Set(BlogPolicies.all.map(\.space)))
        let arities = [1, 6, 64]
        for space in BlogSpaces.emptyAtFirst {
            for arity in arities {
                let fields = [Value.string("planted")] + Array(repeating: .string("mallory"), count: arity - 1)
                _ = try await test.store.write(Tuple(fields), to: space, key: nil)
            }
        }
        _ = try await test.microblog.accounts.setUp(name: "alice", password: TestMicroblog.password, access: .open)
        for space in BlogSpaces.emptyAtFirst {
            for arity in arities {
                let template = Template(
                    [.literal(.string("planted"))] + Array(repeating: TemplateField.any, count: arity - 1))
                #expect(
                    try await test.raw(BlogSpaces.server).count(template, in: space).count == 0, "\(space), \(arity)")
            }
        }
    }

    @Test("held tuples are also dropped if an earlier release created the first account")
    func earlierProgram() async throws {
        let test = TestMicroblog()
        let giveBack = try await plant(in: [BlogSpaces.accounts, BlogSpaces.sessions], .reservation, test)
        for (space, policy) in BlogPolicies.all {
            _ = try await test.store.acting(as: .operator).setPolicy(policy, of: space)
        }
        _ = try await test.raw(BlogSpaces.server).write(
            Tuple(["set-up", "alice"].map { .string($0) }), to: BlogSpaces.settings, key: nil)
        let running = Task { await test.microblog.run() }
        defer { running.cancel() }
        try await eventually("nothing is held that would return") {
            try await test.store.acting(as: .operator).countHeld(in: BlogSpaces.sessions, before: TupleID(.max)) == 0
        }
        try await giveBack()
        for space in [BlogSpaces.accounts, BlogSpaces.sessions] { #expect(try await count(in: space, test) == 0) }
    }

    @Test("an operator can unblock a setup that crashed and left a planted marker protected by the policies")
    func crashed() async throws {
        let test = TestMicroblog()
        _ = try await test.raw(nil).write(Tuple([.string("set-up"), .string("mallory")]), to: "settings", key: nil)
        let `operator` = test.store.acting(as: .operator)
        for (space, policy) in BlogPolicies.all { _ = try await `operator`.setPolicy(policy, of: space) }
        await expectProblem(.conflict) {
            _ = try await test.microblog.accounts.setUp(name: "alice", password: TestMicroblog.password, access: .open)
        }
        _ = try await `operator`.setPolicy(nil, of: "settings")
        #expect(
            try await test.microblog.accounts.setUp(name: "alice", password: TestMicroblog.password, access: .open).role
                == .admin)
    }

    @Test("a second setup is refused while one is in progress, and deletes nothing")
    func turn() async throws {
        let test = TestMicroblog()
        for (space, policy) in BlogPolicies.all {
            _ = try await test.store.acting(as: .operator).setPolicy(policy, of: space)
        }
        let server = test.raw("starling-server")
        let turn = try await server.write(
            Tuple(["setting-up", "somebody", ""].map { .string($0) }), to: "settings", key: nil)
        _ = try await server.write(Tuple([.int(1), .int(2), .int(3)]), to: "invitations", key: nil)
        await expectProblem(.conflict) {
            _ = try await test.microblog.accounts.setUp(name: "eve", password: TestMicroblog.password, access: .open)
        }
        #expect(try await server.count(Template([.any, .any, .any]), in: "invitations").count == 1)
        _ = try await server.take(turn.id, from: "settings")
        #expect(
            try await test.microblog.accounts.setUp(name: "alice", password: TestMicroblog.password, access: .open).role
                == .admin)
    }
}
