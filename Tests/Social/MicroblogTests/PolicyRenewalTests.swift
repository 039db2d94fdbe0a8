@testable import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import RecordCoding
import Testing
@testable import TupleSpace
import Waiting

@Suite("Policies of earlier releases")
struct PolicyRenewalTests {
    private func policy(_ space: String?, _ test: TestMicroblog) async throws -> Policy? {
        try await test.store.acting(as: .operator).policy(of: space).policy
    }

    @Test("Raw tuples of a private topic are hidden in any spelling")
    func spellings() async throws {
        try await TestMicroblog.use { test in
            try await test.microblog.site.change("vorst\u{E4}nde", .isPrivate(true), by: "a test")
            try await test.microblog.site.change("vorst\u{E4}nde", .restricted(true), by: "a test")
            try await test.microblog.site.change("vorst\u{E4}nde", .poster("bob", true), by: "a test")
            for topic in ["Vorst\u{E4}nde", "VORSTA\u{308}NDE"] {
                await #expect(throws: Failure.self, "\(topic)") {
                    _ = try await test.raw("mallory").write(
                        PostTuple.plain(user: "mallory", topic: topic, message: "x"), to: "blog", key: nil)
                }
                let secret = PostTuple.plain(user: "alice", topic: topic, message: "secret")
                _ = try await test.store.acting(as: .operator).write(secret, to: "blog", key: nil)
            }
            #expect(try await test.raw("mallory").count(Timeline.everyone.template, in: "blog").count == 0)
            #expect(try await test.raw("alice").count(Timeline.everyone.template, in: "blog").count == 2)
        }
    }

    @Test("An upgrade closes programs' spaces once, and hides the accounts of a site for members")
    func closing() async throws {
        let test = TestMicroblog()
        let (blog, `operator`) = (test.microblog, test.store.acting(as: .operator))
        _ = try await blog.accounts.setUp(name: "alice", password: TestMicroblog.password)
        // As 0.6.0 left a site whose admin was made by a command.
        try await blog.database.takeAll(Template(exactly: ProgramSpacesMark.fields), BlogSpaces.settings)
        for (space, policy) in BlogPolicies.all { _ = try await `operator`.setPolicy(policy, of: space) }
        _ = try await `operator`.setPolicy(BlogPolicies.fallback, of: nil)
        let accounts = Account.layout.template()
        #expect(try await test.raw(nil).count(accounts, in: BlogSpaces.accounts).count == 1)

        await blog.accounts.renewPolicies()
        #expect(try await blog.programAccess.isClosed())
        let refusal = await #expect(throws: Failure.self) {
            try await test.raw(nil).count(accounts, in: BlogSpaces.accounts)
        }
        #expect(refusal?.code == .notAllowed)

        _ = try await `operator`.setPolicy(BlogPolicies.fallback, of: nil)
        await blog.accounts.renewPolicies()
        #expect(try await policy(nil, test) == BlogPolicies.fallback)
    }

    @Test("Old default policies are upgraded and keep the rights granted under them, and custom policies stay")
    func renewed() async throws {
        let test = TestMicroblog()
        let `operator` = test.store.acting(as: .operator)
        _ = try await test.microblog.accounts.setUp(name: "alice", password: TestMicroblog.password, access: .open)
        for (space, policy) in BlogPolicies.former { _ = try await `operator`.setPolicy(policy, of: space) }
        _ = try await `operator`.setPolicy(BlogPolicies.limitedUpToLevel12, of: BlogSpaces.limited)
        let own = Policy(read: .signedIn)
        _ = try await `operator`.setPolicy(own, of: "audit")
        // As programs up to feature level 5 wrote it.
        _ = try await test.raw(BlogSpaces.server).write(
            Tuple(["private", "Board"].map { .string($0) }), to: "topics", key: nil)

        let running = Task { await test.microblog.run() }
        defer { running.cancel() }
        try await eventually("the policies are today's") {
            for (space, today) in BlogPolicies.all where !["audit", BlogSpaces.limited].contains(space) {
                guard try await policy(space, test) == today else { return false }
            }
            return try await policy(BlogSpaces.limited, test) == BlogPolicies.limited
        }
        #expect(try await policy("audit", test) == own)
        _ = try await `operator`.write(
            PostTuple.plain(user: "alice", topic: "board", message: "x"), to: "blog", key: nil)
        #expect(try await test.raw(nil).count(Timeline.everyone.template, in: "blog").count == 0)
    }
}
