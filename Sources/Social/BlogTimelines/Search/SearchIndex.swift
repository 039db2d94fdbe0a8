import BlogIndexing
import BlogModel
import FileSystems
import IndexRuntime
import Storage
import Synchronization
import Timeouts
import TupleSpace

/// The full-text index of all posts, in a file that each server keeps for itself (SQLite's FTS5). It follows the index in the background,
/// with a lower priority than requests. Each result is looked up before it is shown, so it does no harm if the index is behind.
package final class SearchIndex: Sendable {
    /// The file is rebuilt after this many read errors, each within this time after the one before.
    private static let (readAttempts, readFailureMemory) = (20, Duration.seconds(3_600))

    let file: SearchFile
    /// Opens, writes and closes `file`.
    let thread = BackgroundThread(named: "search", limit: 16)
    let nextCompaction = Mutex(ContinuousClock.now + SearchIndex.firstCompaction)
    /// When the file was last unreadable, and how often in a row.
    private let readFailures = Mutex((last: ContinuousClock.now, count: 0))
    private let log: FailureLog
    let readiness = SearchReadiness()

    /// Whether the file is being built in place of another release's. The other servers can search meanwhile.
    package var isUpgrading: Bool { readiness.stage == .upgrading }

    /// The memory of the search indexes in this process, in bytes.
    package static var memory: Int { SQLiteDatabase.memory }

    /// See `SearchFile.init` for the parameters. By default only the owner can read the file, because it has the words of private posts.
    package init(
        directory: String?, restored: WallTime? = nil, in files: (any FileSystem)? = nil,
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
    /// - Parameter index: tells which posts exist, and which have changed.
    package func follow(_ store: any SharedTupleStore, _ index: BlogIndex) async {
        while !Task.isCancelled {
            do {
                try await followUntilFailure(store, index)
            } catch {
                await recover(from: error)
            }
            // Without a cluster, each attempt fails at once. Two a second cost little, and searches work soon after it is back.
            await Task.pause(for: .milliseconds(500))
        }
    }

    private func recover(from error: any Error) async {
        var cause = error as? FileSystemError
        if case .fileSystem(let inner)? = (error as? StorageError)?.cause { cause = inner }
        guard cause != nil || error is StorageError else {
            return log.record(error, failingTo: "update the search index")
        }
        readiness.stage = .failed
        // The index can always be rebuilt from the tuplespace, and on a full disk the log needs its space.
        let isKept = cause.map(mayPass) ?? false
        log.record(error, failingTo: isKept ? "open the search index" : "use the search index, which is now rebuilt")
        await log.attempt(to: "delete the search index") {
            try await thread.run { [file] in if isKept { file.close() } else { try file.discard() } }
        }
    }

    /// A read error is no damage. But if it keeps returning, only a new file helps.
    private func mayPass(_ error: FileSystemError) -> Bool {
        guard error.code == .notPermitted || error.code == .inputOutput && !["write", "sync"].contains(error.operation)
        else { return error.isTooManyOpen }
        return readFailures.withLock { failures in
            failures = (.now, .now - failures.last < Self.readFailureMemory ? failures.count + 1 : 1)
            return !failures.count.isMultiple(of: Self.readAttempts)
        }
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
    func search(_ expression: String, above: TupleID, below: TupleID, limit: Int) throws -> [TupleID] {
        try read { database in
            try database.search(
                expression, above: Int64(clamping: above.rawValue), below: Int64(clamping: below.rawValue), limit: limit
            )
        }.map { TupleID(UInt64($0)) }
    }

    private func read<Result: Sendable>(_ body: @Sendable (SQLiteDatabase) throws -> Result) throws -> Result {
        guard readiness.stage == .ready else { throw SearchFile.notReady }
        do {
            let result = try file.read(body)
            // The file may have been replaced by an empty one since the check above.
            guard readiness.stage == .ready else { throw SearchFile.notReady }
            return result
        } catch let error as StorageError {
            if file.failure == nil, readiness.stage == .ready { throw error }
            throw SearchFile.notReady
        }
    }
}
