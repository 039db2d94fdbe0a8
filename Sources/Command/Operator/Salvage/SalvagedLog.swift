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
    /// The name of a segment that has damage.
    private var badSegment: String?

    var lastTerm: Term { entries.last?.term ?? snapshot?.term ?? .zero }

    private var lastIndex: LogIndex { entries.last?.index ?? snapshot?.index ?? .zero }

    /// A start gives up all segments after a damaged one. But they are a whole log if the snapshot has the entries before them.
    static func read(_ damaged: DamagedDirectory, scratch: String) throws -> SalvagedLog {
        let all = damaged.names.filter { $0.hasPrefix("segment-") && !$0.hasSuffix(".tmp") }
        let inUse = all.filter { !$0.hasSuffix(".damaged") } + damaged.names.filter { $0 == "repair" }
        let first = try SalvagedLog(of: damaged, logFiles: inUse, copiedTo: scratch)
        guard first.damage != nil else { return first }
        var rest = all.filter { name in first.badSegment.map { name > $0 } ?? false }
        if inUse.contains("repair") {
            // An earlier start has found the damage. The log then ended with the last segment that was set aside.
            rest = all.lastIndex { $0.hasSuffix(".damaged") }.map { Array(all[...$0]) } ?? []
        }
        let (files, folder) = (PosixFileSystem(), scratch + "/later")
        while !rest.isEmpty {
            try files.createDirectory(folder)
            // If this attempt fails, the first one still counts.
            let later = try? SalvagedLog(of: damaged, logFiles: rest, copiedTo: folder)
            if let later, later.damage == nil, !later.entries.isEmpty, later.lastIndex >= first.lastIndex {
                return later
            }
            for name in try files.list(folder) { try files.remove("\(folder)/\(name)") }
            guard let bad = later?.badSegment else { break }
            rest = rest.dropFirst().filter { $0 > bad && !$0.hasPrefix(bad) }
        }
        return first
    }

    private init(of damaged: DamagedDirectory, logFiles: [String], copiedTo scratch: String) throws {
        let unreadable = try Self.copy(damaged, logFiles: logFiles, to: scratch)
        badSegment = unreadable
        damage = unreadable.map { "the disk cannot read all of \($0)" }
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

    /// - Returns: the last of the log's files that the disk cannot read completely.
    private static func copy(_ damaged: DamagedDirectory, logFiles: [String], to scratch: String) throws -> String? {
        var unreadable: String?
        for name in logFiles {
            let original = String(name.prefix { $0 != "." })
            if try !damaged.copy(name, to: "\(scratch)/\(original)") { unreadable = original }
        }
        let others = ["identity", "genesis", "origin", "recovery", "snapshot-"]
        for name in damaged.names where !name.contains(".") && others.contains(where: name.hasPrefix) {
            // Their checksums reveal the blocks that were not copied.
            _ = try damaged.copy(name, to: "\(scratch)/\(name)")
        }
        // An intact full copy needs no tuple file, so it takes the place of its snapshot.
        if let name = damaged.names.last(where: { $0.hasPrefix("full-snapshot-") && !$0.contains(".") }) {
            let (files, copy) = (PosixFileSystem(), "\(scratch)/\(name)")
            if try damaged.copy(name, to: copy), (try? SnapshotRestoration(copy, files: files).verify()) != nil {
                try files.rename(copy, to: "\(scratch)/\(name.dropFirst("full-".count))")
            }
        }
        return unreadable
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
            let name = String(file.split(separator: "/").last ?? "")
            badSegment = badSegment ?? name
            damage = damage ?? "\(name) is damaged at offset \(offset)"
        }
        if !opened.recovered.mayVote { damage = damage ?? "an earlier start has found damage in the log" }
        return snapshot != nil || !entries.isEmpty
    }
}
