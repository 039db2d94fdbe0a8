@testable import BlogIndexing
import BlogStore
import Foundation
@testable import Microblog
@testable import MicroblogFixtures
import StarlingCollections
import Synchronization
import Testing
import TupleSpace
import Waiting

/// A store whose streams end after each batch, as they do for a slow reader. Counts how often everything is read.
struct InterruptingStore: SharedTupleStore, TupleStoreWrapper {
    final class Counter: Sendable {
        let loads = Mutex(0)
        let isGone = Mutex(false)
        /// Whether change feeds fail instead of returning events.
        let overflows = Mutex(false)
        /// Runs once, between the opening of a feed and the loading of its state.
        let whileLoading = Mutex<(@Sendable () async -> Void)?>(nil)
        /// The error with which linearizable queries fail, and how often they have.
        let trouble = Mutex<(code: Failure.Code?, count: Int)>((nil, 0))
    }

    private struct Feed: ChangeFeed {
        let base: any ChangeFeed
        let counter: Counter

        func next() async throws(Failure) -> EventBatch? {
            let batch = try await base.next()
            if counter.isGone.withLock({ $0 }) { throw Failure(.noLeader, "the cluster is gone") }
            if counter.overflows.withLock({ $0 }) { throw Failure(.positionGone, "read too slowly") }
            return batch
        }

        func requestProgress(to position: Position) { base.requestProgress(to: position) }
    }

    private let store: any SharedTupleStore
    let base: any TupleStore
    let counter: Counter

    init(_ store: any SharedTupleStore) { self.init(store, store, Counter()) }

    private init(_ store: any SharedTupleStore, _ base: any TupleStore, _ counter: Counter) {
        (self.store, self.base, self.counter) = (store, base, counter)
    }

    var loads: Int { counter.loads.withLock { $0 } }

    func acting(as credential: Credential) -> any TupleStore {
        InterruptingStore(store, store.acting(as: credential), counter)
    }

    func follow(_ spaces: [String]) async throws(Failure) -> (state: StateMachine, feed: any ChangeFeed) {
        if counter.isGone.withLock({ $0 }) { throw Failure(.noLeader, "the cluster is gone") }
        let (state, feed) = try await base.changeSource().follow(spaces)
        counter.loads.withLock { $0 += 1 }
        await counter.whileLoading.withLock { $0.take() }?()
        return (state, Feed(base: feed, counter: counter))
    }

    func events(
        matching template: Template?, in space: String, after position: Position?
    ) async throws(Failure) -> EventStream {
        if counter.isGone.withLock({ $0 }) { throw Failure(.noLeader, "the cluster is gone") }
        let events = try await base.events(matching: template, in: space, after: position)
        return EventStream { continuation in
            let reading = Task {
                for try await batch in events {
                    continuation.yield(batch)
                    if !batch.events.isEmpty { break }
                }
                continuation.finish(throwing: Failure(.positionGone, "read too slowly"))
            }
            continuation.onTermination = { _ in reading.cancel() }
        }
    }

    func ask(_ query: Query, consistency: Consistency) async throws(Failure) -> (reply: Reply, position: Position) {
        if counter.isGone.withLock({ $0 }) { throw Failure(.noLeader, "the cluster is gone") }
        let trouble = counter.trouble.withLock { trouble in
            if consistency == .linearizable { trouble.count += 1 }
            return consistency == .linearizable ? trouble.code : nil
        }
        if let trouble { throw Failure(trouble, "this server does not have everything") }
        return try await base.ask(query, consistency: consistency)
    }
}

@Suite("A server's index")
struct FollowingTests {
    private static func post(_ message: String, _ store: any TupleStore) async throws -> WriteResult {
        try await store.write(PostTuple.plain(user: "a", topic: "t", message: message), to: "blog", key: nil)
    }

    @Test("is loaded once, and gets the changes that were made during the load")
    func changedWhileLoading() async throws {
        let store = InterruptingStore(InMemoryTupleStore())
        let deleted = try await Self.post("deleted", store).id
        store.counter.whileLoading.withLock {
            $0 = {
                do {
                    _ = try await store.take(deleted, from: "blog")
                    for message in ["one", "two"] { _ = try await Self.post(message, store) }
                } catch { Issue.record(error) }
            }
        }
        let blog = Microblog(store: store)
        let following = Task { await blog.index.follow(store) }
        defer { following.cancel() }
        try await eventually("the index is there") { blog.index.isServing }
        try await blog.database.catchUp(.local)
        #expect(blog.accounts.counts(of: "a", isForOutsider: false).posts == 2 && store.loads == 1)
    }

    @Test("reaches the position of a change in a space that it does not index")
    func otherSpace() async throws {
        try await TestMicroblog.use { test in
            let written = try await test.raw("bob").write(Tuple([.int(1)]), to: "jobs", key: nil)
            await test.microblog.index.wait(for: written.position)
            #expect(test.microblog.index.hasReached(written.position))
        }
    }

    @Test("stops serving and ends the streams of changes when it loses its feed")
    func gapInChanges() async throws {
        let store = InterruptingStore(InMemoryTupleStore())
        let blog = Microblog(store: store)
        let following = Task { await blog.index.follow(store) }
        defer { following.cancel() }
        try await eventually("the index is there") { blog.index.isServing }
        let changes = blog.view.changes()
        store.counter.isGone.withLock { $0 = true }
        _ = try await Self.post("missed", store)
        for await _ in changes { Issue.record("the feed lost this change") }
        #expect(blog.index.view == .loading)
    }

    @Test("is rebuilt after its feed overflows, with pauses, and reports the cause")
    func overflow() async throws {
        let store = InterruptingStore(InMemoryTupleStore())
        let blog = Microblog(store: store)
        let (failures, failure) = AsyncStream.makeStream(of: Failure.Code.self)
        let following = Task { await blog.index.follow(store) { failure.yield($0.code) } }
        defer { following.cancel() }
        try await eventually("the index is there") { blog.index.isServing }
        store.counter.overflows.withLock { $0 = true }
        let began = ContinuousClock.now
        var posts = 0
        try await eventually("it was rebuilt twice") {
            _ = try await Self.post("more", store)
            posts += 1
            return store.loads >= 3
        }
        // The pauses are 200 and 400 ms, or up to a quarter less.
        #expect(ContinuousClock.now - began >= .milliseconds(450))
        #expect(await failures.first { _ in true } == .positionGone)
        store.counter.overflows.withLock { $0 = false }
        try await eventually("no post is missing") {
            blog.accounts.counts(of: "a", isForOutsider: false).posts == posts
        }
    }

    @Test("hides a post that it lacks, even if a damaged tuple file still has it")
    func unknownPost() async throws {
        let (store, sound) = (InMemoryTupleStore(), InMemoryTupleStore())
        let id = try await Self.post("deleted", store).id
        _ = try await sound.take(try await Self.post("deleted", sound).id, from: "blog")
        let blog = Microblog(store: store)
        let following = Task { await blog.index.follow(sound) }
        defer { following.cancel() }
        try await eventually("the index is there") { blog.index.isServing }
        #expect(try await blog.timelines.statuses([id], for: nil).isEmpty)
    }

    @Test("is built only once the server has caught up with a leader", arguments: [Failure.Code.busy, .noLeader])
    func behind(trouble: Failure.Code) async throws {
        let store = InterruptingStore(InMemoryTupleStore())
        _ = try await store.write(PostTuple.plain(user: "a", topic: "t", message: "one"), to: "blog", key: nil)
        let blog = Microblog(store: store)
        store.counter.trouble.withLock { $0.code = trouble }
        let following = Task { await blog.run() }
        defer { following.cancel() }
        try await eventually("it has asked again") { store.counter.trouble.withLock { $0.count } > 3 }
        #expect(blog.index.view == .starting && store.loads == 0)
        await expectProblem(.notReady) { _ = try await blog.database.confirmView() }
        store.counter.trouble.withLock { $0.code = nil }
        try await eventually("it is made of everything") { blog.index.isServing }
        #expect(blog.accounts.counts(of: "a", isForOutsider: false).posts == 1)
    }

    @Test("is rebuilt without a leader in a running server, and serves, but is not confirmed")
    func anewWithoutLeader() async throws {
        let store = InterruptingStore(InMemoryTupleStore())
        let blog = Microblog(store: store)
        let following = Task { await blog.run() }
        defer { following.cancel() }
        try await eventually("it is made of everything") { blog.index.isServing }
        store.counter.trouble.withLock { $0.code = .noLeader }
        store.counter.isGone.withLock { $0 = true }
        // Ends the stream, and none begins.
        _ = try await store.write(PostTuple.plain(user: "a", topic: "t", message: "one"), to: "blog", key: nil)
        try await eventually("it hears nothing") { !blog.index.isServing }
        store.counter.isGone.withLock { $0 = false }
        try await eventually("it serves again") { blog.index.isServing }
        #expect(blog.accounts.counts(of: "a", isForOutsider: false).posts == 1)
        await #expect(throws: Failure.self) { try await blog.database.confirmView() }
        store.counter.trouble.withLock { $0.code = nil }
        let written = try await Self.post("two", store).position
        #expect(try await blog.database.confirmView() >= written)
        #expect(blog.index.hasReached(written))
    }

    @Test("keeps nobody waiting if a policy does not let the server read")
    func notAllowed() async throws {
        let store = InterruptingStore(InMemoryTupleStore())
        store.counter.trouble.withLock { $0.code = .notAllowed }
        let blog = Microblog(store: store)
        let following = Task { await blog.run() }
        defer { following.cancel() }
        try await eventually("there is nothing to wait for") { blog.index.view.isSettled }
        #expect(!blog.index.isServing)
    }

    @Test("has every committed post after a linearizable catch-up, however late the events arrive")
    func late() async throws {
        try await TestMicroblog.use { test in
            let (store, bob) = (LateStore(test.store, late: BlogSpaces.posts), try await test.signIn("bob"))
            let other = Microblog(store: store)
            try await test.following(other, store) {
                store.gate.closeUntilAwaited()
                let post = try await test.microblog.posts.post(.init(message: "hi"), as: bob)
                try await other.database.catchUp(.linearizable)
                #expect(other.index.read { $0.posts[post] != nil })
            }
        }
    }

    @Test("finds the new text of a post that was edited while the server was down")
    func changedMeanwhile() async throws {
        let directory = FileManager.default.temporaryDirectory.appendingPathComponent(
            "starling-words-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: directory) }
        let store = InterruptingStore(InMemoryTupleStore())
        let post = try await store.write(
            PostTuple.plain(user: "a", topic: "t", message: "needle"), to: "blog", key: nil
        ).id
        var settings = Microblog.Settings()
        settings.directory = directory.path
        for word in ["needle", "thread"] {
            if word == "thread" {
                let edit = Fact.edit(by: "a", post: post, message: "needle", PostDetails())
                _ = try await store.write(Tuple(edit.fields), to: edit.space, key: nil)
                _ = try await store.replace(
                    post, in: "blog", with: PostTuple.plain(user: "a", topic: "t", message: word))
                _ = try await store.write(
                    PostTuple.plain(user: "a", topic: "t", message: "later"), to: "blog", key: nil)
            }
            let blog = Microblog(store: store, settings: settings)
            let following = Task { await blog.run() }
            try await eventually("'\(word)' is found") {
                ((try? await blog.timelines.search(word, limit: 9, for: nil)) ?? []).map(\.id) == [post]
            }
            following.cancel()
            await following.value
        }
    }

    @Test("rebuilds the search file if it is damaged")
    func damagedFile() async throws {
        let directory = FileManager.default.temporaryDirectory.appendingPathComponent(
            "starling-words-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: directory) }
        let store = InMemoryTupleStore()
        _ = try await store.write(PostTuple.plain(user: "a", topic: "t", message: "needle"), to: "blog", key: nil)
        var settings = Microblog.Settings()
        settings.directory = directory.path
        for isDamaged in [false, true] {
            if isDamaged {
                let file = directory.appendingPathComponent("search.sqlite")
                try Data(repeating: 7, count: 9_000).write(to: file)
                for ending in ["-wal", "-shm"] { try? FileManager.default.removeItem(atPath: file.path + ending) }
            }
            let blog = Microblog(store: store, settings: settings)
            let following = Task { await blog.run() }
            try await eventually("the word is found, damaged before: \(isDamaged)") {
                ((try? await blog.timelines.search("needle", limit: 9, for: nil)) ?? []).count == 1
            }
            following.cancel()
            await following.value
        }
    }
}
