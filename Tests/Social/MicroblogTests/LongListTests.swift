@testable import BlogIndexing
import ByteCoding
import InputFiles
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace

@Suite("Paging through long lists with few matches")
struct LongListTests {
    @Test(
        "pages return every match once and in order, and each scans a limited number of ids", arguments: UInt64(1)...30)
    func pages(seed: UInt64) {
        var random = SplitMix(seed: seed)
        let lists = (0..<Int.random(in: 1...6, using: &random)).map { _ in
            var list = StoredLists().list()
            for _ in 0..<Int.random(in: 0...200, using: &random) {
                list.set(.random(in: 1...500, using: &random), isPresent: true)
            }
            return list
        }
        let (above, below) = (
            TupleID.random(in: 0...100, using: &random), TupleID.random(in: 400...501, using: &random)
        )
        let period = UInt64.random(in: 1...60, using: &random)
        var wanted: Set<TupleID> = []
        for list in lists {
            list.forEach(above: above, below: below, newestFirst: true) { id in
                if id.rawValue % period == 0 { wanted.insert(id) }
                return true
            }
        }
        for isUpwards in [false, true] {
            var page = StatusPage(limit: .random(in: 1...20, using: &random), maxID: below)
            if isUpwards { page.minID = above } else { page.sinceID = above }
            var found: [TupleID] = []
            while true {
                var lookedAt = 0
                let part = page.merge(lists, lookingAt: 7) { id in
                    lookedAt += 1
                    return id.rawValue % period == 0
                }
                #expect(lookedAt <= 7 && part.ids.count <= page.limit)
                found = isUpwards ? part.ids + found : found + part.ids
                guard let next = isUpwards ? part.newest : part.oldest else { break }
                if isUpwards { page.minID = next } else { page.maxID = next }
            }
            #expect(found == wanted.sorted(by: >), "upwards: \(isUpwards)")
        }
    }

    @Test("the home timeline is complete for a user who follows many people", arguments: UInt64(1)...4)
    func home(seed: UInt64) {
        var (random, state) = (SplitMix(seed: seed), BlogIndex.State())
        let names = (0..<80).map { AccountName("user\($0)") }
        for (number, name) in zip(TupleID(1)..., names) where number.rawValue % 8 > 0 {
            state.factIndexer.change(.follow(by: "ann", name), number, isPresent: true)
        }
        state.factIndexer.change(.mute(by: "ann", names[9]), 100, isPresent: true)
        var told: [(id: TupleID, by: AccountName)] = []
        for step in TupleID(200)..<1_200 {
            // Few of those who write in the middle are followed.
            let name = (500..<800).contains(step) ? names[8] : names.randomElement(using: &random) ?? "ann"
            let boosted = told.randomElement(using: &random)
            if let boosted, state.posts[boosted.id] != nil, Bool.random(using: &random) {
                state.factIndexer.change(
                    .boost(by: name, post: boosted.id, author: boosted.by), step << 16, isPresent: true)
            } else {
                state.postIndexer.add(Post(id: step << 16, user: name, topic: "tea", message: "hi"))
            }
            told.append((step << 16, name))
        }
        let expected = told.reversed().filter { state.homeTimeline.contains($0.id, by: $0.by, of: "ann") }.map(\.id)
        var (found, page) = ([TupleID](), StatusPage(limit: 20))
        while let oldest = state.homeTimeline.page(of: "ann", withRepeats: false, withChat: true, page).oldest {
            found += state.homeTimeline.page(of: "ann", withRepeats: false, withChat: true, page).ids
            page.maxID = oldest
        }
        #expect(found == expected && expected.count > 100)
    }

    @Test("paging finds the only post with a picture after 25,000 newer posts")
    func rarePicture() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let gif = Array(smallGIF().utf8)
            var draft = Draft(message: "look", topic: "tea")
            draft.details.attachments = [
                try await blog.pictures.upload(TemporaryFile(gif, in: "/tmp"), description: "", as: bob)
            ]
            let picture = try await blog.posts.post(draft, as: bob)
            blog.index.change { state in
                for number in 1...UInt64(25_000) {
                    let id = picture + number << 16
                    state.postIndexer.add(Post(id: id, user: "bob", topic: "tea", message: "words"))
                }
            }
            var conditions = PostConditions()
            conditions.hasImages = true
            for selection in [PostSelection.by("bob", onlyImages: true), .some(conditions, topic: "tea")] {
                let first = try await blog.timelines.statuses(selection, StatusPage(), for: nil)
                #expect(first.statuses.isEmpty && first.hasMore)
                let oldest = try #require(first.oldest)
                let second = try await blog.timelines.statuses(selection, StatusPage(maxID: oldest), for: nil)
                #expect(second.statuses.map(\.id) == [picture] && !second.hasMore)
            }
        }
    }

    @Test("every reply is on some page of its conversation, and none of them is long")
    func conversation() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            var random = SplitMix(seed: 7)
            var all = [try await blog.posts.post(.init(message: "0"), as: bob)]
            for number in 1...120 {
                // Most reply to the first post, or to its first reply.
                let place = min(Int.random(in: 0...4, using: &random), all.count - 1)
                let parent = place < 2 ? all[place] : try #require(all.randomElement(using: &random))
                all.append(try await blog.posts.post(.init(message: "\(number)", inReplyTo: parent), as: bob))
            }
            func answers(below post: TupleID) async throws -> Set<TupleID> {
                var (found, last) = (Set<TupleID>(), TupleID?.none)
                repeat {
                    let thread = try await blog.timelines.thread(around: post, before: last, upTo: (3, 10), for: nil)
                    #expect(thread.below.count <= 30 && thread.above.count <= 3)
                    found.formUnion(thread.below.map(\.id))
                    for answer in thread.cut { found.formUnion(try await answers(below: answer)) }
                    last = thread.earlier
                } while last != nil
                return found
            }
            #expect(try await answers(below: all[0]) == Set(all.dropFirst()))
            let newest = try await blog.timelines.thread(around: all[0], before: nil, upTo: (3, 10), for: nil)
            #expect(newest.earlier != nil && newest.below.count >= 10)
        }
    }
}
