import Simulation
import Storage
import Synchronization
import Testing
import TupleSpace
import WriteAheadLog

@testable import Microblog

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

        /// Runs a search index for the time of the body.
        func run(
            following other: (any SharedTupleStore)? = nil, restored: UInt64? = nil,
            _ body: (SearchIndex) async throws -> Void
        ) async throws {
            let (store, index) = (other ?? self.store, BlogIndex())
            let log = FailureLog { message in self.messages.withLock { $0.append(message) } }
            let words = SearchIndex(directory: "data", restored: restored, in: disk, log: log)
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask { await index.follow(store) }
                group.addTask { await words.follow(store, index) }
                defer { group.cancelAll() }
                try await body(words)
            }
        }

        func post(_ message: String) async throws -> TupleID {
            try await store.write(Post.tuple(user: "a", topic: "t", message: message), to: "blog", key: nil).id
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

    @Test("survives a reboot, and goes on where it ended")
    func reboot() async throws {
        let machine = try Machine()
        let (first, second) = (try await machine.post("needle"), try await machine.post("needle"))
        try await machine.run { words in
            try await waitUntil(words, finds: "needle", in: [first, second])
            #expect(try await words.compact(machine.store))
        }
        // No rebuilt file has this row.
        try machine.database().run("INSERT INTO posts (rowid, message) VALUES (7, 'witness')")
        #expect(try machine.database().checkpoint())
        machine.disk.crash(.everything)
        _ = try await machine.store.take(first, from: "blog")
        let third = try await machine.post("needle")
        try await machine.run { words in
            try await waitUntil(words, finds: "needle", in: [second, third])
            try await waitUntil(words, finds: "witness", in: [TupleID(7)])
            #expect(words.nextCompaction.withLock { $0 } <= .now + SearchIndex.earlyCompaction)
        }
        #expect(machine.log == [])
    }

    @Test("has all posts up to its position after a power cut, and then gets the others", arguments: UInt64(1)...6)
    func powerCut(seed: UInt64) async throws {
        let machine = try Machine(seed: seed)
        var posts = [try await machine.post("needle")]
        try await machine.run { words in
            for round in 0..<3 {
                try await waitUntil(words, finds: "needle", in: posts)
                if round == seed % 3 { #expect(try await words.compact(machine.store)) }
                for _ in 0..<5 { posts.append(try await machine.post("needle")) }
                _ = try await machine.store.take(posts.remove(at: round), from: "blog")
            }
        }
        machine.disk.crash(seed == 1 ? .everything : .some)
        try await machine.run { try await waitUntil($0, finds: "needle", in: posts) }
        #expect(machine.log == [])
    }

    @Test("is rebuilt with a message if a page is damaged, also one that only searches read", arguments: [false, true])
    func damage(isReadAtStart: Bool) async throws {
        let machine = try Machine()
        var posts: [TupleID] = []
        for number in 0..<300 { posts.append(try await machine.post("needle word\(number)of\(number)")) }
        try await machine.run { words in
            try await waitUntil(words, finds: "needle", in: posts)
            #expect(try await words.compact(machine.store))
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
        try machine.database().run("INSERT INTO posts (rowid, message) VALUES (7, 'witness')")
        machine.disk.refuseToOpen(.tooManyOpen)
        try await machine.run { words in
            try await eventually("the file cannot be opened") { !machine.log.isEmpty }
            machine.disk.refuseToOpen(nil)
            try await waitUntil(words, finds: "witness", in: [TupleID(7)])
        }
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
        }
        #expect(try !machine.hasOnDisk("needle") && machine.log.count == (isRestored ? 0 : 1))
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
        let fact = Fact.details(by: "a", post: warned.rawValue, details)
        let warning = try await machine.store.write(Tuple(fact.fields), to: fact.space, key: nil).id
        try await machine.run { words in
            try await waitUntil(words, finds: "jackdaw", in: [warned])
            #expect(try await words.compact(machine.store))
        }
        let secrets = ["ylophone", "uagmire", "ackdaw"]
        #expect(try secrets.allSatisfy(machine.hasOnDisk))
        _ = try await machine.store.take(deleted, from: "blog")
        _ = try await machine.store.take(warning, from: fact.space)
        _ = try await machine.store.replace(
            replaced, in: "blog", with: Post.tuple(user: "a", topic: "t", message: "new"))
        if missesEvents { try machine.database().forgetPositions() }
        try await machine.run { words in
            try await waitUntil(words, finds: "xylophone", in: [])
            if !missesEvents { try await waitUntil(words, finds: "quagmire OR jackdaw", in: []) }
            #expect(try await words.compact(machine.store))
            try await waitUntil(words, finds: "new OR needle", in: [replaced, warned])
        }
        machine.disk.crash(.everything)
        #expect(try secrets.filter(machine.hasOnDisk) == [])
    }
}
