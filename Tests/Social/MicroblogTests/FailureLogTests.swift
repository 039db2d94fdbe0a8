@testable import BlogActions
import BlogIndexing
@testable import BlogModel
import Federation
@testable import IndexFixtures
import Localization
@testable import Microblog
@testable import MicroblogFixtures
import Synchronization
import TestIDs
import Testing
import Timeouts
import TupleSpace
import Waiting

@Suite("Logging errors that no caller sees")
struct FailureLogTests {
    private final class Lines: Sendable {
        private let lines = Mutex<[String]>([])
        var all: [String] { lines.withLock { $0 } }
        var write: @Sendable (String) -> Void { { [self] line in lines.withLock { $0.append(line) } } }
    }

    private static let full = Failure(.diskFull, "the disk is full")

    @Test("An error that repeats is logged once in ten minutes, with its count")
    func repeats() {
        let (lines, start) = (Lines(), ContinuousClock.now)
        let log = FailureLog(lines.write)
        for second in 0..<600 { log.record(Self.full, failingTo: "save", at: start + .seconds(second)) }
        #expect(lines.all == ["could not save: the disk is full (disk-full)"])
        log.record(Self.full, failingTo: "save", at: start + FailureLog.interval)
        #expect(lines.all.last == "could not save: the disk is full (disk-full) (and 599 more since the last report)")
    }

    @Test("Another task or another cause is logged at once, but another number in the message is not")
    func kinds() {
        let lines = Lines()
        let log = FailureLog(lines.write)
        log.record(Self.full, failingTo: "save")
        log.record(Self.full, failingTo: "prune")
        for count in 1...3 { log.record(Failure(.busy, "\(count) wait"), failingTo: "save") }
        #expect(
            lines.all.dropFirst() == ["could not prune: the disk is full (disk-full)", "could not save: 1 wait (busy)"])
    }

    @Test("A missing leader is no failure until the index has found one")
    func firstLeader() async throws {
        let (lines, noLeader) = (Lines(), Failure(.noLeader, "nobody leads"))
        try await TestMicroblog.use { test in
            var settings = Microblog.Settings()
            settings.log = lines.write
            let other = Microblog(store: test.store, settings: settings)
            let log = other.index.log
            log.setAwaitsLeader(true)
            log.record(noLeader, failingTo: "begin")
            log.record(Self.full, failingTo: "save")
            try await test.following(other) { log.record(noLeader, failingTo: "prune") }
        }
        #expect(
            lines.all == ["could not save: the disk is full (disk-full)", "could not prune: nobody leads (no-leader)"])
    }

    @Test("The log has no text of users")
    func privacy() {
        let lines = Lines()
        let log = FailureLog(lines.write)
        let post = Post(id: TupleID(1), user: "bob", topic: "secret", message: "secret")
        log.record(Failure(.notAllowed, "only some may post in \(post.topic.text)"), failingTo: "post")
        log.record(BlogError(.invalid, "There is no account \(post.message)."), failingTo: "post")
        log.record(PostWriter.PostHasChanged(post: post), failingTo: "post")
        let causes = ["not-allowed", "There is no account {1}. (invalid)", "PostHasChanged"]
        #expect(lines.all == causes.map { "could not post: \($0)" })
    }

    @Test("Success and cancellation are not logged")
    func quiet() async {
        let lines = Lines()
        let log = FailureLog(lines.write)
        #expect(await log.attempt(to: "count") { 7 } == 7)
        let task = Task {
            await Task.pause(for: .seconds(3_600))
            return await log.attempt(to: "count") { () -> Int in throw Self.full }
        }
        task.cancel()
        #expect(await task.value == nil)
        #expect(lines.all.isEmpty)
    }

    /// Runs the body with a second server, whose writes all fail.
    private func failing(_ test: TestMicroblog, _ body: (Microblog) async throws -> Void) async throws -> [String] {
        let (lines, store) = (Lines(), InterruptedStore(test.store))
        var settings = Microblog.Settings()
        settings.log = lines.write
        let other = Microblog(store: store, settings: settings)
        try await test.following(other) {
            try await eventually("the index is current") { other.index.isServing }
            store.interruption.refuse { _ in Self.full }
            try await body(other)
        }
        return lines.all
    }

    @Test("The log says why incoming activities are refused")
    func inbox() async throws {
        try await FederatedMicroblog.use { site in
            let lines = try await failing(site.test) { other in
                for number: UInt8 in 1...3 {
                    let follow = VerifiedActivity(
                        .follow("bob"), by: FederatedMicroblog.person("bea"), id: "https://b.example/f",
                        digest: [number])
                    #expect(await other.inbox.apply(follow) == .later)
                }
            }
            #expect(lines == ["could not apply an incoming activity: the disk is full (disk-full)"])
        }
    }

    @Test("The log says why a scheduled post is not published, and a later attempt publishes it")
    func scheduledPost() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let post = try await blog.posts.schedule(Draft(message: "hi"), at: blog.clock.now + 3_600_000, as: bob)
            let lines = try await failing(test) { other in
                for _ in 1...3 { try await other.posts.postScheduled(upTo: post.time) }
            }
            #expect(lines == ["could not publish a scheduled post: the disk is full (disk-full)"])
            try await blog.posts.postScheduled(upTo: post.time)
            #expect(blog.posts.scheduledPosts(StatusPage(), of: bob).isEmpty)
        }
    }
}
