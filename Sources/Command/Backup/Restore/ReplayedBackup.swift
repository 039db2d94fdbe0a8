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
        /// The pieces that could not be read completely. Others may have had their entries.
        var damaged: [LogFile] = []

        init(_ backup: BackupContents) {
            let saved = backup.metadata
            (index, term, configuration, time) = (saved.index, saved.term, saved.configuration, backup.time)
        }
    }

    /// If memory is to be saved, the old posts of a larger backup go through a tuple file.
    private static let bytesInMemory: UInt64 = 16 << 20
    private static let filesAtOnce = 16

    let name: String
    let backup: BackupContents
    private let scratch: String
    private let isFrugal: Bool
    private let state = Mutex<SalvagedState<PosixFileSystem>?>(nil)
    private let reached: Mutex<Progress>

    /// - Parameters:
    ///   - scratch: a folder for temporary files, which need not exist.
    ///   - isFrugal: whether to save memory rather than time.
    init(_ name: String, _ backup: BackupContents, scratch: String, isFrugal: Bool = false) {
        (self.name, self.backup, self.scratch, self.isFrugal) = (name, backup, scratch, isFrugal)
        reached = Mutex(Progress(backup))
    }

    var progress: Progress { reached.withLock { $0 } }

    /// Applies the entries up to a time or an index, the end of the log, or its first gap or damage. Entries that lead to another digest than the
    /// server had count as a gap.
    /// - Parameter show: is told how many of how many entries are done.
    func replay(
        _ log: CopiedLog, from place: BackupPlace, until end: WallTime = .distantFuture, through index: LogIndex? = nil,
        show: (Int, Int) -> Void = { _, _ in }
    ) async throws {
        let last = index ?? log.pieces.last?.last ?? .zero
        var (chain, confirmed) = (log.chain(after: progress.index)[...], progress.index)
        while !chain.isEmpty, progress.index < last {
            try Task.checkCancellation()
            let files = Array(chain.prefix(Self.filesAtOnce))
            chain = chain.dropFirst(files.count)
            for (file, piece) in zip(files, try await place.pieces(files)) where progress.index < last {
                let entries = piece.entries.prefix { $0.index <= last }
                guard try await blocking({ () throws in try self.apply(entries, until: end) }) else {
                    return reached.withLock { $0.time = end }
                }
                if !piece.isSound { reached.withLock { $0.damaged.append(file) } }
                guard progress.index == file.last else {
                    // Another server may have copied the same entries.
                    chain = log.chain(after: progress.index, without: Set(progress.damaged))[...]
                    break
                }
                guard let digest = piece.digest else { continue }
                guard try withState({ $0.machine.digest }) == digest else {
                    try await returnTo(confirmed, of: log, from: place)
                    return self.end(at: last, because: "\(file.name) does not match the replayed data")
                }
                confirmed = file.last
            }
            show(progress.index - backup.metadata.index, last - backup.metadata.index)
        }
        reached.withLock { $0.time = min(end, max($0.time, log.time(at: $0.index) ?? .epoch)) }
        guard progress.index < last, progress.time < end else { return }
        let damaged = progress.damaged.last { $0.last > progress.index }
        self.end(at: last, because: damaged.map { "\($0.name) is damaged" } ?? "the next file is missing")
    }

    private func end(at last: LogIndex, because reason: String) {
        reached.withLock { $0.gap = "the replay ended after log index \($0.index) of \(last), because \(reason)" }
    }

    /// Nothing can be taken back, so this begins again with the backup.
    private func returnTo(_ index: LogIndex, of log: CopiedLog, from place: BackupPlace) async throws {
        state.withLock { $0 = nil }
        reached.withLock { [backup] in $0 = Progress(backup) }
        try FileManager.default.removeItem(atPath: scratch)
        try await replay(log, from: place, through: index)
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
        settings.spilledAbove = isFrugal ? Self.bytesInMemory : min(512 << 20, ServerMemory.ofMachine() / 32)
        // `save` reports a failure of the new file.
        let tuples = TupleFolder(scratch, files: files, settings: settings) { _ in }
        var state = SalvagedState(in: StateStore(snapshots: snapshots, tuples: tuples))
        try state.load(place, tupleFileIn: scratch, keepsOutdated: false) { _, _ in }
        return state
    }
}
