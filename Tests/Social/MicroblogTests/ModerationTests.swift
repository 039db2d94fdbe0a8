import BlogStore
import InputFiles
@testable import Microblog
@testable import MicroblogFixtures
import Synchronization
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("Moderation")
struct ModerationTests {
    /// An application that somebody let in.
    private func application(_ scopes: String, of user: SignedInUser, _ test: TestMicroblog) async throws
        -> SignedInUser
    {
        let wish = ApplicationGrant(
            client: "c", application: "an app", redirect: "app://x", scopes: Scopes(scopes), challenge: "")
        return try await test.microblog.sessions.redeem(
            try await test.microblog.sessions.grant(wish, by: user), client: "c", redirect: "app://x", verifier: nil,
            hasShownSecret: true
        ).user
    }

    @Test("an application can delete only its owner's posts, even if the owner is an admin")
    func applications() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice, bob) = (test.microblog, try await test.signIn("alice"), try await test.signIn("bob"))
            let post = try await blog.posts.post(.init(message: "hi"), as: bob)
            let phone = try await application("read write follow", of: alice, test)
            #expect(phone.role == .user)
            await expectProblem(.notAllowed) { _ = try await blog.accounts.invite(as: .user, by: phone) }
            for app in [phone, try await application("read write admin", of: alice, test)] {
                await expectProblem(.notAllowed) { _ = try await blog.posts.delete(post, as: app) }
                _ = try await blog.posts.delete(try await blog.posts.post(.init(message: "own"), as: app), as: app)
            }
            _ = try await blog.posts.delete(post, as: alice)
        }
    }

    @Test("moderators can delete only ordinary users' posts, and admins can delete anybody's")
    func ranks() async throws {
        try await TestMicroblog.use { test in
            let blog = test.microblog
            for name in ["bob", "carol"] as [AccountName] {
                _ = try await blog.accounts.change(name, byOperator: "a test", role: .moderator)
            }
            let (alice, bob) = (try await test.signIn("alice"), try await test.signIn("bob"))
            let carol = try await test.signIn("carol")
            for author in [alice, carol] {
                let post = try await blog.posts.post(.init(message: "hi"), as: author)
                await expectProblem(.notAllowed, "\(author.name)") { _ = try await blog.posts.delete(post, as: bob) }
                _ = try await blog.posts.delete(post, as: alice)
            }
            let spam = try await blog.posts.post(.init(message: "buy"), as: try await test.signIn("mallory"))
            _ = try await blog.posts.delete(spam, as: bob)
            await expectProblem(.notFound) { _ = try await blog.timelines.status(spam, for: nil) }
            #expect(try await blog.auditLog.entries(limit: 1).map(\.what) == ["delete"])
        }
    }

    @Test("a suspension hides the user's profile and posts until it is lifted, and a cleared profile stays empty")
    func profiles() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice, bob) = (test.microblog, try await test.signIn("alice"), try await test.signIn("bob"))
            let gif = Array(smallGIF().utf8)
            let picture = try await blog.pictures.upload(TemporaryFile(gif, in: "/tmp"), description: "", as: bob)
            var profile = Profile()
            (profile.displayName, profile.note, profile.avatar) = ("Cheap pills", "at pills.example", picture.id)
            profile.fields = [.init(name: "Shop", value: "https://pills.example")]
            _ = try await blog.accounts.update(profile, of: bob)
            let post = try await blog.posts.post(.init(message: "hi"), as: bob)
            try await blog.accounts.pin(post, true, as: bob)
            /// Whether the reader sees bob's name, profile, posts, pinned posts and picture.
            func seen(by reader: Reader?) async throws -> [Bool] {
                let account = try #require(blog.accounts.account(named: "bob"))
                return [
                    account.displayName != nil, account.shownProfile != Profile(),
                    try await !blog.timelines.statuses(.by("bob"), StatusPage(), for: reader)
                        .statuses.isEmpty,
                    try await !blog.accounts.pinned(by: "bob", for: reader).isEmpty,
                    try await blog.pictures.findPicture(picture.id, key: nil, for: reader) != nil,
                ]
            }
            #expect(try await seen(by: nil) == [true, true, true, true, true])
            _ = try await blog.accounts.setStanding(.suspended, of: "bob", by: alice)
            for reader in [nil, "carol"] as [Reader?] {
                #expect(try await seen(by: reader) == [false, false, false, false, false])
            }
            #expect(try await seen(by: alice.reader) == [false, false, true, true, false])
            #expect(try await blog.timelines.statuses(.everything, StatusPage(), for: nil).statuses.isEmpty)
            #expect(try await blog.timelines.statuses([post], for: "carol").isEmpty)
            try await blog.moderation.clearProfile(of: "bob", [.texts], by: alice)
            _ = try await blog.accounts.setStanding(.active, of: "bob", by: alice)
            #expect(try await seen(by: nil) == [false, true, true, true, true])
            await expectProblem(.notAllowed) {
                try await blog.moderation.clearProfile(of: "bob", by: try await test.signIn("carol"))
            }
            try await blog.moderation.clearProfile(of: "bob", by: alice)
            #expect(try await seen(by: nil) == [false, false, true, true, false])
        }
    }

    @Test("a suspension resolves the reports about the person, also if the server crashes just after it")
    func suspension() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            _ = try await blog.moderation.report(
                "bob", [], category: "spam", comment: "", as: try await test.signIn("carol"))
            let (other, moment) = test.interrupted()
            let isSuspended = Mutex(false)
            moment.refuse { operation in
                guard !isSuspended.withLock({ $0 }) else { return Failure(.noLeader, "the server has crashed") }
                if case .statement = operation { isSuspended.withLock { $0 = true } }
                return nil
            }
            try await other.decisions.decide(
                Measure(.suspension), about: "bob", by: .user(alice), resolvingReports: true)
            try await eventually("bob is suspended") { blog.accounts.account(named: "bob")?.standing == .suspended }
            #expect(try await blog.moderation.reports(for: alice).reports.isEmpty)
            #expect(try await blog.moderation.allReports(isResolved: true, for: alice).count == 1)
        }
    }

    @Test("a user's open reports are limited, so that they cannot crowd out other users' reports")
    func reports() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            let (bob, mallory) = (try await test.signIn("bob"), try await test.signIn("mallory"))
            func report(_ post: TupleID, _ comment: String, as user: SignedInUser) async throws {
                _ = try await blog.moderation.report(
                    "carol", [post], category: "spam", comment: comment, as: user)
            }
            let carol = try await test.signIn("carol")
            var posts: [TupleID] = []
            for number in 1...21 {
                posts.append(try await blog.posts.post(.init(message: "pill \(number)"), as: carol))
            }
            for post in posts.prefix(20) { try await report(post, "", as: mallory) }
            await expectProblem(.tooMany) { try await report(posts[20], "", as: mallory) }
            try await report(posts[0], "she sells pills", as: bob)
            let all = try await blog.moderation.reports(for: alice).reports
            #expect(all.count == 21 && all.last?.comment == "she sells pills")

            // Pages, the oldest first.
            let (first, next) = try await blog.moderation.reports(for: alice, limit: 20)
            let second = try await blog.moderation.reports(for: alice, after: next, limit: 20)
            #expect(next == first.last?.id && second.next == nil)
            #expect((first + second.reports).map(\.id) == all.map(\.id))
            await expectProblem(.notAllowed) { _ = try await blog.moderation.reports(for: bob) }

            // A resolved report no longer counts against the limit, unless it is reopened.
            let done = try #require(all.first)
            try await blog.moderation.resolve(report: done.id, by: alice)
            try await blog.moderation.reopen(report: done.id, by: alice)
            await expectProblem(.notFound) { try await blog.moderation.reopen(report: done.id, by: alice) }
            let again = try #require(try await blog.moderation.reports(for: alice).reports.last)
            #expect(again.posts == done.posts && again.reporter == "mallory")
            try await blog.moderation.resolve(report: again.id, by: alice)
            try await report(posts[20], "", as: mallory)
        }
    }

    @Test("repeated reports of a post by one user merge into one open report with the latest comment")
    func repeatedReports() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice, bob) = (test.microblog, try await test.signIn("alice"), try await test.signIn("bob"))
            func report(_ posts: [TupleID], _ comment: String) async throws -> TupleID {
                try await blog.moderation.report("carol", posts, category: "other", comment: comment, as: bob)
            }
            let carol = try await test.signIn("carol")
            let first = try await blog.posts.post(.init(message: "you pumpkin"), as: carol)
            let second = try await blog.posts.post(.init(message: "you turnip"), as: carol)
            _ = try await report([first], "rude")
            _ = try await report([first, second], "very rude")
            let last = try await report([second], "")
            let open = try await blog.moderation.reports(for: alice).reports
            #expect(open.map(\.id) == [last] && open.map(\.comment) == ["very rude"])
            #expect(Set(open.flatMap(\.posts)) == [first, second])
            // A report about the person, and not about a post.
            for _ in 0..<2 { _ = try await report([], "always") }
            #expect(try await blog.moderation.reports(for: alice).reports.count == 2)
        }
    }

    @Test("only admins handle reports about staff, and not those about themselves if there is another admin")
    func reportsAboutStaff() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            for name in ["bob", "carol"] as [AccountName] {
                _ = try await blog.accounts.change(name, byOperator: "a test", role: .moderator)
            }
            let (bob, mallory) = (try await test.signIn("bob"), try await test.signIn("mallory"))
            var reports: [AccountName: TupleID] = [:]
            for name in ["alice", "bob", "carol", "somebody"] as [AccountName] {
                reports[name] = try await blog.moderation.report(
                    name, [], category: "other", comment: name.text, as: mallory)
            }
            /// On the list, among notifications and as a number.
            func seen(by user: SignedInUser) async throws -> [Set<AccountName>] {
                let told = try await blog.notifications.notifications(of: user, StatusPage()).compactMap(\.report?.name)
                let listed = try await blog.moderation.reports(for: user, limit: 1).reports.map(\.name)
                let all = try await blog.moderation.reports(for: user).reports.map(\.name)
                #expect(blog.moderation.openReports(for: user) == all.count && listed == Array(all.prefix(1)))
                return [Set(told), Set(all)]
            }
            let everybody = Set(reports.keys)
            #expect(try await seen(by: bob) == [["somebody"], ["somebody"]])
            #expect(try await seen(by: alice) == [everybody, everybody], "there is no other admin")
            #expect(blog.moderation.openReports(for: mallory) == 0)
            for name in ["alice", "bob", "carol"] as [AccountName] {
                let report = try #require(reports[name])
                await expectProblem(.notAllowed) { try await blog.moderation.resolve(report: report, by: bob) }
                await expectProblem(.notAllowed) { try await blog.moderation.resolveReports(about: name, by: bob) }
                try await blog.moderation.resolve(report: report, by: alice)
                await expectProblem(.notAllowed) { try await blog.moderation.reopen(report: report, by: bob) }
                await expectProblem(.notAllowed) { try await blog.moderation.reopenReports(about: name, by: bob) }
                try await blog.moderation.reopen(report: report, by: alice)
            }
            try await blog.moderation.resolveReports(about: "somebody", by: bob)

            // With two admins, neither handles reports about themselves.
            _ = try await blog.accounts.change("carol", byOperator: "a test", role: .admin)
            let carol = try await test.signIn("carol")
            #expect(try await seen(by: alice) == [["bob", "carol"], ["bob", "carol"]])
            #expect(try await seen(by: carol) == [["alice", "bob"], ["alice", "bob"]])
            await expectProblem(.notAllowed) { try await blog.moderation.resolveReports(about: "alice", by: alice) }
            try await blog.moderation.resolveReports(about: "alice", by: carol)
        }
    }

    @Test("actions on a future post id are refused, because a private post may get that id")
    func future() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let post = try await blog.posts.post(.init(message: "hi"), as: try await test.signIn("carol"))
            let later = TupleID((try await blog.database.clusterTime().milliseconds + 3_600_000) << 16)
            _ = try await blog.moderation.report("carol", [post, later], category: "spam", comment: "", as: bob)
            #expect(
                try await blog.moderation.reports(for: try await test.signIn("alice")).reports.map(\.posts) == [[post]])
            for mark in [Mark.favourite, .boost, .bookmark] {
                await expectProblem(.notFound) { try await blog.posts.mark(later, mark, true, as: bob) }
            }
            await expectProblem(.notFound) { try await blog.accounts.pin(later, true, as: bob) }
            await expectProblem(.notFound) { try await blog.relationships.muteConversation(of: later, true, as: bob) }
            await expectProblem(.notFound) { _ = try await blog.posts.vote([0], in: later, as: bob) }
            await expectProblem(.notFound) {
                _ = try await blog.posts.post(.init(message: "hi", inReplyTo: later), as: bob)
            }
        }
    }
}
