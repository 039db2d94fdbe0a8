import Blobs
@testable import BlogActions
import BlogIndexing
@testable import BlogModel
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace
import Waiting

@Suite("Reported posts")
struct ReportedPostTests {
    private func report(_ post: TupleID, by name: AccountName, _ test: TestMicroblog) async throws {
        _ = try await test.microblog.moderation.report(
            "bob", [post], category: "other", comment: "", as: try await test.signIn(name))
    }

    /// The reported posts that alice, an admin, finds.
    private func found(_ test: TestMicroblog) async throws -> [ReportedStatus] {
        let reports = try await test.microblog.moderation.reports(for: try await test.signIn("alice")).reports
        return try await test.microblog.moderation.reportedPosts(in: reports)
    }

    private func messages(_ test: TestMicroblog) async throws -> [String] {
        try await found(test).map(\.status.original.post.message)
    }

    private func copies(_ test: TestMicroblog) async throws -> UInt64 {
        try await test.raw(BlogSpaces.server).count(ReportedPost.template(), in: BlogSpaces.reports).count
    }

    @Test("Moderators read a deleted post and see its picture until they have resolved the report")
    func deleted() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice, bob) = (test.microblog, try await test.signIn("alice"), try await test.signIn("bob"))
            var draft = Draft(message: "you pumpkin")
            draft.details.attachments = [
                try await blog.pictures.upload(Array(smallGIF().utf8), description: "a pumpkin", as: bob)
            ]
            let post = try await blog.posts.post(draft, as: bob)
            try await report(post, by: "carol", test)
            #expect(try await found(test).map(\.change) == [nil])
            _ = try await blog.posts.delete(post, as: bob)
            await test.letLooseImagesGo()
            #expect(try await blog.pictures.image(draft.details.attachments[0].id) == nil)

            let shown = try #require(try await found(test).first)
            #expect(shown.change == .deleted && shown.status.original.post.message == "you pumpkin")
            let picture = try #require(shown.status.original.post.attachments.first)
            let address = blog.pictures.signed(picture, for: alice.session).address
            let key = try #require(address.split(separator: "=").last.map(String.init))
            let bytes = try await blog.pictures.picture(picture.image.id, key: key, for: nil)?.content.bytes()
            #expect(bytes == Array(smallGIF().utf8))
            for reader in [nil, "bob", "carol", "alice"] as [AccountName?] {
                #expect(
                    try await blog.pictures.findPicture(picture.image.id, key: nil, for: reader.map(Reader.member))
                        == nil)
                await expectProblem(.notFound) {
                    _ = try await blog.timelines.status(post, for: reader.map(Reader.member))
                }
            }

            // A moderator can undo the resolution for five minutes.
            let id = try #require(try await blog.moderation.reports(for: alice).reports.first?.id)
            try await blog.moderation.resolve(report: id, by: alice)
            try await blog.moderation.reopen(report: id, by: alice)
            await test.store.pass(milliseconds: 600_000)
            #expect(try await messages(test) == ["you pumpkin"])
            try await blog.moderation.resolveReports(about: "bob", by: alice)
            await test.store.pass(milliseconds: 500_000)
            #expect(try await copies(test) == 0)
            try await eventually("the picture is not needed") { blog.index.referredBlobs.isEmpty }
        }
    }

    @Test("Somebody who was insulted and then blocked can report the post", arguments: Visibility.allCases)
    func blocked(visibility: Visibility) async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            try await blog.relationships.relate("bob", .follow, true, as: carol)
            // Followers read posts for followers. Others must be named.
            var draft = Draft(message: visibility == .direct ? "@carol you turnip" : "carol is a turnip")
            draft.visibility = visibility
            let post = try await blog.posts.post(draft, as: bob)
            try await blog.relationships.relate("carol", .block, true, as: bob)
            await expectProblem(.notFound) { _ = try await blog.timelines.status(post, for: "carol") }
            #expect(try blog.moderation.author(ofReported: post, by: carol).name == "bob")
            try await report(post, by: "carol", test)
            #expect(try await messages(test) == [draft.message])

            var later = Draft(message: "carol is gone")
            later.visibility = .private
            let other = try await blog.posts.post(later, as: bob)
            try await report(other, by: "carol", test)
            #expect(try await messages(test) == [draft.message])
            await expectProblem(.notFound) { _ = try blog.moderation.author(ofReported: other, by: carol) }
        }
    }

    @Test("A report does not show moderators a post that the reporter may not read, even if it is restored later")
    func closed() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            var draft = Draft(message: "@carol my diary")
            draft.visibility = .direct
            let post = try await blog.posts.post(draft, as: bob)
            try await report(post, by: "mallory", test)
            _ = try await blog.posts.delete(post, canUndo: true, as: bob)
            try await report(post, by: "mallory", test)
            try await blog.posts.restore(post, as: bob)
            // Not every moderator handles reports about carol.
            _ = try await blog.moderation.report(
                "carol", [post], category: "other", comment: "", as: try await test.signIn("carol"))
            #expect(try await found(test).isEmpty)
            #expect(try await copies(test) == 0)
        }
    }

    @Test(
        "A report stays when the reporter or the reported person deletes their account, and no longer names the reporter"
    )
    func leaving() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice, bob) = (test.microblog, try await test.signIn("alice"), try await test.signIn("bob"))
            let post = try await blog.posts.post(.init(message: "you pumpkin"), as: bob)
            try await report(post, by: "carol", test)
            try await blog.accounts.deleteAccount(
                of: try await test.signIn("carol"), password: TestMicroblog.password)
            try await blog.accounts.deleteAccount(of: bob, password: TestMicroblog.password)
            let report = try #require(try await blog.moderation.reports(for: alice).reports.first)
            #expect(report.isByFormerUser && report.name == "bob")
            #expect(try await messages(test) == ["you pumpkin"])
            let notices = try await blog.notifications.notifications(of: alice, StatusPage())
            #expect(notices.map(\.report?.id) == [report.id] && notices.map(\.account.name) == [report.reporter])
            #expect(blog.moderation.openReports(for: alice) == 1)
            try await blog.moderation.resolve(report: report.id, by: alice)
            await test.store.pass(milliseconds: 500_000)
            #expect(try await copies(test) == 0)
        }
    }

    @Test("Moderators see each version that somebody reported")
    func edited() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let post = try await blog.posts.post(.init(message: "you pumpkin"), as: bob)
            for reporter in ["carol", "mallory"] as [AccountName] { try await report(post, by: reporter, test) }
            try await blog.posts.edit(post, "you turnip", PostDetails(), as: bob)
            try await report(post, by: "alice", test)
            try await blog.posts.edit(post, "hello", PostDetails(), as: bob)
            #expect(try await messages(test) == ["you pumpkin", "you turnip"])
            #expect(try await found(test).map(\.change) == [.edited, .edited])
        }
    }

    @Test("The posts of reports from an earlier release are copied, too")
    func earlierRelease() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let post = try await blog.posts.post(.init(message: "you pumpkin"), as: bob)
            let report = Report(name: "bob", reporter: "carol", category: "other", comment: "", posts: [post])
            _ = try await test.raw(BlogSpaces.server).write(Tuple(report.fields), to: BlogSpaces.reports, key: nil)
            try await eventually("the report is there") { blog.index.read { $0.moderation.openReports.count == 1 } }
            #expect(try await messages(test) == ["you pumpkin"])
            let now = blog.clock.now
            try await blog.moderation.pruneReports(at: now)
            _ = try await blog.posts.delete(post, as: bob)
            #expect(try await messages(test) == ["you pumpkin"])

            // A server took the report away and crashed before it let the copy expire.
            let server = test.raw(BlogSpaces.server)
            _ = try await server.takeAll(ModerationService.anyReport, from: BlogSpaces.reports, page: Page(limit: 9))
            try await blog.moderation.pruneReports(at: now)
            await test.store.pass(milliseconds: 7_200_000)
            #expect(try await copies(test) == 1)
            try await blog.moderation.pruneReports(at: now + 7_200_000)
            await test.store.pass(milliseconds: 500_000)
            #expect(try await copies(test) == 0)
        }
    }

    @Test("A report from an earlier release, which took any ids, shows moderators no private posts")
    func madeUpIDs() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            var draft = Draft(message: "@carol my diary")
            draft.visibility = .direct
            let diary = try await blog.posts.post(draft, as: bob)
            let other = try await blog.posts.post(.init(message: "hi"), as: try await test.signIn("carol"))
            let report = Report(
                name: "bob", reporter: "mallory", category: "other", comment: "", posts: [diary, other])
            _ = try await test.raw(BlogSpaces.server).write(Tuple(report.fields), to: BlogSpaces.reports, key: nil)
            try await eventually("the report is there") { blog.index.read { $0.moderation.openReports.count == 1 } }
            #expect(try await found(test).isEmpty)
            try await blog.moderation.pruneReports(at: blog.clock.now)
            #expect(try await found(test).isEmpty)
            #expect(try await copies(test) == 0)
        }
    }

    @Test("Each reported post is kept until the last report with it is resolved, however many somebody reports")
    func manyPosts() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            let (bob, carol) = (try await test.signIn("bob"), try await test.signIn("carol"))
            let maximum = BlogLimits.postsPerReport
            var ids: [TupleID] = []
            for number in 1..<2 * maximum {
                ids.append(try await blog.posts.post(.init(message: "\(number)"), as: bob))
            }
            // One post is in both reports.
            for part in [ids.prefix(maximum), ids.suffix(maximum)] {
                _ = try await blog.moderation.report(
                    "bob", Array(part), category: "spam", comment: "", as: carol)
            }
            let reports = try await blog.moderation.reports(for: alice).reports
            #expect(Set(reports.flatMap(\.posts)) == Set(ids) && reports.count == 2)
            for (report, left) in zip(reports, [maximum, 0]) {
                try await blog.moderation.resolve(report: report.id, by: alice)
                await test.store.pass(milliseconds: 500_000)
                #expect(try await copies(test) == UInt64(left))
            }
        }
    }

    @Test("A copy survives a crash before its report is written, and is pruned later if there is no report")
    func crash() async throws {
        let clock = ClusterClock()
        try await TestMicroblog.use(clock: clock) { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let post = try await blog.posts.post(.init(message: "you pumpkin"), as: bob)
            try await blog.moderation.copy([post], about: "bob", by: "carol")
            await test.store.pass(milliseconds: 7_200_000)
            #expect(try await copies(test) == 1)
            try await blog.moderation.pruneReports(at: blog.clock.now + 7_200_000)
            try await eventually("the copy is gone") {
                await test.store.pass(milliseconds: 500_000)
                return try await copies(test) == 0
            }
        }
    }

    @Test("A copy is small, whatever a program wrote")
    func size() async throws {
        try await TestMicroblog.use { test in
            let long = String(repeating: "x", count: 500_000)
            let tuple = PostTuple.plain(user: "bob", topic: long, message: "hi")
            let written = try await test.raw("bob").write(tuple, to: BlogSpaces.posts, key: nil)
            try await report(written.id, by: "carol", test)
            let copy = try await test.raw(BlogSpaces.server).readAll(
                ReportedPost.template(), from: BlogSpaces.reports, page: Page(limit: 1)
            ).tuples.first
            let bytes = try #require(copy).tuple.fields.reduce(0) { $0 + $1.encodedByteCount }
            #expect(bytes < 100_000)
        }
    }

    @Test("A picture that exceeds the limit for copies is seen until the post is deleted")
    func noRoom() async throws {
        let bytes = Array(smallGIF().utf8)
        let capacity = BlogLimits.pictureBytesForStaff + UInt64(bytes.count * 3 / 2)
        try await TestMicroblog.use({ $0.blobs = BlobsInMemory(capacity: capacity) }) { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            var draft = Draft(message: "@carol look")
            draft.visibility = .direct
            draft.details.attachments = [try await blog.pictures.upload(bytes, description: "", as: bob)]
            let post = try await blog.posts.post(draft, as: bob)
            try await report(post, by: "carol", test)
            let picture = try #require(try await found(test).first?.status.original.post.attachments.first)
            let moderator = try await test.signIn("alice").reader
            #expect(try await blog.pictures.findPicture(picture.image.id, key: nil, for: "mallory") == nil)
            func isSeen() async throws -> Bool {
                try await blog.pictures.findPicture(picture.image.id, key: nil, for: moderator) != nil
            }
            #expect(try await isSeen())
            _ = try await blog.posts.delete(post, as: bob)
            #expect(try await !isSeen())
        }
    }
}
