import BlogIndexing
@testable import BlogModel
@testable import BlogOperations
import BlogStore
import Federation
import Localization
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace
import Waiting

@Suite("Moderators' decisions")
struct DecisionTests {
    private let staff = Administrator.operator("a test")

    @Test("a timed suspension ends by itself with posts and follows intact, unless a later one has replaced it")
    func timedSuspension() async throws {
        try await TestMicroblog.use(level: FeatureLevels.highest) { test in
            let blog = test.microblog
            _ = try await blog.posts.post(.init(message: "hello"), as: try await test.signIn("bob"))
            try await blog.relationships.relate("bob", .follow, true, as: try await test.signIn("carol"))
            func publicPosts() -> Int {
                blog.index.read { $0.timelines.everything(for: nil, StatusPage(limit: 9)).ids.count }
            }
            for name in ["bob", "mallory"] as [AccountName] {
                try await blog.decisions.decide(Measure(.suspension, days: 3), about: name, by: staff)
            }
            try await blog.decisions.decide(Measure(.suspension), about: "mallory", by: staff)
            try await blog.decisions.endDecisions(at: blog.clock.now + .days(2))
            await expectProblem(.notAllowed) { _ = try await test.signIn("bob") }
            #expect(publicPosts() == 0)

            // Two servers do this at once.
            async let other: Void = blog.decisions.endDecisions(at: blog.clock.now + .days(4))
            try await blog.decisions.endDecisions(at: blog.clock.now + .days(4))
            try await other
            _ = try await test.signIn("bob")
            #expect(publicPosts() == 1 && blog.relationships.relationship(of: "carol", to: "bob").isFollowing)
            #expect(try await blog.auditLog.entries(limit: 99).filter { $0.what == "expiry" }.count == 1)
            await expectProblem(.notAllowed) { _ = try await test.signIn("mallory") }

            try await blog.decisions.prune(at: blog.clock.now + .days(400))
            #expect(try await blog.database.decisions(about: nil).map(\.name) == ["mallory"])
            _ = try await blog.accounts.change("mallory", byOperator: "a test", standing: .active)
            #expect(try await blog.database.decisionsInForce(.suspension, about: "mallory").isEmpty)
        }
    }

    @Test("a running server ends a suspension that is due")
    func backgroundWork() async throws {
        try await TestMicroblog.use { test in
            let blog = test.microblog
            _ = try await blog.accounts.change("bob", byOperator: "a test", standing: .suspended)
            var decision = Decision(.suspension, about: "bob", by: "alice")
            decision.until = blog.clock.now
            try await blog.database.commit(BlogTransaction([decision.written]))
            try await eventually("bob is back") { blog.accounts.account(named: "bob")?.standing == .active }
        }
    }

    @Test("a limited user reaches only followers, and new follows wait, also at a server that starts later")
    func limit() async throws {
        try await TestMicroblog.use(level: FeatureLevels.highest) { test in
            let (blog, mallory, bob) = (test.microblog, try await test.signIn("mallory"), try await test.signIn("bob"))
            try await blog.relationships.relate("mallory", .follow, true, as: try await test.signIn("carol"))
            try await blog.relationships.relate("carol", .follow, true, as: mallory)
            try await blog.decisions.decide(Measure(.limit), about: "mallory", by: staff)
            _ = try await blog.posts.post(.init(message: "hello @bob"), as: mallory)
            try await blog.relationships.relate("bob", .follow, true, as: mallory)
            try await blog.decisions.decide(Measure(.limit, days: 1), about: "mallory", by: staff)
            func check(_ blog: Microblog, isLimited: Bool) {
                let seen = ([nil, "bob", "carol", "mallory"] as [AccountName?]).map { reader in
                    blog.index.read {
                        !$0.timelines.everything(for: reader.map(Reader.member), StatusPage(limit: 9)).ids.isEmpty
                    }
                }
                #expect(seen == [!isLimited, !isLimited, true, true])
                #expect(blog.index.read { $0.notificationFeed.notifications(of: "bob").isEmpty } == isLimited)
                #expect(blog.relationships.relationship(of: "mallory", to: "bob").hasAsked == isLimited)
                #expect(blog.relationships.relationship(of: "mallory", to: "carol").isFollowing)
            }
            check(blog, isLimited: true)
            #expect(try await blog.notifications.notificationRequests(of: bob).count == 1)
            let other = Microblog(store: test.store)
            try await test.following(other) { check(other, isLimited: true) }
            try await blog.decisions.endDecisions(at: blog.clock.now + .days(2))
            check(blog, isLimited: false)
        }
    }

    @Test("a remote account can be limited for a time, and suspended until that is lifted")
    func remote() async throws {
        try await FederatedMicroblog.use { site in
            let (decisions, alice, bea) = (
                site.blog.decisions, Administrator.user(site.alice), AccountName("bea@b.example")
            )
            await site.receive(.follow("carol"))
            for measure in [Measure(.warning, text: "stop"), Measure(.suspension, days: 1)] {
                await expectProblem(.invalid) { try await decisions.decide(measure, about: bea, by: alice) }
            }
            try await decisions.decide(Measure(.limit, days: 1), about: bea, by: alice)
            await site.receive(
                .post(try FederatedMicroblog.note("hi @bob"), answers: try site.known(try await site.post("hello"))))
            #expect(try await site.notifications(of: site.bob).isEmpty)
            try await decisions.decide(Measure(.suspension), about: bea, by: alice)
            #expect(site.blog.accounts.account(named: bea)?.standing == .suspended)
            try await decisions.lift(.suspension, of: bea, by: alice)
            #expect(decisions.isLimited(bea))
            try await decisions.endDecisions(at: site.blog.clock.now + .days(2))
            #expect(try await site.notifications(of: site.bob).count == 1)
        }
    }

    @Test("a remote account does not escape its limit by moving")
    func move() async throws {
        try await FederatedMicroblog.use { site in
            let decisions = site.blog.decisions
            await site.receive(.follow("carol"))
            try await decisions.decide(Measure(.limit, days: 1), about: "bea@b.example", by: .user(site.alice))
            await site.receive(.move(to: .remote(FederatedMicroblog.person("bea", at: "c.example"))))
            #expect(decisions.isLimited("bea@c.example"))
            try await decisions.endDecisions(at: site.blog.clock.now + .days(2))
            #expect(!decisions.isLimited("bea@c.example"))
        }
    }

    @Test("the author gets one notice when a moderator deletes all their posts, and none if there were no posts")
    func allPostsDeleted() async throws {
        try await TestMicroblog.use(level: FeatureLevels.highest) { test in
            let (blog, alice, bob) = (test.microblog, try await test.signIn("alice"), try await test.signIn("bob"))
            for message in ["one", "two"] { _ = try await blog.posts.post(.init(message: message), as: bob) }
            for count in [2, 0] { #expect(try await blog.moderation.deletePosts(of: "bob", by: alice).count == count) }
            let notices = try await blog.decisions.decisions(of: bob).map(\.phrase.description)
            #expect(notices == ["The moderators have deleted posts that you wrote."])
            #expect(blog.index.read { !$0.notificationFeed.notifications(of: "bob").isEmpty })
        }
    }

    @Test("of two equal warnings, each is withdrawn by itself")
    func equalWarnings() async throws {
        try await TestMicroblog.use(level: FeatureLevels.highest) { test in
            let decisions = test.microblog.decisions
            for _ in 1...2 { try await decisions.decide(Measure(.warning, text: "stop"), about: "bob", by: staff) }
            let ids = try await decisions.decisions(about: "bob", for: staff).map(\.id)
            for id in ids { try await decisions.withdraw(warning: id, of: "bob", by: staff) }
            let withdrawn = try await decisions.decisions(about: "bob", for: staff).filter { $0.ended != nil }
            #expect(ids.count == 2 && withdrawn.map(\.id) == ids)
        }
    }

    @Test("many deleted posts do not push a warning out of the history")
    func history() async throws {
        try await TestMicroblog.use(level: FeatureLevels.highest) { test in
            let blog = test.microblog
            try await blog.decisions.decide(Measure(.warning, text: "stop"), about: "bob", by: staff)
            let notice = Decision(.deletedPost, about: "bob", by: "alice").written
            try await blog.database.commit(
                BlogTransaction(Array(repeating: notice, count: BlogLimits.decisionsPerAccount)))
            try await blog.decisions.prune(at: blog.clock.now)
            #expect(try await blog.database.decisions(about: "bob").last?.kind == .warning)
        }
    }

    @Test("nobody decides their own case, appeals for somebody else, or reads the tuples")
    func rights() async throws {
        try await TestMicroblog.use(level: FeatureLevels.highest) { test in
            let decisions = test.microblog.decisions
            _ = try await test.microblog.accounts.change("bob", byOperator: "a test", role: .moderator)
            let (bob, carol) = (try await test.signIn("bob"), try await test.signIn("carol"))
            try await decisions.decide(Measure(.limit), about: "bob", by: staff)
            try await decisions.addNote("watch him", about: "bob", by: staff)
            let id = try #require(try await decisions.decisions(of: bob).first?.id)
            await expectProblem(.notFound) { try await decisions.appeal(id, text: "free him", as: carol) }
            try await decisions.appeal(id, text: "unfair", as: bob)
            await expectProblem(.conflict) { try await decisions.appeal(id, text: "again", as: bob) }
            for user in [bob, carol] {
                #expect(try await decisions.openAppeals(for: .user(user)).isEmpty)
                await expectProblem(.notAllowed) {
                    try await decisions.answer(appealOf: id, isApproved: true, text: "", by: .user(user))
                }
                await expectProblem(.notAllowed) { try await decisions.lift(.limit, of: "bob", by: .user(user)) }
                await expectProblem(.notAllowed) { _ = try await decisions.notes(about: "bob", for: .user(user)) }
                await expectProblem(.notAllowed) {
                    try await decisions.decide(Measure(.limit), about: "alice", by: .user(user))
                }
            }
            let any = Template.strings(nil, nil, nil)
            #expect(try await test.raw("starling-server").count(any, in: BlogSpaces.reports).count > 0)
            let found = try await unlessForbidden {
                try await test.raw("bob").readAllPages(any, from: BlogSpaces.reports)
            }
            #expect(found?.isEmpty ?? true)

            #expect(try await test.microblog.exports.export(of: bob.account).personal.decisions.map(\.id) == [id])
            try await test.microblog.accounts.deleteAccount(of: bob, password: TestMicroblog.password)
            #expect(try await test.microblog.database.readAll(any, from: BlogSpaces.reports).isEmpty)
        }
    }

    @Test("a suspension by an earlier release can be appealed")
    func earlierSuspension() async throws {
        try await TestMicroblog.use(level: FeatureLevels.highest) { test in
            let decisions = test.microblog.decisions
            _ = try await test.microblog.accounts.change(
                "bob", byOperator: "a test", standing: .suspended, reason: "spam")
            let proof = try await test.microblog.sessions.checkPassword(
                TestMicroblog.password, of: "bob", evenIfSuspended: true)
            try await decisions.appealSuspension(by: proof, text: "it was not me")
            let appeal = try #require(try await decisions.openAppeals(for: staff).first)
            #expect(appeal.text == "spam")
            try await decisions.answer(appealOf: appeal.id, isApproved: true, text: "", by: staff)
            _ = try await test.signIn("bob")
        }
    }

    @Test("a restore repeats later decisions once, with their ends")
    func restore() async throws {
        try await TestMicroblog.use(level: FeatureLevels.highest) { test in
            let blog = test.microblog
            try await blog.decisions.decide(Measure(.suspension, days: 1), about: "bob", by: staff)
            try await blog.decisions.decide(Measure(.limit), about: "carol", by: staff)
            let later = try #require(LatestState(try await blog.restoring.latestState().encoded([1]), [1]))
            try await blog.database.takeAll(Decision.template(about: nil), BlogSpaces.reports)
            for _ in 1...2 { try await blog.restoring.repeatDecisions(of: later, RestoreWriter(blog.database)) }
            #expect(try await blog.database.decisions(about: nil).count == 2 && blog.decisions.isLimited("carol"))
            try await blog.decisions.endDecisions(at: blog.clock.now + .days(2))
            _ = try await test.signIn("bob")
        }
    }

    @Test("a resolved report can be reopened after weeks")
    func resolvedReports() async throws {
        try await TestMicroblog.use(level: FeatureLevels.highest) { test in
            let (moderation, alice) = (test.microblog.moderation, try await test.signIn("alice"))
            let id = try await moderation.report("bob", [], category: "spam", comment: "look", as: alice)
            try await moderation.resolve(report: id, by: alice)
            await test.store.pass(milliseconds: 20 * 86_400_000)
            try await moderation.reopen(report: id, by: alice)
            #expect(try await moderation.reports(for: alice).reports.map(\.comment) == ["look"])
        }
    }

    @Test("the queue of sign-ups has a limit, reserves names, and expires")
    func applicants() async throws {
        try await TestMicroblog.use(level: FeatureLevels.highest) { test in
            let accounts = test.microblog.accounts
            func apply(_ name: String) async throws {
                try await accounts.apply(
                    Applicant(name: AccountName(name), reason: ""), .password(TestMicroblog.password))
            }
            await expectProblem(.notAllowed) { try await apply("dora") }
            try await accounts.setSignUp(.approval, by: "a test")
            try await apply("dora")
            for name in ["Dora", "bob"] { await expectProblem(.conflict) { try await apply(name) } }
            await expectProblem(.conflict) {
                _ = try await accounts.create(name: "dora", password: TestMicroblog.password, role: .user, by: "a test")
            }
            for number in 1..<BlogLimits.applicants { try await apply("guest\(number)") }
            await expectProblem(.tooMany) { try await apply("emil") }
            await test.store.pass(milliseconds: 31 * 86_400_000)
            try await apply("dora")
        }
    }
}
