@testable import BlogIndexing
@testable import BlogOperations
@testable import IndexFixtures
import Microblog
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

    @Test("a small site lists all its posts, and their last edits")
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

    @Test("a large site lists its newest posts, and tells a restore the same as a whole list", arguments: [1, 4, 7])
    func large(limit: Int) async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let posts = try await post(8, test, as: bob)
            let backup = try await blog.restoring.latestState(limit: nil)
            _ = try await post(3, test, as: bob)
            try await blog.posts.edit(posts[1], "edited", PostDetails(), as: bob)
            for post in [posts[0], posts[7]] { _ = try await blog.posts.delete(post, as: bob) }
            let state = try await blog.restoring.latestState(limit: limit)
            let later = try #require(LatestState(state.encoded([1]), [1]))
            #expect(later == state && later.posts.count == limit && later.older?.count == 9 - limit)
            #expect(backup.posts(deletedIn: later, blog.clock) == [posts[0], posts[7]])
            #expect(backup.lostPosts(of: later) == 3)
        }
    }

    @Test("a new index lists all posts until there is a backup after which it has seen all removals")
    func newIndex() {
        let index = BlogIndex()
        index.write { state in for id in TupleID(1)...12_000 { state.localPosts.add(id) } }
        var state = LatestState(time: 1)
        (state.rights, state.lastBackup) = (CarriedRights(), nil)
        state.updatePosts(from: index, limit: 10)
        let since = state.older?.since ?? 0
        #expect(since > 0 && state.posts == Array(11_991...12_000))
        for (time, count) in [(since - 1, 12_000), (since, 10)] {
            state.lastBackup = Backup(file: "a", machine: "m")
            state.lastBackup?.time = time
            state.updatePosts(from: index, limit: 10)
            #expect(state.posts == Array((TupleID(1)...12_000).suffix(count)))
        }
        // Release 0.2.0 may have to read a state without rights.
        state.rights = nil
        state.updatePosts(from: index, limit: 10)
        #expect(state.posts.count == 12_000 && state.older == nil)
    }

    @Test("the oldest removals are forgotten, and the state then says since when it has all")
    func manyRemovals() {
        let posts = LocalPosts()
        #expect(posts.trackRemovals(from: .epoch) == .epoch)
        for id in 1...UInt64(LocalPosts.removalLimit + 1) { posts.remove(TupleID(id), at: WallTime(milliseconds: id)) }
        let forgotten = UInt64(LocalPosts.removalLimit / 4)
        #expect(
            posts.knowsRemovalsSince.milliseconds == forgotten
                && posts.newestRemoved(.max, below: nil).suffix(1) == [TupleID(forgotten + 1)])
    }

    @Test("a large site carries only the quote policies that were changed, and a restore repeats these")
    func quotePolicies() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            var draft = Draft(message: "hello")
            draft.quotePolicy = .followers
            let (_, changed) = (try await blog.posts.post(draft, as: bob), try await blog.posts.post(draft, as: bob))
            try await eventually("a millisecond has passed") { blog.clock.now > blog.clock.time(of: changed) }
            try await blog.posts.setQuotePolicy(.nobody, of: changed, as: bob)
            let later = try #require(try await blog.restoring.latestState(limit: 1).rights)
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
