import ByteCoding
import Foundation
import Microblog
import Raft
import StarlingThreads
import Synchronization
import TupleFiles
import TupleSpace
import WriteAheadLog

/// The state of a backup, and of the entries of the copied log that were applied to it. The backup is loaded only if its state is needed.
final class ReplayedBackup: Sendable {
    struct Progress: Sendable {
        var index: LogIndex
        var term: Term
        var configuration: Configuration
        /// The site had this state at this time.
        var time: WallTime
        /// Why the replay ended early.
        var gap: String?
    }

    /// The tuples of a larger backup go through a tuple file.
    private static let bytesInMemory: UInt64 = 512 << 20
    private static let filesAtOnce = 16

    let name: String
    let backup: BackupContents
    private let scratch: String
    private let state = Mutex<SalvagedState<PosixFileSystem>?>(nil)
    private let reached: Mutex<Progress>

    /// - Parameter scratch: a folder for temporary files, which need not exist.
    init(_ name: String, _ backup: BackupContents, scratch: String) {
        self.name = name
        self.backup = backup
        self.scratch = scratch
        let saved = backup.metadata
        reached = Mutex(
            Progress(index: saved.index, term: saved.term, configuration: saved.configuration, time: backup.time))
    }

    var progress: Progress { reached.withLock { $0 } }

    /// Applies the entries up to a time, the end of the log, or its first gap or damage.
    /// - Parameter show: is told how many of how many entries are done.
    func replay(
        _ log: CopiedLog, from location: any BackupLocation, until end: WallTime = .distantFuture,
        show: (Int, Int) -> Void
    ) async throws {
        let last = log.pieces.last?.last ?? .zero
        var (chain, damaged, damage) = (log.chain(after: progress.index)[...], Set<LogFile>(), String?.none)
        while !chain.isEmpty {
            let files = Array(chain.prefix(Self.filesAtOnce))
            chain = chain.dropFirst(files.count)
            let pieces = try await Self.read(files, from: location)
            guard try await blocking({ () throws in try self.apply(pieces.joined(), until: end) }) else {
                return reached.withLock { $0.time = end }
            }
            show(progress.index - backup.metadata.index, last - backup.metadata.index)
            guard let bad = zip(files, pieces).first(where: { $1.last?.index != $0.last })?.0 else { continue }
            // Another server may have copied the same entries.
            damaged.insert(bad)
            if bad.last > progress.index { damage = "\(bad.name) is damaged" }
            chain = log.chain(after: progress.index, without: damaged)[...]
        }
        reached.withLock { reached in
            reached.time = min(end, max(reached.time, log.time(at: reached.index) ?? .epoch))
            guard reached.index < last, reached.time < end else { return }
            let isDamaged = damaged.contains { $0.last > reached.index }
            reached.gap =
                "the replay ended after log index \(reached.index) of \(last), because "
                + ((isDamaged ? damage : nil) ?? "the next file is missing")
        }
    }

    /// A file that has vanished has no entries.
    private static func read(_ files: [LogFile], from location: any BackupLocation) async throws -> [[Entry]] {
        try await withThrowingTaskGroup(of: (Int, [Entry]).self) { group in
            for (number, file) in files.enumerated() {
                group.addTask {
                    (number, try await location.content(of: file).flatMap { LogPiece.entries(in: $0, of: file) } ?? [])
                }
            }
            return try await group.reduce(into: files.map { _ in [] }) { $0[$1.0] = $1.1 }
        }
    }

    /// - Returns: false if an entry is from after the time.
    private func apply(_ entries: some Sequence<Entry>, until end: WallTime) throws -> Bool {
        var next = progress
        defer { reached.withLock { [next] in $0 = next } }
        for entry in entries where entry.index == next.index.next {
            guard entry.time ?? .epoch <= end else { return false }
            if entry.kind == .configuration {
                next.configuration = try entry.payload.withUnsafeBytes { bytes in
                    var reader = ByteReader(bytes)
                    return try Configuration(from: &reader)
                }
                guard next.configuration.featureLevel <= Configuration.supportedFeatureLevel else {
                    throw CLIError(.failed, "a later release wrote the copied log: restore it with that release")
                }
            }
            try withState { $0.replay(entry) }
            (next.index, next.term, next.time) = (entry.index, entry.term, entry.time ?? next.time)
        }
        return true
    }

    func machine() async throws -> StateMachine {
        try await blocking { () throws in try self.withState { $0.machine } }
    }

    /// A snapshot file with the state that was reached. Nothing can be replayed afterwards.
    func save() async throws -> BackupContents {
        let reached = progress
        guard reached.index > backup.metadata.index else { return backup }
        return try await blocking { () throws in
            let file = try self.state.withLock {
                try $0.take()?.save(term: reached.term, configuration: reached.configuration)
            }
            return try BackupContents(of: file ?? self.backup.file)
        }
    }

    private func withState<Result: Sendable>(_ body: (inout SalvagedState<PosixFileSystem>) -> Result) throws -> Result
    {
        try state.withLock { state in
            var loaded = try state.take() ?? load()
            let result = body(&loaded)
            state = loaded
            return result
        }
    }

    private func load() throws -> SalvagedState<PosixFileSystem> {
        let files = PosixFileSystem()
        var directory = try LogDirectory.open(scratch, files: files, holder: "a restore")
        defer { directory.close() }
        try directory.initialise(clusterID: backup.cluster, nodeID: NodeID(1), name: "restore")
        let (snapshots, place) = (
            try SnapshotStore(directory), SnapshotPlace(index: backup.metadata.index, term: backup.metadata.term)
        )
        try FileManager.default.createSymbolicLink(
            atPath: snapshots.file(place), withDestinationPath: URL(fileURLWithPath: backup.file).path)
        var settings = TupleFolder.Settings()
        settings.spilledAbove = min(Self.bytesInMemory, ProcessInfo.processInfo.physicalMemory / 32)
        // `save` reports a failure of the new file.
        let tuples = TupleFolder(scratch, files: files, settings: settings) { _ in }
        var state = SalvagedState(in: StateStore(snapshots: snapshots, tuples: tuples))
        try state.load(place, tupleFileIn: scratch, keepsOutdated: false) { _, _ in }
        return state
    }
}
