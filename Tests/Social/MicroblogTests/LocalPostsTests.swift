@testable import BlogIndexing
@testable import BlogOperations
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("The posts of the latest state")
struct LocalPostsTests {
    private func post(_ count: Int, _ test: TestMicroblog, as user: SignedInUser) async throws -> [TupleID] {
        var posts: [TupleID] = []
        for _ in 0..<count { posts.append(try await test.microblog.posts.post(.init(message: "hello"), as: user)) }
        return posts
    }

    @Test("a state lists all its posts, and their last edits")
    func small() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            var posts = try await post(5, test, as: bob)
            try await blog.posts.edit(posts[1], "edited", PostDetails(), as: bob)
            _ = try await blog.posts.delete(posts.remove(at: 3), as: bob)
            let state = try await blog.restoring.latestState()
            #expect(state.posts == posts && state.older == nil)
            #expect(state.rights.map { Array($0.edits.keys) } == [posts[1]])
        }
    }

    @Test(
        "the file of a large site before 0.5.0, which lists only its newest posts, tells a restore the same",
        arguments: [1, 4, 7])
    func large(limit: Int) async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let posts = try await post(8, test, as: bob)
            let backup = try await blog.restoring.latestState()
            _ = try await post(3, test, as: bob)
            let removed = [posts[0], posts[7]]
            for post in removed { _ = try await blog.posts.delete(post, as: bob) }
            var state = try await blog.restoring.latestState()
            let listed = Array(state.posts.suffix(limit))
            state.packedPosts = PackedIDs(listed)
            state.older = .init(
                below: listed[0], count: 9 - limit, removed: removed.filter { $0 < listed[0] }, since: .epoch)
            let later = try #require(LatestState(state.encoded([1]), [1]))
            #expect(later == state)
            #expect(backup.posts(deletedIn: later, blog.clock) == removed)
            #expect(backup.lostPosts(of: later) == 3)
        }
    }

    @Test("a state lists more posts than one batch")
    func batches() {
        let index = BlogIndex()
        index.write { state in for id in TupleID(1)...12_000 { state.localPosts.set(id, isPresent: true) } }
        var state = LatestState(time: 1)
        state.updatePosts(from: index)
        #expect(state.posts == Array(TupleID(1)...12_000))
    }

    @Test("a site with many quote policies carries only those that were changed, and a restore repeats these")
    func quotePolicies() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            var draft = Draft(message: "hello")
            draft.quotePolicy = .followers
            let (_, changed) = (try await blog.posts.post(draft, as: bob), try await blog.posts.post(draft, as: bob))
            try await eventually("a millisecond has passed") { blog.clock.now > blog.clock.time(of: changed) }
            try await blog.posts.setQuotePolicy(.nobody, of: changed, as: bob)
            var later = try #require(try await blog.restoring.latestState().rights)
            later.records = CarriedRecords()
            try await CarriedQuotePolicies(database: blog.database, limits: (1, .max)).add(to: &later)
            func policies(_ records: [CarriedRights.Record]) -> [[Value]] {
                records.map(\.fields).filter { $0[0].text == FactKind.quotePolicy.rawValue }
            }
            func fields(_ policy: QuotePolicy) -> [Value] {
                Fact.quotePolicy(by: "bob", post: changed, policy).fields
            }
            #expect(policies(later.records.all) == [fields(.nobody)])
            // Now the site is as in a backup from before the change.
            try await blog.posts.setQuotePolicy(.followers, of: changed, as: bob)
            let changes = try await blog.restoring.changes(toReach: later, at: .distantFuture)
            #expect(policies(changes.removed.map(\.record)) == [fields(.followers)])
            #expect(policies(changes.added) == [fields(.nobody)])
        }
    }

    @Test("the stored distances continue from one value to the next, as those of release 0.2.0 do")
    func format() {
        #expect(PackedIDs([3, 4, 304]).values == [.bytes([3, 1, 0xAC, 2])])
        #expect(PackedIDs(Array(5...4_102)).values.last == .bytes([1, 1]))
        #expect(PackedIDs(Array(5...9_000)).ids == Array(5...9_000))
    }
}
