@testable import BlogIndexing
import BlogStore
import ByteCoding
import Federation
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace

@Suite("The ledger of remote posts")
struct RetentionLedgerTests {
    private typealias Post = RetentionPlan.Post
    private static let day = FederationLimits.day
    private static let roomy = RetentionPlan.Limits(quota: .max, count: .max, bytes: .max)

    /// Posts in a dictionary. Counts how often one is looked at.
    private final class Posts: RetentionSource, RetentionAccess {
        private(set) var all: [TupleID: Post] = [:]
        private var replies: [TupleID: Set<TupleID>] = [:]
        /// All ids are below this one.
        private var end: TupleID = 0
        let ledger = RetentionLedger()
        /// The steps after which a sweep is interrupted.
        var stepsLeft = Int.max
        var accounts: [AccountName] = []
        var lookedAt = 0

        subscript(id: TupleID) -> Post? {
            get { all[id] }
            set {
                all[id] = newValue
                end = max(end, id + 1)
                if ledger.isInUse { ledger.noteChange(of: id) }
                if let parent = newValue?.parent { replies[parent, default: []].insert(id) }
            }
        }

        func remotePosts(_ limit: Int, below id: TupleID) -> [TupleID] {
            Array((0..<min(id, end)).reversed().lazy.filter { self.all[$0] != nil }.prefix(limit))
        }

        func retention(of id: TupleID) -> (post: Post, replies: [TupleID])? {
            lookedAt += 1
            return all[id].map { ($0, replies[id]?.sorted() ?? []) }
        }

        func step<Result: Sendable>(_ body: (RetentionLedger, Posts) -> Result) throws -> Result {
            guard stepsLeft > 0 else { throw CancellationError() }
            stepsLeft -= 1
            return body(ledger, self)
        }

        func plan(_ limits: RetentionPlan.Limits, swept: UInt64 = 0, now: UInt64) throws -> RetentionPlan {
            lookedAt = 0
            ledger.begin(accounts: accounts, corrections: ClockCorrections())
            return try RetentionSweep(
                self, limits, swept: WallTime(milliseconds: swept), now: WallTime(milliseconds: now)
            ).plan()
        }
    }

    @Test("a flood from many domains displaces no message, and leaves room for followed accounts")
    func flood() throws {
        let posts = Posts()
        for id in TupleID(1)...1_000 {
            let claim = RetentionPlan.Claim(host: "\(id).example", isAddressed: true, isFollowed: id == 1_000)
            posts[id] = Post(tuple: id, bytes: 100, active: 0, claim: claim)
        }
        let plan = try posts.plan(.init(quota: 10_000, count: 10, bytes: .max), now: FederationLimits.postMilliseconds)
        #expect(plan.doomed.keys.sorted() == Array(50...999) && plan.totals.overQuota.count == 950)
    }

    @Test("a chosen post keeps 20 ancestors")
    func ancestors() throws {
        let posts = Posts()
        for id in TupleID(1)...30 {
            posts[id] = Post(tuple: id, bytes: 100, active: 0, parent: id - 1, claim: .init(host: "b.example"))
        }
        posts[29]?.claim.choosers = ["bob"]
        #expect(
            try posts.plan(Self.roomy, now: FederationLimits.postMilliseconds).doomed.keys.sorted() == Array(1...8) + [
                30
            ])
    }

    @Test("a sweep looks only at posts that have changed or are due", arguments: [Int.max, 100_000])
    func cost(quota: Int) throws {
        let (posts, limits) = (Posts(), RetentionPlan.Limits(quota: quota, count: .max, bytes: .max))
        let (swept, now) = (20 * Self.day, 21 * Self.day)
        for id in TupleID(1)...5_000 {
            // The first 4,000 were kept beyond their time. One of the others expires each millisecond.
            let active = WallTime(
                milliseconds: id <= 4_000 ? 0 : now - FederationLimits.postMilliseconds + id.rawValue - 4_000)
            posts[id] = Post(
                tuple: id, bytes: 100, active: active, claim: .init(host: "b.example", isAddressed: id <= 4_000))
        }
        #expect(try posts.plan(limits, swept: swept, now: now).totals.count == 4_000 && posts.lookedAt == 5_000)
        #expect(try posts.plan(limits, swept: swept, now: now).totals.count == 4_000 && posts.lookedAt == 0)
        posts[7]?.claim.isAddressed = false
        let plan = try posts.plan(limits, swept: swept, now: now + 3)
        #expect(plan.doomed.keys.sorted() == [7, 4_001, 4_002, 4_003] && plan.totals.bytes == 399_900)
        #expect(posts.lookedAt == 4)
    }

    @Test("decides the same as a plan that is made from all posts", arguments: UInt64(1)...12)
    func model(seed: UInt64) throws {
        var (random, posts) = (SplitMix(seed: seed), Posts())
        var (now, swept, tuple) = (100 * Self.day, UInt64(0), TupleID(1_000))
        var limits = Self.roomy
        func chance(_ one: Int) -> Bool { Int.random(in: 0..<one, using: &random) == 0 }
        for _ in 0..<100 {
            now += .random(in: 0...2 * Self.day, using: &random)
            if chance(8) { limits.quota = [.max, 40_000, 8_000, 2_000][.random(in: 0..<4, using: &random)] }
            if chance(8) { (limits.count, limits.bytes) = chance(2) ? (20, .max) : (.max, 9_000) }
            for _ in 0..<Int.random(in: 0..<12, using: &random) {
                let id = TupleID.random(in: 1...120, using: &random)
                tuple = tuple.next
                var post =
                    posts[id]
                    ?? Post(
                        tuple: tuple, bytes: 100, active: WallTime(milliseconds: now),
                        claim: .init(host: "\(id.rawValue % 3).example"))
                if chance(6) {
                    (post.active, post.bytes) = (WallTime(milliseconds: now), .random(in: 50...300, using: &random))
                }
                if chance(2) { post.parent = id - min(id.rawValue, .random(in: 1...3, using: &random)) }
                if chance(3) { post.claim.isAddressed.toggle() }
                if chance(4) { post.claim.isFollowed.toggle() }
                if chance(4) { post.claim.choosers = ["ann", "bob", "cy"].filter { _ in chance(2) } }
                if chance(9) { post.lifetime = [.usual, .pinned, .relayed][.random(in: 0..<3, using: &random)] }
                posts[id] = chance(12) ? nil : post
            }
            // A server may stop in any step, and continues with the ledger as it was then.
            if chance(2) {
                posts.stepsLeft = .random(in: 0..<9, using: &random)
                _ = try? posts.plan(limits, swept: swept, now: now)
                posts.stepsLeft = .max
                continue
            }
            let plan = try posts.plan(limits, swept: swept, now: now)
            let model = RetentionModel(
                posts.all, limits, swept: WallTime(milliseconds: swept), now: WallTime(milliseconds: now),
                fingerprint: posts.ledger.fingerprint)
            #expect(plan == model.plan)
            for id in plan.doomed.keys.sorted() where !chance(10) { posts[id] = nil }
            if plan.keepsMore { swept = now }
        }
    }

    /// Performs one action that may change what a remote post is kept for.
    private func act(
        _ site: FederatedMicroblog, _ posts: inout [TupleID], _ random: inout SplitMix
    ) async throws {
        let (blog, isSet) = (site.blog, Bool.random(using: &random))
        let post = posts[.random(in: 0..<posts.count, using: &random)]
        let other = posts[.random(in: 0..<posts.count, using: &random)]
        let author = blog.index.read { $0.author(ofPost: post) } ?? "bob"
        func state(_ fact: Fact) async throws {
            let step: Transaction.Step =
                isSet ? .write(fact.fields, to: fact.space) : .takeIfAny(space: fact.space, .init(fact.template))
            try await blog.database.commit(BlogTransaction([step], federating: .nothing))
        }
        switch Int.random(in: 0..<13, using: &random) {
        case 0, 1:
            let person = FederatedMicroblog.person(isSet ? "bea" : "carl")
            var note = FetchedNote(
                try FederatedMicroblog.note("x", id: "https://b.example/p/\(posts.count)"), by: person)
            note.isRelayed = .random(using: &random)
            posts += try await site.inbox.store([note]).compactMap { $0 }
        case 2: posts.append(try await site.post("local", answers: isSet ? post : nil))
        case 3: try await state(.favourite(by: "bob", post: post, author: author))
        case 4: try await state(.boost(by: "fan@b.example", post: post, author: author))
        case 5: try await state(.bookmark(by: "alice", post: post))
        case 6, 7:
            let name = blog.index.read { $0.author(ofPost: other) } ?? "bob"
            try await state(.reply(by: author, post: post, to: other, author: name))
        case 8, 9: try await state(.quote(by: author, post: post, of: other))
        case 10: try await state(.record(PersonalRecord(.pin, by: author, [.id(post)])))
        case 11: try await state(.follow(by: "alice", "bea@b.example"))
        default:
            let tuple = blog.index.read { $0.limited[post]?.tuple }
            let space = tuple == nil ? BlogSpaces.posts : BlogSpaces.limited
            _ = try await blog.database.server.take(tuple ?? post, from: space)
        }
        try await blog.database.catchUp(.local)
    }

    @Test("all posts are looked at after an account is deleted, because messages to it may no longer stay")
    func deletedReader() throws {
        let posts = Posts()
        for id in TupleID(1)...100 {
            posts[id] = Post(tuple: id, bytes: 100, active: 0, claim: .init(host: "b.example"))
        }
        let sweeps: [(accounts: [AccountName], lookedAt: Int)] = [
            (["bob"], 100), (["ann", "bob"], 0), (["bob", "cy"], 100), (["bob", "cy"], 0),
        ]
        for sweep in sweeps {
            posts.accounts = sweep.accounts
            _ = try posts.plan(Self.roomy, now: 0)
            #expect(posts.lookedAt == sweep.lookedAt)
        }
    }

    @Test("the index names each post whose reasons to stay have changed", arguments: UInt64(1)...3)
    func changes(seed: UInt64) async throws {
        try await FederatedMicroblog.use { site in
            // The site's own sweeps take the changes of its index.
            let other = Microblog(store: site.test.store)
            try await site.test.following(other) {
                var random = SplitMix(seed: seed)
                var (posts, known) = ([try await site.post("first")], [TupleID: Post]())
                var changeCount = 0
                _ = IndexedRemotePosts(index: other.index)
                for _ in 0..<300 {
                    do { try await act(site, &posts, &random) } catch is BlogError {}
                    try await other.database.catchUp(.local)
                    other.index.change { state in
                        let changed = Array(AnyIterator(state.ledger.takeChanged))
                        for id in posts where state.retentionFacts.retention(of: id)?.post != known[id] {
                            #expect(changed.contains(id), "\(String(describing: known[id])) has changed")
                            known[id] = state.retentionFacts.retention(of: id)?.post
                            changeCount += 1
                        }
                    }
                }
                #expect(changeCount > 50)
            }
        }
    }
}
