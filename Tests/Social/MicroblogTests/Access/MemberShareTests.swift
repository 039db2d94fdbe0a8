import BlogIndexing
@testable import BlogModel
@testable import BlogSignIn
import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("What servers store for a member")
struct MemberShareTests {
    private func use(memory: UInt64 = 1 << 20, _ body: (TestMicroblog, SignedInUser) async throws -> Void) async throws
    {
        try await TestMicroblog.use(memoryLimit: memory, diskLimit: 4 << 20, level: FeatureLevels.highest) { test in
            try await body(test, try await test.signIn("bob"))
        }
    }

    private func isRefused(_ write: () async throws -> Void) async throws -> Bool {
        do { try await write() } catch let failure as Failure where failure.code == .limitReached { return true }
        return false
    }

    /// Writes until the user's share of the memory is full, or that of the disk for `BlogSpaces.posts`.
    private func fill(_ space: String = "ballast", as name: String, _ test: TestMicroblog) async throws {
        for size in [30_000, 1_000, 1] {
            let tuple = Tuple([.string(name), .string("tea"), .string(String(repeating: "x", count: size))])
            while try await !isRefused({ _ = try await test.raw(name).write(tuple, to: space, key: nil) }) {}
        }
    }

    /// Bob then has more than remains free.
    private func overfill(_ test: TestMicroblog) async throws {
        for name in ["bob", "mallory"] { try await fill(as: name, test) }
    }

    private func memory(_ test: TestMicroblog) async throws -> (bob: UInt64, total: UInt64) {
        let report = try await test.microblog.database.server.memory(of: ["bob"])
        return (report.users[0], report.total)
    }

    @Test("must fit into their share: limited posts, and their edits")
    func refused() async throws {
        try await use { test, bob in
            let blog = test.microblog
            var draft = Draft(message: "for followers")
            draft.visibility = .private
            let post = try await blog.posts.post(draft, as: bob)
            try await blog.posts.edit(post, "with room", draft.details, as: bob)
            try await fill(BlogSpaces.posts, as: "bob", test)
            #expect(try await isRefused { try await blog.posts.edit(post, "without room", draft.details, as: bob) })
            #expect(try await isRefused { _ = try await blog.posts.post(draft, as: bob) })
            _ = try await blog.posts.post(draft, as: try await test.signIn("carol"))
        }
    }

    @Test("end their weekly event, with a notice, if its next date does not fit")
    func series() async throws {
        try await use { test, bob in
            let blog = test.microblog
            let start = EventTime(blog.clock.now + .days(1), offsetMinutes: 0)
            var draft = Draft(message: "Rehearsal")
            draft.details.question = .event(
                EventPlan(Occasion(start: start, end: nil, zone: "UTC", place: "", isWeekly: true)))
            _ = try await blog.posts.post(draft, as: bob)
            try await fill(BlogSpaces.posts, as: "bob", test)
            await WeeklyEvents(posts: blog.posts).postNextDates(
                try await blog.database.permit(at: start.moment + .days(1)))
            #expect(blog.index.read { $0.events.series(dueAt: .distantFuture, limit: 1) }.isEmpty)
            let kinds = blog.index.read { $0.notificationFeed.notifications(of: bob.reader) }.map(\.kind)
            #expect(kinds.suffix(2) == [.eventGone, .accountNotice])
        }
    }

    @Test("for Undo does not include a post's edits, which stay on the disk", arguments: ["bob", "alice"])
    func undo(deleter: AccountName) async throws {
        try await use { test, bob in
            let (blog, user) = (test.microblog, try await test.signIn(deleter))
            let post = try await blog.posts.post(.init(message: "hello"), as: bob)
            let edit = Fact.edit(
                by: "bob", post: post, message: String(repeating: "x", count: 30_000), PostDetails())
            for _ in 0..<40 { _ = try await test.raw("bob").write(Tuple(edit.fields), to: edit.space, key: nil) }
            let before = try await memory(test).total
            try await blog.posts.delete(post, canUndo: true, as: user)
            #expect(try await memory(test).total < before + 5_000)
            try await blog.posts.restore(post, as: user)
            #expect(try await blog.database.readAll(FactKind.edit.template(), from: edit.space).count == 40)
        }
    }

    @Test("for a sign-in is small, and all of it counts as theirs")
    func signIn() async throws {
        try await use { test, _ in
            let before = try await memory(test)
            let name = "a" + String(repeating: "\u{301}", count: 30_000)
            _ = try await test.microblog.sessions.makeKey(
                name: "bob", password: TestMicroblog.password, application: name)
            let after = try await memory(test)
            #expect((1_600..<3_000).contains(after.bob - before.bob))
            let scopes = Scopes("read:" + String(repeating: "x", count: BlogLimits.scopeBytes))
            await expectProblem(.invalid) {
                _ = try await test.microblog.sessions.signIn(
                    name: "bob", password: TestMicroblog.password, application: "app", as: .application, scopes: scopes)
            }
        }
    }

    @Test(
        "does not keep them from signing in, deleting or leaving, nor others from moderating them, if their share is full"
    )
    func essentials() async throws {
        try await use { test, bob in
            let (blog, alice, password) = (test.microblog, try await test.signIn("alice"), TestMicroblog.password)
            var posts: [TupleID] = []
            for text in ["one", "two"] { posts.append(try await blog.posts.post(.init(message: text), as: bob)) }
            try await overfill(test)
            for (post, user) in zip(posts, [bob, alice]) {
                try await blog.posts.delete(post, canUndo: true, as: user)
                #expect(try await !blog.posts.canRestore(post, as: user))
            }
            #expect(try await blog.timelines.statuses(.everything, StatusPage(), for: nil).statuses.isEmpty)
            _ = try await blog.accounts.setStanding(.suspended, of: "bob", by: alice)
            _ = try await blog.accounts.setStanding(.active, of: "bob", by: alice)
            let again = try await test.signIn("bob")
            _ = try await blog.sessions.makeKey(name: "bob", password: password, application: "to clean up")
            try await blog.sessions.changePassword(of: again, from: password, to: "wet paper boats 77")
            try await blog.accounts.deleteAccount(of: again, password: "wet paper boats 77")
        }
    }

    @Test("beyond their share is bounded: a browser replaces the oldest one, and so do log entries and notices")
    func beyondShare() async throws {
        try await use { test, bob in
            let blog = test.microblog
            try await overfill(test)
            for _ in 0..<BlogLimits.recordsBeyondShare + 5 {
                _ = try await blog.sessions.open(bob.account, .browser, application: "a test")
                let notice = await blog.database.steps(toTell: "bob", of: .passwordChanged)
                try await blog.database.commit(BlogTransaction(notice).charged(to: "bob").essential)
            }
            let sessions = try await blog.sessions.sessions(of: bob)
            #expect(sessions.count == BlogLimits.recordsBeyondShare && !sessions.contains(bob.session))
            let notices = try await blog.database.readAll(
                PersonalRecord.Kind.notice.template(by: "bob"), from: BlogSpaces.own)
            #expect(notices.count == BlogLimits.recordsBeyondShare)
            let entries = try await blog.auditLog.entries(of: "bob", limit: 1_000)
            #expect(entries.count { $0.what == "sign-in" } == BlogLimits.recordsBeyondShare)
        }
    }

    @Test("includes a limited number of apps and keys", arguments: [SessionRecord.Kind.application, .key])
    func sessions(kind: SessionRecord.Kind) async throws {
        try await use(memory: 4 << 20) { test, bob in
            let sessions = test.microblog.sessions
            let steps = (1..<BlogLimits.sessionsPerKind).map { _ in
                let record = SessionRecord(digest: Secret().digest, name: "bob", kind: kind, application: "a test")
                return Transaction.Step.write(record.fields, to: BlogSpaces.sessions)
            }
            try await test.microblog.database.commit(BlogTransaction(steps))
            let last = try await sessions.open(bob.account, kind, application: "the last")
            await expectProblem(.tooMany) { _ = try await sessions.open(bob.account, kind, application: "one more") }
            #expect(try await sessions.sessions(of: bob).contains(bob.session))
            try await sessions.signOut(last.user)
            _ = try await sessions.open(bob.account, kind, application: "one more")
        }
    }
}
