@testable import BlogActions
@testable import BlogJobs
@testable import BlogOperations
import BlogStore
import Foundation
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import Synchronization
import Testing
import TupleSpace
import Waiting

@Suite("Work that cannot be undone")
struct IrreversibleJobTests {
    private static let day: UInt64 = 86_400_000

    private func withDirectory(_ body: (String) async throws -> Void) async throws {
        let path = NSTemporaryDirectory() + "/starling-jobs-\(UUID())"
        try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: path) }
        try await body(path)
    }

    @Test("A clock that jumps years ahead ends suspensions and limits, but deletes no decision")
    func clockAhead() async throws {
        let time = Mutex(ClusterClock().now)
        let clock = ClusterClock { time.withLock { $0 } }
        try await TestMicroblog.use(clock: clock) { test in
            let (blog, runner) = (test.microblog, IrreversibleJobs(test.microblog).runner)
            for measure in [Measure(.suspension, days: 3), Measure(.limit, days: 3), Measure(.warning, text: "Stop")] {
                try await blog.decisions.decide(measure, about: "bob", by: .operator("a test"))
            }
            #expect(await runner.permit() != nil)
            time.withLock { $0 += 800 * Self.day }
            try await blog.decisions.endDecisions(try #require(await runner.permit()))
            #expect(try await blog.database.currentAccount("bob")?.standing == .active)
            #expect(try await blog.database.decisionsInForce(.limit, about: "bob").isEmpty)
            try await blog.decisions.prune(try #require(await runner.permit()))
            #expect(try await blog.database.decisions(about: "bob").count == 3)
        }
    }

    @Test("The trusted time survives restarts, catches up at twice the pace, and is unknown if its file is unreadable")
    func trustedTime() async throws {
        try await withDirectory { path in
            let (start, instant) = (1_000 * Self.day, ContinuousClock.now)
            func restart(onDay day: UInt64) -> TrustedTime {
                TrustedTime(BlogClock(ClusterClock { start + day * Self.day }), directory: path, log: FailureLog())
            }
            #expect(await restart(onDay: 1).now().milliseconds == start + Self.day)
            #expect(await restart(onDay: 0).now().milliseconds == start)
            #expect(await restart(onDay: 2).now().milliseconds == start + 2 * Self.day)
            for _ in 0..<3 { #expect(await restart(onDay: 30).now().milliseconds == start + 2 * Self.day) }
            let time = restart(onDay: 30)
            for (days, trusted) in [(0, 2), (1, 4), (14, 30)] {
                let now = await time.now(at: instant + .seconds(days * 86_400))
                #expect(now.milliseconds == start + UInt64(trusted) * Self.day)
            }
            try FileManager.default.removeItem(atPath: path + "/trusted-time")
            try FileManager.default.createDirectory(atPath: path + "/trusted-time", withIntermediateDirectories: false)
            #expect(await restart(onDay: 30).now() == 0)
        }
    }

    private func withPicture(_ blog: Microblog, as user: SignedInUser) async throws -> Draft {
        var draft = Draft(message: "regretted")
        draft.details.attachments = [try await blog.pictures.upload(Array(smallGIF().utf8), description: "", as: user)]
        return draft
    }

    enum Deletion: CaseIterable { case final, notUndone, undone }

    @Test("Another server finishes a deletion that stopped after its transaction", arguments: Deletion.allCases)
    func interruptedDeletion(_ deletion: Deletion) async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let draft = try await withPicture(blog, as: bob)
            let post = try await blog.posts.post(draft, as: bob)
            try await blog.posts.edit(post, "harmless", draft.details, as: bob)
            let (other, moment) = test.interrupted()
            try await test.following(other) {
                try await other.database.openLimited()
                let hasStopped = Latch()
                moment.refuse { _ in
                    defer { hasStopped.set() }
                    return hasStopped.value ? Failure(.noLeader, "stopped") : nil
                }
                try await other.posts.delete(post, canUndo: deletion != .final, as: bob)
            }
            func finish() async throws {
                let permit = try await blog.database.permit()
                let seen = try await blog.posts.cleanUp.finishInterrupted(among: [], permit)
                _ = try await blog.posts.cleanUp.finishInterrupted(among: seen, permit)
            }
            #expect(try await !blog.database.facts(about: post).isEmpty)
            try await finish()
            if deletion == .undone { try await blog.posts.restore(post, as: bob) }
            await test.store.pass(milliseconds: blog.posts.undoWindow.milliseconds)
            try await finish()
            await test.letLooseImagesGo()
            let (facts, picture) = try await (
                blog.database.facts(about: post), blog.pictures.image(draft.details.attachments[0].id)
            )
            #expect(facts.isEmpty == (deletion != .undone))
            #expect((picture == nil) == (deletion != .undone))
            #expect(await !blog.posts.cleanUp.isPending())
        }
    }

    @Test("Deleting a post leaves its picture to a newer post that the server did not know yet")
    func newerPost() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            var draft = try await withPicture(blog, as: bob)
            let post = try await blog.posts.post(draft, as: bob)
            draft.message = "again"
            let (other, moment) = test.interrupted()
            try await test.following(other) {
                // The first read fetches the post, and the second comes just before the transaction.
                moment.set(afterReading: BlogSpaces.posts) { [draft] in
                    moment.set(afterReading: BlogSpaces.posts) { _ = try await blog.posts.post(draft, as: bob) }
                }
                try await other.posts.delete(post, as: bob)
            }
            await test.letLooseImagesGo()
            #expect(try await blog.pictures.image(draft.details.attachments[0].id) != nil)
        }
    }
}
