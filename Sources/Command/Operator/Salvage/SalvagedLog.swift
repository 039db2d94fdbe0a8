import ByteCoding
import Raft
import WriteAheadLog

/// The newest usable snapshot of a damaged directory, and the entries after it. Opening a log repairs it, so this works on copies.
struct SalvagedLog {
    let identity: LogIdentity
    let origin: DataOrigin?
    let snapshots: SnapshotStore<PosixFileSystem>
    /// Nil if the entries begin with the first one.
    private(set) var snapshot: SnapshotMetadata?
    private(set) var entries: [Entry] = []
    /// The latest one, committed or not.
    private(set) var configuration: Configuration
    /// Why the newest writes may be missing; nil if the log is whole.
    private(set) var damage: String?

    var lastTerm: Term { entries.last?.term ?? snapshot?.term ?? .zero }

    init(of damaged: DamagedDirectory, copiedTo scratch: String) throws {
        damage = try Self.copy(damaged, to: scratch)
        let directory = try LogDirectory.open(scratch, files: PosixFileSystem(), holder: "operator salvage")
        defer { directory.close() }
        guard let identity = directory.identity, let first = directory.firstConfiguration else {
            throw OfflineRecoveryError.notInitialised(path: damaged.path)
        }
        self.identity = identity
        origin = directory.origin
        configuration = first
        snapshots = try SnapshotStore(directory)
        if try !readLog(directory) {
            snapshot = try snapshots.places().lazy.compactMap { [snapshots] in try? snapshots.verify($0) }.first
            guard snapshot != nil else { throw OfflineRecoveryError.nothingLeft(path: damaged.path) }
            damage = "no intact snapshot fits the log, so only an earlier snapshot was saved"
        }
        configuration = snapshot?.configuration ?? first
        if let change = entries.last(where: { $0.kind == .configuration }) {
            configuration = try change.payload.withUnsafeBytes { bytes in
                var reader = ByteReader(bytes)
                return try Configuration(from: &reader)
            }
        }
    }

    /// - Returns: why the copy of the log is incomplete; nil if it is not.
    private static func copy(_ damaged: DamagedDirectory, to scratch: String) throws -> String? {
        var damage: String?
        for name in damaged.names where !name.contains(".") {
            let isSegment = name.hasPrefix("segment-")
            guard
                isSegment
                    || ["identity", "genesis", "origin", "repair", "recovery", "snapshot-"].contains(
                        where: name.hasPrefix)
            else { continue }
            if try !damaged.copy(name, to: "\(scratch)/\(name)"), isSegment {
                damage = "the disk cannot read all of \(name)"
            }
        }
        // An intact full copy needs no tuple file, so it takes the place of its snapshot.
        if let name = damaged.names.last(where: { $0.hasPrefix("full-snapshot-") && !$0.contains(".") }) {
            let (files, copy) = (PosixFileSystem(), "\(scratch)/\(name)")
            if try damaged.copy(name, to: copy), (try? SnapshotRestoration(copy, files: files).verify()) != nil {
                try files.rename(copy, to: "\(scratch)/\(name.dropFirst("full-".count))")
            }
        }
        return damage
    }

    /// - Returns: false if no intact snapshot fits the log.
    private mutating func readLog(_ directory: LogDirectory<PosixFileSystem>) throws -> Bool {
        let opened: (log: WriteAheadLog<PosixFileSystem>, recovered: RecoveredLog, report: OpenReport)
        do throws(LogError) {
            opened = try WriteAheadLog.open(directory, snapshots: snapshots)
        } catch {
            guard case .noState = error else { throw error }
            return false
        }
        opened.log.close()
        guard !opened.report.lacksState else { return false }
        let base = opened.recovered.snapshot
        if base.index > .zero { snapshot = base }
        entries = opened.recovered.entries.filter { $0.index > base.index }
        for case .damage(let file, let offset, _) in opened.report.findings {
            damage = damage ?? "\(file.split(separator: "/").last ?? "") is damaged at offset \(offset)"
        }
        if !opened.recovered.mayVote { damage = damage ?? "an earlier start has found damage in the log" }
        return snapshot != nil || !entries.isEmpty
    }
}
