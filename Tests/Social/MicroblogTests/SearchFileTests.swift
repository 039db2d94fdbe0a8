@testable import BlogIndexing
import BlogModel
@testable import BlogTimelines
import FileSystems
@testable import IndexFixtures
import Simulation
import Storage
import Synchronization
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("The file of the search index")
struct SearchFileTests {
    private static let path = "data/search.sqlite"

    /// A server's disk and log, and the tuplespace that it follows.
    private final class Machine: Sendable {
        let disk: SimulatedFileSystem
        let store = InMemoryTupleStore()
        let messages = Mutex<[String]>([])

        init(seed: UInt64 = 1) throws {
            disk = SimulatedFileSystem(seed: seed)
            try disk.createDirectory("data")
        }

        var log: [String] { messages.withLock { $0 } }

        /// Keeps an index up to date for the time of the body. It stands for one that survives restarts in its own file.
        func withIndex(_ body: (BlogIndex) async throws -> Void) async throws {
            let index = BlogIndex()
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask { await index.follow(self.store) }
                defer { group.cancelAll() }
                try await body(index)
            }
        }

        /// Runs a search index for the time of the body.
        /// - Parameter kept: one from `withIndex`; nil for an index that is built anew.
        func run(
            following other: (any SharedTupleStore)? = nil, restored: WallTime? = nil, kept: BlogIndex? = nil,
            _ body: (SearchIndex) async throws -> Void
        ) async throws {
            let (store, index) = (other ?? self.store, kept ?? BlogIndex())
            let log = FailureLog { message in self.messages.withLock { $0.append(message) } }
            let words = SearchIndex(directory: "data", restored: restored, in: disk, log: log)
            try await withThrowingTaskGroup(of: Void.self) { group in
                if kept == nil { group.addTask { await index.follow(store) } }
                group.addTask { await words.follow(store, index) }
                defer { group.cancelAll() }
                try await body(words)
            }
        }

        func post(_ message: String) async throws -> TupleID {
            try await store.write(PostTuple.plain(user: "a", topic: "t", message: message), to: "blog", key: nil).id
        }

        func hasOnDisk(_ text: String) throws -> Bool {
            try disk.list("data").contains {
                try disk.open("data/" + $0, .read).readAll().firstRange(of: text.utf8) != nil
            }
        }

        /// Opens the file of a server that does not run.
        func database() throws -> SQLiteDatabase {
            try SQLiteDatabase(DatabaseFile(path: SearchFileTests.path, in: disk))
        }
    }

    private func waitUntil(_ words: SearchIndex, finds word: String, in posts: [TupleID]) async throws {
        try await eventually("'\(word)' is found in \(posts.count) posts") {
            (try? words.search(word, above: 0, below: .max, limit: 1_000)) == posts.reversed()
        }
    }

    private func compact(_ words: SearchIndex) async throws {
        #expect(try await words.compact(at: 1) > SearchIndex.earlyCompaction)
    }

    @Test("survives a reboot, and looks only at the posts that have changed meanwhile")
    func reboot() async throws {
        let machine = try Machine()
        let (first, second) = (try await machine.post("needle"), try await machine.post("needle"))
        try await machine.withIndex { index in
            try await machine.run(kept: index) { try await waitUntil($0, finds: "needle", in: [first, second]) }
            // A review would remove this row.
            try machine.database().run("INSERT INTO posts_0 (rowid, message) VALUES (7, 'witness')")
            #expect(try machine.database().checkpoint())
            machine.disk.crash(.everything)
            _ = try await machine.store.take(first, from: "blog")
            let third = try await machine.post("needle")
            try await machine.run(kept: index) { words in
                try await waitUntil(words, finds: "needle", in: [second, third])
                try await waitUntil(words, finds: "witness", in: [TupleID(7)])
                #expect(words.nextCompaction.withLock { $0 } <= .now + SearchIndex.earlyCompaction)
            }
        }
        #expect(machine.log == [])
    }

    @Test("reviews the rows that an earlier release wrote, and keeps its file")
    func earlierRows() async throws {
        let machine = try Machine()
        let post = try await machine.post("needle")
        try await machine.withIndex { index in
            try await machine.run(kept: index) { words in
                try await waitUntil(words, finds: "needle", in: [post])
                try await compact(words)
            }
            try machine.database().execute(
                "UPDATE posts_0 SET message = 'hay'; CREATE TABLE witness (a); PRAGMA user_version = 0")
            #expect(try machine.database().checkpoint())
            try await machine.run(kept: index) { try await waitUntil($0, finds: "needle", in: [post]) }
            #expect(try machine.database().run("SELECT count(*) FROM witness") == [0])
        }
        #expect(machine.log == [])
    }

    @Test("gets the posts again that a power cut has taken", arguments: UInt64(1)...6)
    func powerCut(seed: UInt64) async throws {
        let machine = try Machine(seed: seed)
        var posts = [try await machine.post("needle")]
        try await machine.withIndex { index in
            try await machine.run(kept: index) { words in
                for round in 0..<3 {
                    try await waitUntil(words, finds: "needle", in: posts)
                    if round == seed % 3 { try await compact(words) }
                    for _ in 0..<5 { posts.append(try await machine.post("needle")) }
                    _ = try await machine.store.take(posts.remove(at: round), from: "blog")
                }
            }
            machine.disk.crash(seed <= 3 ? .everything : .some)
            try await machine.run(kept: index) { try await waitUntil($0, finds: "needle", in: posts) }
        }
        #expect(machine.log == [])
    }

    @Test("lets the backlog forget posts only once it is durable, and is reviewed if it is an older copy")
    func manyPosts() async throws {
        let machine = try Machine()
        let first = try await machine.post("needle")
        try await machine.withIndex { index in
            var last = first
            try await machine.run(kept: index) { words in
                try await waitUntil(words, finds: "needle", in: [first])
                for _ in 0..<5_000 { _ = try await machine.post("hay") }
                last = try await machine.post("needle")
                try await waitUntil(words, finds: "needle", in: [first, last])
                try await eventually("it has synced") { index.read(\.searchBacklog.mark.syncs) == 1 }
            }
            #expect(index.read(\.searchBacklog.takenCount) <= 1)
            machine.disk.crash(.everything)
            #expect(try machine.database().searchedPosts(.max, above: 0).count >= 5_001)
            try machine.database().execute("UPDATE following SET syncs = 0; DELETE FROM posts_0")
            try await machine.run(kept: index) { try await waitUntil($0, finds: "needle", in: [first, last]) }
        }
    }

    @Test("finds posts in all its parts, and rewrites a large part only when its deleted words are due")
    func parts() async throws {
        let machine = try Machine()
        let words = SearchIndex(directory: "data", in: machine.disk)
        _ = try words.file.open()
        func row(_ id: Int64) -> SearchRow {
            SearchRow(Post(id: TupleID(UInt64(id)), user: "a", topic: "t", message: "needle\(id) hay"), .init())
        }
        let rows = ([10, 20, 30, 40, 50, 60, 70, 15] as [Int64]).map { (id: $0, row: Optional(row($0))) }
        try words.file.write { database in
            try database.update(rows, at: 1, postLimit: 3)
            try database.update([(50, nil)], at: 1_000, postLimit: 3)
        }
        func stale() throws -> [Int64] { try words.file.read { try $0.searchParts().map(\.staleSince) } }
        #expect(try words.file.read { try $0.search("hay", above: 10, below: 70, limit: 4) } == [60, 40, 30, 20])
        #expect(try words.file.read { try $0.searchedPosts(4, above: 15) } == [20, 30, 40, 60])
        #expect(try words.file.read { try $0.completions(of: "needle")?.count } == 7)
        let due = WallTime(milliseconds: UInt64(1_000 + SearchIndex.staleMilliseconds))
        #expect(try await words.compact(at: due - 7, smallPart: 1) == .milliseconds(7) && stale() == [0, 1_000, 0])
        try await words.compact(at: due, smallPart: 1)
        #expect(try stale() == [0, 0, 0])
    }

    @Test("drops deleted words after an import, and survives a thousand compactions")
    func manyCompactions() throws {
        let machine = try Machine()
        let database = try machine.database()
        try database.execute(SQLiteDatabase.searchTables)
        func write(_ ids: ClosedRange<Int64>, _ message: String?) throws {
            let rows = ids.map { id in
                (
                    id: id,
                    row: message.map {
                        SearchRow(Post(id: TupleID(UInt64(id)), user: "a", topic: "t", message: "\($0)\(id)"), .init())
                    }
                )
            }
            try database.transaction { try database.update(rows, at: 1) }
        }
        try write(1...3, "hay")
        for round in 1...1_010 {
            if round == 1_010 { try write(10...900, "hay") }
            for message in ["xylophone", nil] { try write(1_000...1_000, message) }
            try database.transaction { try database.removeStaleWords(of: database.searchParts()[0]) }
        }
        #expect(try database.checkpoint() && !machine.hasOnDisk("ylophone"))
        #expect(try database.search("hay2", above: 0, below: .max, limit: 9) == [2])
    }

    @Test("replaces a file of release 0.3.0, with the deleted words that its compactions have missed")
    func leftovers() async throws {
        let machine = try Machine()
        let post = try await machine.post("needle")
        try await machine.run { try await waitUntil($0, finds: "needle", in: [post]) }
        try machine.database().execute(
            "INSERT INTO posts_0 (rowid, message) VALUES (7, 'xylophone'); DELETE FROM posts_0 WHERE rowid = 7")
        #expect(try machine.database().checkpoint() && machine.hasOnDisk("ylophone"))
        try machine.database().execute("UPDATE origin SET origin = 'words 7 in parts, restored 0'")
        try await machine.run { try await waitUntil($0, finds: "needle", in: [post]) }
        #expect(try !machine.hasOnDisk("ylophone") && machine.log == [])
    }

    @Test("counts as upgrading only in place of another release's file, and searches wait", arguments: [false, true])
    func upgrading(isOfOtherRelease: Bool) async throws {
        let machine = try Machine()
        let post = try await machine.post("needle")
        try await machine.run { try await waitUntil($0, finds: "needle", in: [post]) }
        if isOfOtherRelease { try machine.database().execute("UPDATE origin SET origin = 'words 7 in parts'") }
        // The build cannot begin before this index follows the store.
        let index = BlogIndex()
        try await machine.run(restored: WallTime(milliseconds: 5), kept: index) { words in
            try await eventually("the file is replaced") {
                let origin = try? await words.write { try $0.rows("SELECT origin FROM origin") }
                return origin?.first?[0].hasSuffix("restored 5") == true
            }
            #expect(words.isUpgrading == isOfOtherRelease)
            let following = Task { await index.follow(machine.store) }
            defer { following.cancel() }
            await words.readiness.wait()
            #expect(try words.search("needle", above: 0, below: .max, limit: 9) == [post] && !words.isUpgrading)
        }
    }

    @Test("is rebuilt with a message if a page is damaged, also one that only searches read", arguments: [false, true])
    func damage(isReadAtStart: Bool) async throws {
        let machine = try Machine()
        var posts: [TupleID] = []
        for number in 0..<300 { posts.append(try await machine.post("needle word\(number)of\(number)")) }
        try await machine.run { words in
            try await waitUntil(words, finds: "needle", in: posts)
            try await compact(words)
        }
        // The lists of words have the columns' words in a row. The content has spaces between them.
        let bytes = try machine.disk.open(Self.path, .read).readAll()
        let places = bytes.ranges(of: Array("needle".utf8)).filter { bytes[$0.upperBound] != UInt8(ascii: " ") }
        let offset = isReadAtStart ? 200 : try #require(places.first).lowerBound
        #expect(machine.disk.rot(Self.path, at: offset))
        try await machine.run { words in
            try await eventually("the file is rebuilt") {
                do {
                    let found = try words.search("needle", above: 0, below: .max, limit: 1_000)
                    #expect(found == posts.reversed())
                    return true
                } catch let error as BlogError where error.kind == .notReady {
                    return false
                }
            }
        }
        let cause = "page \(offset / 4_096 + 1) of \(Self.path) is damaged: its checksum is wrong"
        #expect(machine.log == ["could not use the search index, which is now rebuilt: \(cause)"])
    }

    @Test("gives its space back on a full disk, and returns when there is room")
    func fullDisk() async throws {
        let machine = try Machine()
        let post = try await machine.post("needle")
        machine.disk.setCapacity(20_000)
        try await machine.run { words in
            try await eventually("the disk is full") { !machine.log.isEmpty && machine.disk.usedBytes == 0 }
            machine.disk.setCapacity(.max)
            try await waitUntil(words, finds: "needle", in: [post])
        }
        #expect(machine.log.first?.hasSuffix("of \(Self.path)-wal: the simulated disk is full") == true)
    }

    @Test("stays if the process has too many open files")
    func tooManyFiles() async throws {
        let machine = try Machine()
        let post = try await machine.post("needle")
        try await machine.run { try await waitUntil($0, finds: "needle", in: [post]) }
        try machine.database().execute("CREATE TABLE witness (number)")
        machine.disk.refuseToOpen(.tooManyOpen)
        try await machine.run { words in
            try await eventually("the file cannot be opened") { !machine.log.isEmpty }
            machine.disk.refuseToOpen(nil)
            try await waitUntil(words, finds: "needle", in: [post])
        }
        #expect(try machine.hasOnDisk("witness"))
    }

    @Test("loses the posts that the cluster has lost", arguments: [false, true])
    func otherHistory(isRestored: Bool) async throws {
        let (machine, other) = (try Machine(), try Machine())
        var lost: [TupleID] = []
        for _ in 0..<5 { lost.append(try await machine.post("needle")) }
        try await machine.run { try await waitUntil($0, finds: "needle", in: lost) }
        // A restored cluster continues at a higher position, and an older copy at a lower one.
        var posts: [TupleID] = []
        for _ in 0..<(isRestored ? 20 : 1) { posts.append(try await other.post("thread")) }
        try await machine.run(following: other.store, restored: isRestored ? 1 : nil) { words in
            try await waitUntil(words, finds: "thread", in: posts)
            try await waitUntil(words, finds: "needle", in: [])
            if !isRestored { try await compact(words) }
        }
        #expect(try !machine.hasOnDisk("needle") && machine.log == [])
    }

    @Test(
        "replaces the files of an earlier release, and leaves no note that would make that release trust the new ones")
    func earlierRelease() async throws {
        let machine = try Machine()
        for ending in ["", "-wal", "-shm", ".boot"] {
            try machine.disk.open(Self.path + ending, .create).write(Array("former".utf8), at: 0)
        }
        let post = try await machine.post("needle")
        try await machine.run { try await waitUntil($0, finds: "needle", in: [post]) }
        #expect(try machine.disk.list("data") == ["search.sqlite", "search.sqlite-synced", "search.sqlite-wal"])
        #expect(try !machine.hasOnDisk("former") && machine.log == [])
    }

    @Test("has no deleted text after a compaction, also if it missed the events", arguments: [false, true])
    func deletedText(missesEvents: Bool) async throws {
        let machine = try Machine()
        let (deleted, replaced, warned) = (
            try await machine.post("xylophone"), try await machine.post("quagmire"), try await machine.post("needle")
        )
        var details = PostDetails()
        details.warning = "jackdaw"
        let fact = Fact.details(by: "a", post: warned, details)
        let warning = try await machine.store.write(Tuple(fact.fields), to: fact.space, key: nil).id
        let secrets = ["ylophone", "uagmire", "ackdaw"]
        try await machine.withIndex { index in
            try await machine.run(kept: index) { words in
                try await waitUntil(words, finds: "jackdaw", in: [warned])
                try await compact(words)
            }
            #expect(try secrets.allSatisfy(machine.hasOnDisk))
            _ = try await machine.store.take(deleted, from: "blog")
            _ = try await machine.store.take(warning, from: fact.space)
            _ = try await machine.store.replace(
                replaced, in: "blog", with: PostTuple.plain(user: "a", topic: "t", message: "new"))
            try await machine.run(kept: missesEvents ? nil : index) { words in
                try await waitUntil(words, finds: "xylophone OR quagmire OR jackdaw", in: [])
                try await waitUntil(words, finds: "new OR needle", in: [replaced, warned])
                try await compact(words)
            }
        }
        machine.disk.crash(.everything)
        #expect(try secrets.filter(machine.hasOnDisk) == [])
    }
}
