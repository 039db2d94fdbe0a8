@testable import BlogIndexing
import BlogStore
import ByteCoding
import Federation
import FileSystems
import IndexRuntime
import InputFiles
@testable import Microblog
@testable import MicroblogFixtures
import PluralNouns
import Simulation
import Synchronization
import Testing
import TupleSpace
import Waiting

@Suite("The index file")
struct IndexFileTests {
    /// The parts in memory that have a limit, or that follow the number of people. They also depend on the history of the index.
    private static let bounded = [
        ".people.rows[].notifications", ".people.names", ".facts.names", ".people.numbers", ".polls.ended",
        ".polls.knownAgendas",
    ]

    private func sizes(_ blog: Microblog) async throws -> [String: Int] {
        try await blog.database.catchUp(.local)
        return blog.index.read(\.sizesInMemory).filter { path, _ in
            // A kind of record keeps its empty dictionary. The records in these are counted.
            ![".people.rows", ".people.rows[].records"].contains(path) && !Self.bounded.contains(where: path.hasPrefix)
        }
    }

    /// Writes tuples of every shape in `DiskRule`, and no others that the index keeps.
    @discardableResult
    private func writePosts(_ number: Int, _ site: FederatedMicroblog) async throws -> [TupleID] {
        let (blog, alice, bob) = (site.blog, site.alice, site.bob)
        var draft = Draft(message: "#thé\(number) for @alice and @bea@b.example at https://pages.example/\(number)")
        let gif = try TemporaryFile(Array(smallGIF(width: UInt8(number + 1)).utf8), in: "/tmp")
        draft.details.attachments = [try await blog.pictures.upload(gif, description: "cup \(number)", as: bob)]
        draft.quotePolicy = .followers
        let post = try await blog.posts.post(draft, as: bob)
        for mark in [Mark.favourite, .boost, .bookmark] { try await blog.posts.mark(post, mark, true, as: alice) }
        var reply = Draft(message: "Which, @bob?", inReplyTo: post)
        reply.details.question = .poll(
            try Poll(options: ["green", "black \(number)"], lasting: 3_000, from: blog.clock.now))
        let answer = try await blog.posts.post(reply, as: alice)
        let plain = try await site.post("plain \(number)")
        try await blog.posts.edit(plain, "edited \(number) @alice", PostDetails(), as: bob)
        let quote = Fact.quote(by: "bob", post: plain, of: answer)
        _ = try await site.test.raw("bob").write(Tuple(quote.fields), to: quote.space, key: nil)
        var closed: [TupleID] = []
        for visibility in [Visibility.unlisted, .private, .direct] {
            closed.append(try await site.post("#hidden\(number) @alice @bea@b.example", visibility, answers: answer))
        }
        let note = try FederatedMicroblog.note("far \(number)", id: "https://b.example/p/\(number)")
        await site.receive(.post(note, answers: nil), id: "https://b.example/a/\(number)")
        return [post, plain] + closed
    }

    private func keepPreview(of link: String, _ blog: Microblog) async throws {
        let claim = blog.previews.claim(for: try #require(PreviewedLink(link[...])))
        #expect(try await claim.take(for: .seconds(600)))
        var card = PreviewCard(link: link)
        card.title = "A page"
        #expect(try await blog.previews.keep(card, picture: nil, after: claim))
    }

    @Test("gives a restarted server the index of one that kept running, and of a rebuilt one", arguments: UInt64(1)...2)
    func restarts(seed: UInt64) async throws {
        try await FederatedMicroblog.use(level: FeatureLevels.highest) { site in
            let (test, actions) = (site.test, NewIndexTests())
            await site.receive(.follow("bob"))
            for number in 0...3 { try await keepPreview(of: "https://pages.example/\(number)", site.blog) }
            var (random, users) = (SplitMix(seed: seed), [SignedInUser]())
            for name in NewIndexTests.names { users.append(try await test.signIn(name)) }
            var posts = try await writePosts(0, site).map { (id: $0, author: site.bob) }
            func act(_ count: Int) async throws {
                for _ in 0..<count {
                    do { try await actions.act(test, as: users, &posts, &random) } catch is BlogError {}
                }
            }
            var process = try await IndexProcess(test.store).start()
            let running = Microblog(store: test.store)
            try await test.following(running) {
                for round in 1...3 {
                    do { posts += try await writePosts(round, site).map { ($0, site.bob) } } catch is BlogError {}
                    try await act(60)
                    let remains = try await process.crash()
                    try await act(20)
                    process = try await IndexProcess(test.store, after: remains).start()
                    #expect(!process.hasBuilt && process.blog.index.isServing, "\(process.log)")
                    let (restarted, expected) = try await actions.atOnePosition(process.blog, running, sizes)
                    let different = Set(expected.keys).union(restarted.keys).filter { restarted[$0] != expected[$0] }
                    #expect(different == [])
                    try await actions.compare(process.blog, with: running)
                }
            }
            let rebuilt = try await IndexProcess(test.store).start()
            try await actions.compare(process.blog, with: rebuilt.blog)
            for process in [process, rebuilt] { await process.stop() }
        }
    }

    @Test("has all that grows with the posts, and a start reads none of them")
    func growth() async throws {
        try await FederatedMicroblog.use(level: FeatureLevels.highest) { site in
            await site.receive(.follow("bob"))
            var process = try await IndexProcess(site.test.store).start()
            var results: [[String: Int]] = []
            for numbers in [0..<2, 2..<5] {
                for number in numbers { try await writePosts(number, site) }
                results.append(try await sizes(process.blog))
                let remains = try await process.crash()
                process = try await IndexProcess(site.test.store, after: remains).start()
                var resident = 0
                for (space, fields) in BlogIndex.spaces {
                    try remains.tuples.forEachTuple(in: space, fields: fields, as: IndexKeeper.reader) { _, fields in
                        if let tuple = fields.decoded, !DiskRule.standard.includes(tuple, in: space) { resident += 1 }
                    }
                }
                #expect(process.log.count == 1 && process.log[0].hasSuffix("and added \(resident, "tuple")"))
            }
            await process.stop()
            // The site's work in the background may add a setting at any time.
            #expect(results[1].filter { $1 != results[0][$0] && !$0.hasPrefix(".settings") } == [:])
            // A new shape in the rule needs its tuples above.
            let tuples = try await site.test.store.follow([]).state
            for shape in DiskRule.standard.shapes {
                var tags: Set<String> = []
                try tuples.forEachTuple(in: shape.space, fields: shape.fields...shape.fields, as: IndexKeeper.reader) {
                    tags.insert($1.decoded?.fields[0].text ?? "")
                }
                #expect(!tags.isEmpty && tags.isSuperset(of: shape.tags), "\(shape)")
            }
        }
    }

    @Test("has no trace of a deleted account after the next snapshot")
    func deletion() async throws {
        try await TestMicroblog.use(level: FeatureLevels.highest) { test in
            let (blog, alice, mallory) = (
                test.microblog, try await test.signIn("alice"), try await test.signIn("mallory")
            )
            let own = try await blog.posts.post(Draft(message: "hello"), as: alice)
            var draft = Draft(message: "formerwords #rarehashtag https://rarepage.example/ @alice", inReplyTo: own)
            draft.details.warning = "rarewarning"
            let post = try await blog.posts.post(draft, as: mallory)
            try await blog.posts.edit(post, "#rarehashtag https://rarepage.example/", draft.details, as: mallory)
            try await blog.posts.mark(own, .favourite, true, as: mallory)
            let secrets = ["mallory", "formerwords", "rarehash", "rarepage", "rarewarning"]
            func found(on disk: SimulatedFileSystem) throws -> [String] {
                let files = try disk.list("data").map { try disk.open("data/" + $0, .read).readAll() }
                return secrets.filter { secret in files.contains { $0.firstRange(of: secret.utf8) != nil } }
            }
            let remains = try await IndexProcess(test.store).start().crash()
            #expect(try found(on: remains.disk) == secrets)
            let process = try await IndexProcess(test.store, after: remains, cacheBytes: IndexKeeper.cacheBytes).start()
            try await blog.accounts.deleteAccount(of: mallory, password: TestMicroblog.password)
            _ = try await process.crash()
            #expect(try found(on: process.disk) == [])
            #expect(process.blog.index.read { $0.posts[own] != nil })
        }
    }

    enum Mismatch: String, CaseIterable {
        case origin = "another server", behind = "it ends at log index", ahead = "has only 0 to"
        case version = "another version", damage = "cannot be read", skipped = "cannot be continued"
    }

    @Test("is replaced if it does not fit the server", arguments: Mismatch.allCases)
    func replaced(_ mismatch: Mismatch) async throws {
        try await TestMicroblog.use { test in
            let bob = try await test.signIn("bob")
            let gone = try await test.microblog.posts.post(Draft(message: "first"), as: bob)
            let remains = try await IndexProcess(test.store).start().crash()
            _ = try await test.microblog.posts.delete(gone, as: bob)
            let post = try await test.microblog.posts.post(Draft(message: "second"), as: bob)
            var positions = 0...UInt64.max
            switch mismatch {
            case .origin, .skipped: break
            case .behind: positions = remains.position + 1...UInt64.max
            case .ahead: positions = 0...remains.position - 1
            case .damage: #expect(remains.disk.rot("data/index-1.sqlite", at: 4_096 + 100))
            case .version:
                let file = IndexFile(path: "data/index-1.sqlite", in: remains.disk) { fatalError($0) }
                file.isKept.store(true, ordering: .relaxed)
                try file.write(.init(save: 9, removed: [], head: Array(repeating: 1, count: 100)))
            }
            let process = try IndexProcess(
                test.store, after: remains, origin: mismatch == .origin ? "b" : "a", positions: positions,
                isResumed: mismatch != .skipped)
            try await process.start()
            #expect(process.hasBuilt && process.log[0].contains(mismatch.rawValue), "\(process.log)")
            #expect(process.blog.index.read { $0.posts[gone] == nil && $0.posts[post] != nil })
            #expect(try process.disk.list("data").allSatisfy { $0.hasPrefix("index-2.sqlite") })
            await process.stop()
        }
    }

    @Test("is rebuilt once when an operator asks, also by a server that was down", arguments: [false, true])
    func request(wasDown: Bool) async throws {
        try await TestMicroblog.use { test in
            let post = try await test.microblog.posts.post(Draft(message: "hi"), as: try await test.signIn("bob"))
            var process = try await IndexProcess(test.store).start()
            process.blog.index.write { $0.posts[post] = nil }
            let remains = wasDown ? try await process.crash() : nil
            try await test.microblog.site.rebuildIndex()
            if let remains { process = try await IndexProcess(test.store, after: remains).start() }
            try await eventually("the mistake is gone") { process.blog.index.read { $0.posts[post] != nil } }
            try await eventually("the old file is gone") {
                try process.disk.list("data").allSatisfy { $0.hasPrefix("index-2.sqlite") }
            }
            let next = try await IndexProcess(test.store, after: try await process.crash()).start()
            #expect(!next.hasBuilt && !next.blog.index.read(\.rebuildRequests.isPending))
            await next.stop()
        }
    }

    @Test("stays while a start has no leader, and is continued when there is one")
    func withoutLeader() async throws {
        try await TestMicroblog.use { test in
            let post = try await test.microblog.posts.post(Draft(message: "hi"), as: try await test.signIn("bob"))
            let store = InterruptingStore(test.store)
            store.counter.trouble.withLock { $0.code = .noLeader }
            let process = try IndexProcess(test.store, after: try await IndexProcess(test.store).start().crash())
            let starting = Task { try await process.start(following: store) }
            try await eventually("it has asked again") { store.counter.trouble.withLock { $0.count } > 1 }
            #expect(process.blog.index.view == .starting)
            store.counter.trouble.withLock { $0.code = nil }
            _ = try await starting.value
            #expect(process.blog.index.read { $0.posts[post] != nil })
            #expect(store.loads == 0 && process.log.last?.hasPrefix("opened the index") == true)
            await process.stop()
        }
    }

    @Test("says so if its last save fails", arguments: [false, true])
    func lastSave(fails: Bool) async throws {
        try await TestMicroblog.use { test in
            let process = try await IndexProcess(test.store).start()
            if fails {
                process.disk.makeCopyOnWrite()
                process.disk.setCapacity(1)
            }
            _ = try await test.signIn("bob")
            try await process.blog.database.catchUp(.local)
            await process.stop()
            process.keeper.waitForLastSave()
            #expect(process.log.contains { $0.hasPrefix("the index could not be saved before the stop") } == fails)
        }
    }

    @Test("keeps a stopping server from finishing a snapshot that is ahead of it")
    func stopping() async throws {
        try await TestMicroblog.use { test in
            let process = try await IndexProcess(test.store).start()
            let position = try await process.blog.database.catchUp(.local).index
            await process.stop()
            #expect(process.keeper.prepareForSnapshot(at: position))
            #expect(!process.keeper.prepareForSnapshot(at: position + 1_000))
        }
    }
}
