@testable import IndexFixtures
import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace
import Waiting

@Suite("The site as a whole")
struct SiteTests {
    @Test("the setup secret from any server's log is valid until the first account exists")
    func setupSecret() async throws {
        let test = TestMicroblog()
        let other = Microblog(store: test.store)
        try await test.microblog.accounts.share(setupSecret: "before a restart", of: "a")
        try await test.microblog.accounts.share(setupSecret: "of a", of: "a")
        try await other.accounts.share(setupSecret: "of b", of: "b")
        // Anybody can write tuples by now, and make nothing of them.
        _ = try await test.raw("mallory").write(
            Tuple([.string("secret"), .string(Secret.digest("a guess").text)]), to: "settings", key: nil)
        for (secret, isGood) in [("of a", true), ("of b", true), ("before a restart", false), ("a guess", false)] {
            for server in [test.microblog, other] {
                #expect(try await server.accounts.isSetupSecret(secret) == isGood, "\(secret)")
            }
        }
        _ = try await test.microblog.accounts.setUp(name: "alice", password: TestMicroblog.password, access: .open)
        #expect(try await !other.accounts.isSetupSecret("of a"))
        #expect(try await test.store.acting(as: .operator).tokens().tokens.isEmpty)
        // Left behind, as by a server of the first release that makes the first account.
        try await other.accounts.share(setupSecret: "of b", of: "b")
        let running = Task { await other.run() }
        defer { running.cancel() }
        try await eventually("it is good for nothing any more") { try await !other.accounts.isSetupSecret("of b") }
    }

    @Test("only admins and operators can change the site's name and rules")
    func site() async throws {
        try await TestMicroblog.use { test in
            let blog = test.microblog
            var site = Site()
            (site.name, site.rules) = (" Elm\u{202e} Street ", ["Be kind.", " ", "No ads."])
            await expectProblem(.notAllowed) { try await blog.site.setSite(site, by: try await test.signIn("bob")) }
            #expect(blog.site.current == Site() && blog.site.siteChanged == nil)
            try await blog.site.setSite(site, by: try await test.signIn("alice"))
            #expect(blog.site.current.name == "Elm Street" && blog.site.current.rules == ["Be kind.", "No ads."])
            #expect(try await blog.site.readSite() == blog.site.current && blog.site.siteChanged != nil)
            site.name = ""
            try await blog.site.setSite(site, byOperator: "operator")
            try await eventually("the index has it") { blog.site.current.name == Site.defaultName }
            site.name = String(repeating: "x", count: 31)
            await expectProblem(.invalid) { try await blog.site.setSite(site, byOperator: "operator") }
        }
    }

    @Test("the last backup and the setup steps that an admin skipped are remembered")
    func backup() async throws {
        try await TestMicroblog.use { test in
            let blog = test.microblog
            #expect(try await blog.site.lastBackup() == nil)
            for name in ["first", "second"] { try await blog.site.remember(Backup(file: name, machine: "atlas")) }
            let last = try #require(try await blog.site.lastBackup())
            #expect(last.file == "second" && last.machine == "atlas" && last.time > 0)
            let alice = try await test.signIn("alice")
            for _ in 0..<2 { try await blog.site.skip(.rules, by: alice) }
            #expect(try await blog.site.skippedSteps() == [.rules])
        }
    }
}
