import Synchronization
import Testing
import TupleSpace

@testable import Microblog

@Suite("The posts of the latest state")
struct LocalPostsTests {
    @Test("a save looks only at the posts that have changed")
    func cost() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            var posts: [TupleID] = []
            for _ in 0..<50 { posts.append(try await blog.posts.post(.init(message: "hello"), as: bob)) }
            func lookedAt() -> Int { blog.restoring.saved.posts.withLock { $0.lookedAt } }
            #expect(try await blog.restoring.latestState().posts == posts.map(\.rawValue) && lookedAt() == 50)
            try await blog.posts.mark(posts[0], .favourite, true, as: bob)
            #expect(try await blog.restoring.latestState().posts.count == 50 && lookedAt() == 50)
            try await blog.posts.edit(posts[1], "edited", PostDetails(), as: bob)
            _ = try await blog.posts.delete(posts.remove(at: 7), as: bob)
            posts.append(try await blog.posts.post(.init(message: "new"), as: bob))
            let state = try await blog.restoring.latestState()
            #expect(state.posts == posts.map(\.rawValue) && lookedAt() == 53)
            #expect(state.rights.map { Array($0.edits.keys) } == [posts[1].rawValue])
        }
    }

    @Test(
        "all posts are looked at again after a rebuild of the index, or after too many changes",
        arguments: [false, true])
    func unknownChanges(isRebuilt: Bool) {
        var (state, posts) = (BlogIndex.State(), LocalPosts())
        let index = BlogIndex()
        state.add(Post(id: TupleID(1), user: "ann", topic: "tea", message: "old"))
        index.adopt(state, isComplete: true)
        posts.update(from: index)
        #expect(posts.ids.ids == [1])
        let new = Post(id: TupleID(2), user: "ann", topic: "tea", message: "new")
        if isRebuilt {
            state.add(new)
            index.adopt(state, isComplete: true)
        } else {
            index.change { state in
                for id in 0...UInt64(ChangedPosts.limit) { state.changedLocalPosts.note(1_000 + id) }
                state.add(new)
            }
        }
        posts.update(from: index)
        #expect(posts.ids.ids == [1, 2] && posts.lookedAt == 3)
    }

    @Test("packed ids equal a set after any changes, and are read back", arguments: UInt64(1)...3)
    func packed(seed: UInt64) {
        var (random, packed, model) = (SeededGenerator(state: seed), PackedIDs(), Set<UInt64>())
        for round in 0..<12 {
            let ids = Set(
                (0..<(round % 3 == 0 ? 5_000 : 5)).map { _ in UInt64.random(in: 1...20_000, using: &random) << 16 })
            let changes = ids.sorted().map { (id: $0, isPresent: Int.random(in: 0..<4, using: &random) > 0) }
            let (before, former) = (packed, model)
            packed.apply(changes)
            for (id, isPresent) in changes { if isPresent { model.insert(id) } else { model.remove(id) } }
            var read: [UInt64] = []
            for value in packed.values { #expect(PackedIDs.unpack(value, into: &read)) }
            #expect(read == model.sorted() && packed == PackedIDs(read) && (packed == before) == (model == former))
        }
        packed.apply(model.sorted().map { ($0, false) })
        #expect(packed.values.isEmpty)
    }

    @Test("the stored distances continue from one value to the next, as those of release 0.2.0 do")
    func format() {
        #expect(PackedIDs([3, 4, 304]).values == [.bytes([3, 1, 0xAC, 2])])
        #expect(PackedIDs(Array(5...4_102)).values.last == .bytes([1, 1]))
    }
}
