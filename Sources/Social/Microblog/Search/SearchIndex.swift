import Foundation
import Localization
import Synchronization
import TupleSpace

/// The full-text index of all posts, in a file that each server keeps for itself (SQLite's FTS5). It follows the tuplespace in the background,
/// with a lower priority than requests. Each result is looked up before it is shown, so it does no harm if the index is behind.
package final class SearchIndex: Sendable {
    private let path: String
    private let isTemporary: Bool
    private let log: FailureLog
    private let thread = BackgroundThread(named: "search", limit: 16)
    /// The connection for writing, which is used on `thread` alone.
    private let writing = Connection()
    /// A search for a rare word between common ones takes long, and others need not wait for it.
    private let reading = (0..<3).map { _ in Connection() }
    private let nextReader = Atomic<Int>(0)
    private let ready = Mutex(false)

    /// A connection that opens on first use. One caller uses it at a time.
    private final class Connection: Sendable {
        private final class Open {
            let database: SQLiteDatabase

            init(_ path: String) throws {
                database = try SQLiteDatabase(path: path)
                try database.execute(SQLiteDatabase.searchTables)
            }
        }

        private let open = Mutex<Open?>(nil)

        func use<Result: Sendable>(
            _ path: String, _ body: @Sendable (borrowing SQLiteDatabase) throws -> Result
        ) throws -> Result {
            try open.withLock { try Self.use(&$0, path, body) }
        }

        /// - Returns: nil if somebody else uses the connection.
        func useIfFree<Result: Sendable>(
            _ path: String, _ body: @Sendable (borrowing SQLiteDatabase) throws -> Result
        ) throws -> Result? {
            try open.withLockIfAvailable { try Self.use(&$0, path, body) }
        }

        private static func use<Result: Sendable>(
            _ open: inout Open?, _ path: String, _ body: @Sendable (borrowing SQLiteDatabase) throws -> Result
        ) throws -> Result {
            let connection = try open ?? Open(path)
            open = connection
            return try body(connection.database)
        }

        func close() { open.withLock { $0 = nil } }
    }

    /// The memory of the search indexes in this process, in bytes.
    package static var memory: Int { SQLiteDatabase.memory }

    /// - Parameter directory: the directory for the file; nil for a temporary file.
    init(directory: String?, log: FailureLog = FailureLog()) {
        self.log = log
        isTemporary = directory == nil
        path =
            directory.map { "\($0)/search.sqlite" }
            ?? "\(NSTemporaryDirectory())/starling-search-\(UInt64.random(in: 1 ... .max)).sqlite"
    }

    deinit { if isTemporary { removeFiles() } }

    private func discard() {
        for connection in [writing] + reading { connection.close() }
        removeFiles()
    }

    private func removeFiles() {
        for file in [path, path + "-wal", path + "-shm"] where FileManager.default.fileExists(atPath: file) {
            do {
                try FileManager.default.removeItem(atPath: file)
            } catch {
                log.record(error, failingTo: "delete the search index")
            }
        }
    }

    /// Deletes a file that may be damaged or outdated, so that it is rebuilt. The index never waits for the disk, which the log needs. So the
    /// file survives a crash of this process, but perhaps not one of the machine. It is outdated if another release wrote words in another form.
    private func discardFormer() {
        // If either file cannot be read, the index is rebuilt, which is always safe.
        let boot = (try? String(contentsOfFile: "/proc/sys/kernel/random/boot_id", encoding: .utf8)) ?? ""
        let note = path + ".boot"
        let mark = "\(boot)\(SearchWords.version)"
        if let known = try? String(contentsOfFile: note, encoding: .utf8), known == mark, !boot.isEmpty { return }
        discard()
        do {
            try mark.write(toFile: note, atomically: true, encoding: .utf8)
        } catch {
            log.record(error, failingTo: "write the version of the search index")
        }
    }

    private func write<Result: Sendable>(
        _ body: @escaping @Sendable (borrowing SQLiteDatabase) throws -> Result
    ) async throws -> Result {
        try await thread.run { [self] in
            try writing.use(path) { database in
                try database.execute("BEGIN")
                do {
                    let result = try body(database)
                    try database.execute("COMMIT")
                    return result
                } catch {
                    // This fails if SQLite has rolled back by itself. The caller gets the first error.
                    try? database.execute("ROLLBACK")
                    throw error
                }
            }
        }
    }

    // MARK: - Following

    /// Keeps the search index up to date until the task is cancelled.
    /// - Parameter index: tells which posts exist.
    func follow(_ store: any SharedTupleStore, _ index: BlogIndex) async {
        let store = store.acting(as: .user(BlogSpaces.server))
        if !isTemporary { discardFormer() }
        while !Task.isCancelled {
            do {
                for source in SearchSource.allCases where try await position(in: source) == nil {
                    try await catchUp(source, store, index)
                }
                ready.withLock { $0 = true }
                try await withThrowingTaskGroup(of: Void.self) { group in
                    for source in SearchSource.allCases {
                        group.addTask { [self] in try await listen(to: source, store) }
                    }
                    group.addTask { [self] in try await keepCompacting() }
                    defer { group.cancelAll() }
                    try await group.next()
                }
            } catch let failure as Failure where failure.code == .positionGone {
                // The events after the saved position are no longer available.
                await log.attempt(to: "reset the search index") {
                    try await write { try $0.run("DELETE FROM progress") }
                }
            } catch let problem as SQLiteDatabase.Problem {
                log.record(problem, failingTo: "write the search index")
                // The disk is full, or the file is damaged. The index can always be rebuilt from the tuplespace.
                ready.withLock { $0 = false }
                discard()
            } catch {
                log.record(error, failingTo: "update the search index")
            }
            // Without a cluster, each attempt fails at once. Two a second cost little, and searches work soon after it is back.
            await Task.pause(for: .milliseconds(500))
        }
    }

    /// Merges the index daily. FTS5 keeps the words of deleted posts until then, and SQLite's log keeps their pages.
    private func keepCompacting() async throws {
        // The first pause is short, because a server may be restarted every day.
        for hours in sequence(first: 1, next: { _ in 24 }) {
            try await Task.sleep(for: .seconds(hours * 3_600))
            try await thread.run { [self] in
                try writing.use(path) { database in
                    for table in SearchSource.allCases.compactMap(\.table) {
                        try database.execute("INSERT INTO \(table) (\(table)) VALUES ('optimize')")
                    }
                    try database.execute("PRAGMA wal_checkpoint(TRUNCATE)")
                }
            }
        }
    }

    /// Reads the tuples that are newer than all known ones, and the known posts that were edited since.
    private func catchUp(_ source: SearchSource, _ store: any TupleStore, _ index: BlogIndex) async throws {
        // A search for newer ids misses imported posts, and those that were fetched from other instances. They are all
        // limited posts, so all of these are read again. If there are many, that takes a while, but searches go on
        // meanwhile.
        if source.space == BlogSpaces.limited { _ = try await write { try $0.run("DELETE FROM limited") } }
        let (newest, newestBefore) = try await write { database in
            let newest = try database.newest(of: source)
            // If an earlier run was interrupted, this one continues with the posts where that one ended. It reads all edits since that run
            // began, because nobody knows which of them were read.
            try database.run("INSERT OR IGNORE INTO catching_up VALUES (?, ?)", .int(source.rawValue), .int(newest))
            let before = try database.run("SELECT newest FROM catching_up WHERE number = ?", .int(source.rawValue))
            return (newest, before.first ?? 0)
        }
        let start = try await store.count(Template([.any]), in: source.space, consistency: .local).position
        let known = newest > 0 ? TupleID(UInt64(newest)) : nil
        try await forEachPage(of: source.template, in: source.space, after: known, store) { tuples in
            try await insert(tuples, from: source)
        }
        if known != nil, source.table != nil {
            // Each edit of a post leaves a tuple with the earlier version.
            let edits = FactKind.edit.template()
            try await forEachPage(of: edits, in: BlogSpaces.relations, after: TupleID(UInt64(newestBefore)), store) {
                edits in
                for case .edit(_, let post, _, _)? in edits.map({ Fact($0.tuple.fields) }) {
                    let page = Page(only: TupleID(post))
                    let tuples = try await store.readAll(
                        source.template, from: source.space, page: page, consistency: .local
                    ).tuples
                    try await insert(tuples, from: source)
                }
            }
            try await forgetWhatIsGone(index, upTo: newest)
        }
        try await write { database in
            try Self.note(start, of: source, in: database)
            try database.run("DELETE FROM catching_up WHERE number = ?", .int(source.rawValue))
        }
    }

    /// Removes posts that were deleted while this server did not follow the events.
    /// - Parameter newest: the newest post that was known before. `index` may not have heard of later ones yet.
    private func forgetWhatIsGone(_ index: BlogIndex, upTo newest: Int64) async throws {
        while !index.isReady { try await Task.sleep(for: .milliseconds(100)) }
        var last: Int64 = 0
        while true {
            let ids = try await write { [last] in
                try $0.run(
                    "SELECT rowid FROM posts WHERE rowid > ? AND rowid <= ? ORDER BY rowid LIMIT 10000", .int(last),
                    .int(newest))
            }
            guard let end = ids.last else { return }
            let gone = index.read { state in ids.filter { state.posts[UInt64($0)] == nil } }
            try await write { database in
                for id in gone { try database.forget(post: id) }
            }
            last = end
        }
    }

    private func forEachPage(
        of template: Template, in space: String, after: TupleID?, _ store: any TupleStore,
        _ visit: ([StoredTuple]) async throws -> Void
    ) async throws {
        let first = Page(limit: Limits.pageTuples, after: after)
        var pages = PageReader(template, from: space, of: store, first: first, consistency: .local)
        while true {
            let began = ContinuousClock.now
            try await visit(try await pages.next() ?? [])
            guard pages.hasMore else { return }
            // The pause limits this to half of a core, and leaves the disk's caches to others now and then.
            try await Task.sleep(for: ContinuousClock.now - began)
        }
    }

    private func insert(_ tuples: [StoredTuple], from source: SearchSource) async throws {
        try await write { database in
            for tuple in tuples { try database.index(tuple, from: source) }
        }
    }

    private func position(in source: SearchSource) async throws -> Position? {
        try await write { try $0.text("SELECT position FROM progress WHERE number = \(source.rawValue)") }
            .flatMap(Position.init)
    }

    /// Writes events in batches, a few times per second. To wake up and run a transaction for each event would cost more than all other work for
    /// a post. So a stream is read up to the current position, and the next one begins a moment later. If nothing happens, a stream stays open.
    private func listen(to source: SearchSource, _ store: any TupleStore) async throws {
        guard var position = try await position(in: source) else { return }
        while true {
            // Events gather during this pause.
            try await Task.sleep(for: Self.interval)
            let now = try await store.count(Template([.any]), in: source.space, consistency: .local).position
            let events = try await store.events(matching: source.template, in: source.space, after: position)
            var isFirst = true
            for try await batch in events {
                if !batch.events.isEmpty {
                    // Let the facts about many new posts come first, which arrive by other streams: then each post is written once, and not twice. A
                    // person may look at once for a single post.
                    let isMany = batch.events.count > Self.few
                    if isFirst, isMany, source.table != nil { try await Task.sleep(for: Self.otherStreams) }
                    isFirst = false
                    try await apply(batch, from: source)
                } else if batch.position > position {
                    // The cluster forgets old positions, and a restart would then read all posts again.
                    try await apply(batch, from: source)
                }
                position = batch.position
                // Each new stream scans the events of all spaces, so one without events stays open.
                if !isFirst, position >= now { break }
            }
            // A cancelled stream ends without an error.
            try Task.checkCancellation()
        }
    }

    private static let interval = Duration.milliseconds(200)
    private static let few = 20
    /// In this time, each other stream has had its turn.
    private static let otherStreams = interval + .milliseconds(50)

    private func apply(_ batch: EventBatch, from source: SearchSource) async throws {
        try await write { database in
            for event in batch.events {
                try database.index(event.tuple, from: source, isPresent: event.kind.makesVisible)
            }
            // The position must be in the same transaction as the rows.
            try Self.note(batch.position, of: source, in: database)
        }
    }

    private static func note(_ position: Position, of source: SearchSource, in database: borrowing SQLiteDatabase)
        throws
    {
        try database.run(
            "INSERT OR REPLACE INTO progress VALUES (?, ?)", .int(source.rawValue), .text(position.description))
    }

    // MARK: - Searching

    /// The words of posts that begin with this one; nil if a search must find them itself.
    func completions(of beginning: String) -> [String]? {
        guard ready.withLock({ $0 }) else { return nil }
        do {
            return try read { try $0.completions(of: beginning) }
        } catch {
            log.record(error, failingTo: "read the search index")
            return nil
        }
    }

    /// The newest posts between two ids that match an expression: see `PostQuery.expression`.
    /// - Throws: `notReady` while the index is being built.
    func search(_ expression: String, above: UInt64, below: UInt64, limit: Int) throws -> [TupleID] {
        guard ready.withLock({ $0 }) else {
            throw BlogError(.notReady, "The posts are still being indexed. Try again in a moment.")
        }
        let found = try read { database in
            // Each table has its own limit, so that none is read further than necessary.
            let tables = SearchSource.allCases.compactMap(\.table).map { table in
                """
                SELECT * FROM (SELECT rowid FROM \(table)
                WHERE \(table) MATCH ?1 AND rowid > ?2 AND rowid < ?3 ORDER BY rowid DESC LIMIT ?4)
                """
            }
            return try database.run(
                tables.joined(separator: " UNION ") + " ORDER BY 1 DESC LIMIT ?4", .text(expression),
                .int(Int64(clamping: above)), .int(Int64(clamping: below)), .int(Int64(limit)))
        }
        return found.map { TupleID(UInt64($0)) }
    }

    func read<Result: Sendable>(
        _ body: @Sendable (borrowing SQLiteDatabase) throws -> Result
    ) throws -> Result {
        // The first connections are preferred, because their caches have what was read last.
        for connection in reading { if let result = try connection.useIfFree(path, body) { return result } }
        let next = nextReader.wrappingAdd(1, ordering: .relaxed).newValue
        return try reading[Int(next.magnitude % UInt(reading.count))].use(path, body)
    }
}
