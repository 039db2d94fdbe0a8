@testable import BlogIndexing
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("Transactions in the index")
struct WholeTransactionTests {
    private static let writers = 8
    private static let repliesPerWriter = 50

    @Test("No reader sees a reply without its parent while many users post")
    func replyWithParent() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let root = try await blog.posts.post(.init(message: "root"), as: bob)
            // A reply is two tuples in two spaces: the post, and the fact that names its parent.
            let reader = Task {
                var orphans: Set<TupleID> = []
                var sizes: Set<Int> = []
                while !Task.isCancelled {
                    blog.index.read { state in
                        sizes.insert(state.everything.count)
                        var rest = Self.writers
                        state.everything.forEach(above: root, newestFirst: true) { post in
                            if state.parent(of: post)?.post != root { orphans.insert(post) }
                            rest -= 1
                            return rest > 0
                        }
                    }
                    await Task.yield()
                }
                return (orphans: orphans.count, statesSeen: sizes.count)
            }
            defer { reader.cancel() }
            try await withThrowingDiscardingTaskGroup { group in
                for writer in 0..<Self.writers {
                    group.addTask {
                        for number in 0..<Self.repliesPerWriter {
                            _ = try await blog.posts.post(
                                .init(message: "\(writer) \(number)", inReplyTo: root), as: bob)
                        }
                    }
                }
            }
            reader.cancel()
            let seen = await reader.value
            #expect(seen.orphans == 0)
            #expect(seen.statesSeen > 1, "the reader ran while the replies were written")
            #expect(blog.index.read { $0.allReplies.count } == Self.writers * Self.repliesPerWriter)
        }
    }
}
