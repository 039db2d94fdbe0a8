import ByteCoding
import Raft
import WriteAheadLog

/// The newest usable snapshot of a damaged directory, and the entries after it. Opening a directory changes it, so this works on copies.
struct SalvagedLog {
    let identity: LogIdentity
    let origin: DataOrigin?
    let snapshots: SnapshotStore<PosixFileSystem>
    /// Nil if the entries begin with the first one.
    let snapshot: SnapshotMetadata?
    let entries: [Entry]
    /// The latest one, committed or not.
    let configuration: Configuration
    /// Why the newest writes may be missing; nil if none is.
    let damage: String?

    var lastTerm: Term { entries.last?.term ?? snapshot?.term ?? .zero }

    static func read(_ damaged: DamagedDirectory, scratch: String) throws -> SalvagedLog {
        // Opening the directory completes an interrupted recovery, which replaces the segments.
        let isRecovering = damaged.names.contains("recovery")
        try copy(damaged, to: scratch, withLog: isRecovering)
        let files = PosixFileSystem()
        let directory = try LogDirectory.open(scratch, files: files, holder: "operator salvage")
        defer { directory.close() }
        guard let identity = directory.identity, let first = directory.firstConfiguration else {
            throw OfflineRecoveryError.notInitialised(path: damaged.path)
        }
        let snapshots = try SnapshotStore(directory)
        let log = try LogSalvage.read(
            isRecovering ? scratch : damaged.path, of: identity, first: first, snapshots: snapshots, files: files)
        guard log.snapshot != nil || !log.entries.isEmpty else {
            throw OfflineRecoveryError.nothingLeft(path: damaged.path)
        }
        let changed = try log.entries.last { $0.kind == .configuration }?.payload.withUnsafeBytes { bytes in
            var reader = ByteReader(bytes)
            return try Configuration(from: &reader)
        }
        return SalvagedLog(
            identity: identity, origin: directory.origin, snapshots: snapshots, snapshot: log.snapshot,
            entries: log.entries, configuration: changed ?? log.snapshot?.configuration ?? first, damage: log.damage)
    }

    private static func copy(_ damaged: DamagedDirectory, to scratch: String, withLog: Bool) throws {
        let prefixes = ["identity", "genesis", "origin", "recovery", "snapshot-"] + (withLog ? ["segment-"] : [])
        for name in damaged.names where !name.contains(".") && prefixes.contains(where: name.hasPrefix) {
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
    }
}
