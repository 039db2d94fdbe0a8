import BlogIndexing
@testable import Microblog
import MicroblogHTTP
import Synchronization
@testable import TestGateway
import Testing
import TupleSpace

@Suite("The dispatcher of streams", .timeLimit(.minutes(5)))
struct StreamDispatcherTests {
    private struct Stream: StreamAudience {
        var member: AccountName?
        var hasStrangersPosts = false
    }

    /// It takes no change while it is held, like a dispatcher that sends a post to thousands.
    private final class BusyRecipient: StreamRecipient {
        let isHeld = Atomic(false)
        let wasEnded = Atomic(false)
        let newest = Mutex<TupleID?>(nil)
        var isEmpty: Bool { false }

        func tell(_ change: BlogChange) async {
            if case .posted(let post) = change { newest.withLock { $0 = post.id } }
            while isHeld.load(ordering: .relaxed), !Task.isCancelled { try? await Task.sleep(for: .milliseconds(2)) }
        }

        func endAll() { wasEnded.store(true, ordering: .relaxed) }
    }

    private func withBlog(_ body: (Microblog, SignedInUser) async throws -> Void) async throws {
        let blog = Microblog(store: InMemoryTupleStore())
        let running = Task { await blog.run() }
        defer { running.cancel() }
        try await eventually("the index is ready") { blog.index.isServing }
        let ann = try await blog.demoAccounts.signIn("ann")
        try await body(blog, try #require(ann))
    }

    @Test("ends no stream because streams have stored the numbers of many notifications")
    func numbersFillNoFeed() async throws {
        try await withBlog { blog, ann in
            let recipient = BusyRecipient()
            let dispatching = Task { await StreamDispatcher(view: blog.view, recipients: [recipient]).run() }
            defer { dispatching.cancel() }
            recipient.isHeld.store(true, ordering: .relaxed)
            try await eventually("the dispatcher is busy") { () async throws -> Bool in
                _ = try await blog.posts.post(Draft(message: "Hello"), as: ann)
                return recipient.newest.withLock { $0 != nil }
            }
            for number in UInt64(1)...1_100 {
                let record = NumberBatch(number, []).record(by: ann.name)
                _ = try await blog.store.acting(as: .user(BlogSpaces.server)).write(
                    Tuple(Fact.record(record).fields), to: BlogSpaces.own, key: nil)
                try await blog.view.catchUp(.local)
            }
            #expect(blog.index.read { $0.people.records(.notificationNumbers, of: ann.name).count } == 1_100)
            let last = try await blog.posts.post(Draft(message: "The end"), as: ann)
            recipient.isHeld.store(false, ordering: .relaxed)
            try await eventually("the post comes, or the streams end") {
                recipient.newest.withLock { $0 == last } || recipient.wasEnded.load(ordering: .relaxed)
            }
            let wasEnded = recipient.wasEnded.load(ordering: .relaxed)
            #expect(!wasEnded)
        }
    }

    @Test("asks only the streams of a post's candidates, and those that have strangers' posts")
    func asksFewStreams() async throws {
        try await withBlog { blog, ann in
            let signedIn = try await blog.demoAccounts.signIn("bob")
            let bob = try #require(signedIn)
            try await blog.relationships.relate(ann.name, .follow, true, as: bob)
            let table = StreamTable<Stream, Int>()
            let concerned = [
                Stream(member: ann.name), Stream(member: bob.name), Stream(member: "eve", hasStrangersPosts: true),
                Stream(hasStrangersPosts: true),
            ]
            let places = concerned.map { table.add(0, to: $0) }
            for number in 0..<100 { _ = table.add(0, to: Stream(member: AccountName("other\(number)"))) }
            let post = try await blog.posts.post(Draft(message: "Hello"), as: ann)
            #expect(Set(table.candidates(for: post, by: ann.name, in: ReadOnlyBlog(blog)).keys) == Set(concerned))
            for place in places { table.remove(place) }
            #expect(table.candidates(for: post, by: ann.name, in: ReadOnlyBlog(blog)).isEmpty)
        }
    }
}
