import Storage
import Synchronization
import TupleSpace
import WriteAheadLog

/// The full-text index of all posts, in a file that each server keeps for itself (SQLite's FTS5). It follows the tuplespace in the background,
/// with a lower priority than requests. Each result is looked up before it is shown, so it does no harm if the index is behind.
///
/// Rows and their position in the log are written in one transaction. So after any crash, the index continues from the position that the file has.
package final class SearchIndex: Sendable {
    let file: SearchFile
    /// Opens, writes and closes `file`.
    let thread = BackgroundThread(named: "search", limit: 16)
    let nextCompaction = Mutex(ContinuousClock.now + SearchIndex.firstCompaction)
    private let log: FailureLog
    private let ready = Mutex(false)
    /// Tells `follow` that a search has found the file to be unusable.
    private let alarm = Mutex<AsyncStream<Void>.Continuation?>(nil)

    private struct OtherHistory: Error, CustomStringConvertible {
        let description = "it has changes that the cluster does not have"
    }

    /// The memory of the search indexes in this process, in bytes.
    package static var memory: Int { SQLiteDatabase.memory }

    /// See `SearchFile.init` for the parameters. By default only the owner can read the file, because it has the words of private posts.
    init(
        directory: String?, restored: UInt64? = nil, in files: (any FileSystem)? = nil,
        log: FailureLog = FailureLog()
    ) {
        self.log = log
        let files = files ?? OwnerOnlyFileSystem(syncs: directory != nil)
        file = SearchFile(directory: directory, restored: restored, in: files)
    }

    func write<Result: Sendable>(_ body: @escaping @Sendable (SQLiteDatabase) throws -> Result) async throws -> Result {
        try await thread.run { [file] in try file.write(body) }
    }

    // MARK: - Following

    /// Keeps the search index up to date until the task is cancelled.
    /// - Parameter index: tells which posts exist.
    func follow(_ store: any SharedTupleStore, _ index: BlogIndex) async {
        while !Task.isCancelled {
            do {
                try await followUntilFailure(store, index)
            } catch let failure as Failure where failure.code == .positionGone {
                // The events after the saved position are no longer available.
                await log.attempt(to: "reset the search index") { try await write { try $0.forgetPositions() } }
            } catch {
                await recover(from: error)
            }
            // Without a cluster, each attempt fails at once. Two a second cost little, and searches work soon after it is back.
            await Task.pause(for: .milliseconds(500))
        }
    }

    private func followUntilFailure(_ shared: any SharedTupleStore, _ index: BlogIndex) async throws {
        let store = shared.acting(as: .user(BlogSpaces.server))
        if try await thread.run({ [file] in try file.open() }) {
            nextCompaction.withLock { $0 = min($0, .now + Self.earlyCompaction) }
        }
        var saved: [Position] = []
        for source in SearchSource.allCases {
            if let position = try await position(in: source) {
                saved.append(position)
            } else {
                try await catchUp(source, store, index)
            }
        }
        ready.withLock { $0 = true }
        if let newest = saved.max(), try await !hasReached(newest, store, index) { return }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { [self] in try await watchSearches() }
            group.addTask { [self] in try await keepCompacting(shared) }
            for source in SearchSource.allCases {
                group.addTask { [self] in try await listen(to: source, store) }
            }
            defer { group.cancelAll() }
            try await group.next()
        }
    }

    /// Whether this server has come as far as the file. After a start, it may need a leader for that.
    /// - Throws: `OtherHistory` if the whole cluster has not, as when a single server starts from an older copy of its log.
    private func hasReached(_ saved: Position, _ store: any TupleStore, _ index: BlogIndex) async throws -> Bool {
        if try await index.position(of: store, .local).index >= saved.index { return true }
        do throws(Failure) {
            if try await index.position(of: store, .linearizable).index >= saved.index { return true }
        } catch {
            guard error.code == .noLeader else { throw error }
            return false
        }
        throw OtherHistory()
    }

    /// Throws when a search has met a damaged page. On a quiet site, no write would notice that.
    private func watchSearches() async throws {
        let (alarms, new) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
        alarm.withLock { $0 = new }
        new.yield()
        for await _ in alarms { if let failure = file.failure { throw failure } }
    }

    private func recover(from error: any Error) async {
        var cause = error as? FileSystemError
        if case .fileSystem(let inner)? = (error as? StorageError)?.cause { cause = inner }
        guard cause != nil || error is StorageError || error is OtherHistory else {
            return log.record(error, failingTo: "update the search index")
        }
        ready.withLock { $0 = false }
        // The index can always be rebuilt from the tuplespace, and on a full disk the log needs its space.
        let isKept = cause?.isTooManyOpen == true
        log.record(error, failingTo: isKept ? "open the search index" : "use the search index, which is now rebuilt")
        await log.attempt(to: "delete the search index") {
            try await thread.run { [file] in if isKept { file.close() } else { try file.discard() } }
        }
    }

    /// Reads the tuples that are newer than all known ones, and the known posts that were edited since.
    private func catchUp(_ source: SearchSource, _ store: any TupleStore, _ index: BlogIndex) async throws {
        // A search for newer ids misses imported posts, and those that were fetched from other instances. They are all
        // limited posts, so all of these are read again. If there are many, that takes a while, but searches go on
        // meanwhile.
        if source.space == BlogSpaces.limited {
            while try await write({ try $0.forgetSomeLimitedPosts() }) { try Task.checkCancellation() }
        }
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
        try await write { try $0.rows("SELECT position FROM progress WHERE number = ?", .int(source.rawValue)) }
            .first.flatMap { Position($0[0]) }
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

    private static func note(_ position: Position, of source: SearchSource, in database: SQLiteDatabase)
        throws
    {
        try database.run(
            "INSERT OR REPLACE INTO progress VALUES (?, ?)", .int(source.rawValue), .text(position.description))
    }

    // MARK: - Searching

    /// The words of posts that begin with this one; nil if a search must find them itself.
    func completions(of beginning: String) -> [String]? {
        do {
            return try read { try $0.completions(of: beginning) }
        } catch {
            if !(error is BlogError) { log.record(error, failingTo: "read the search index") }
            return nil
        }
    }

    /// The newest posts between two ids that match an expression: see `PostQuery.expression`.
    /// - Throws: `notReady` while the index is being built.
    func search(_ expression: String, above: UInt64, below: UInt64, limit: Int) throws -> [TupleID] {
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

    private func read<Result: Sendable>(_ body: @Sendable (SQLiteDatabase) throws -> Result) throws -> Result {
        guard ready.withLock({ $0 }) else { throw SearchFile.notReady }
        do {
            let result = try file.read(body)
            // The file may have been replaced by an empty one since the check above.
            guard ready.withLock({ $0 }) else { throw SearchFile.notReady }
            return result
        } catch let error as StorageError {
            if file.failure == nil, ready.withLock({ $0 }) { throw error }
            alarm.withLock { _ = $0?.yield() }
            throw SearchFile.notReady
        }
    }
}
