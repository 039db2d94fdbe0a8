import Raft

/// Why a saved snapshot was not restored. The snapshot's file is unchanged. If the new directory exists, remove it.
public enum SnapshotRestorationError: Error, Equatable, Sendable, CustomStringConvertible {
    case directory(LogDirectoryError)
    case log(LogError)
    case snapshot(SnapshotError)
    /// The directory already has an identity.
    case inUse(path: String)

    public var description: String {
        switch self {
        case .directory(let error): error.description
        case .log(let error): error.description
        case .snapshot(let error): error.description
        case .inUse(let path):
            "\(path) is a server's data directory already, or one that a restore did not finish: name a new one"
        }
    }
}

/// Restores a backup: creates a new server's data directory from a snapshot file of any cluster. The server is the only voter of a new cluster, which
/// others can join.
///
/// Until everything is durable, the directory is marked so that its server must not vote. So after a crash, no server can start with an empty state.
public struct SnapshotRestoration<Files: FileSystem>: Sendable {
    private let files: Files
    private let source: String

    /// - Parameter source: the snapshot file's path.
    public init(_ source: String, files: Files) {
        self.files = files
        self.source = source
    }

    /// Reads and checks the whole file.
    /// - Parameter visit: called with each chunk of the payload, in order. The file is certainly intact only once `verify` returns.
    public func verify(visit: ([UInt8]) -> Void = { _ in }) throws(SnapshotRestorationError) -> SnapshotMetadata {
        try verified(visit).metadata
    }

    /// The number of bytes at the beginning of a snapshot file that name its cluster.
    public static var headerBytes: Int { FileHeader.byteCount }

    /// The cluster and the log index of a snapshot, by the first bytes of its file. Nil if they are damaged.
    public static func origin(inHeader bytes: [UInt8]) -> (cluster: ClusterID, index: LogIndex)? {
        guard case .valid(let header) = bytes.withUnsafeBytes({ FileHeader.read($0, expecting: .snapshot) }) else {
            return nil
        }
        return (header.cluster, LogIndex(header.fields.0))
    }

    /// The cluster that the snapshot belongs to.
    public func cluster() throws(SnapshotRestorationError) -> ClusterID {
        do throws(SnapshotError) {
            return try SnapshotReader(source, place: nil, cluster: nil, files: files).cluster
        } catch {
            throw .snapshot(error)
        }
    }

    private func verified(
        _ visit: ([UInt8]) -> Void
    ) throws(SnapshotRestorationError) -> (metadata: SnapshotMetadata, cluster: ClusterID) {
        do throws(SnapshotError) {
            var reader = try SnapshotReader(source, place: nil, cluster: nil, files: files)
            while let chunk = try reader.nextChunk() { visit(chunk) }
            return (reader.metadata, reader.cluster)
        } catch {
            throw .snapshot(error)
        }
    }

    /// Restores into a new or empty directory. The result is durable when this returns.
    /// - Parameters:
    ///   - cluster: the new cluster's id, which must not be in use.
    ///   - own: the new server, which must be a voter.
    ///   - now: milliseconds since 1970. It determines the first log index, which is beyond all indices of the saved cluster.
    ///   - later: data from after the backup, which becomes a part of the directory's `origin`.
    public func restore(
        to path: String, cluster: ClusterID, own: Member, at now: UInt64, later: [UInt8] = [], holder: String,
        options: LogOptions = LogOptions()
    ) throws(SnapshotRestorationError) {
        let (saved, former) = try verified { _ in }
        var directory = try open(path, holder)
        defer { directory.close() }
        let configuration = Configuration(members: [own], featureLevel: saved.configuration.featureLevel)
        let index = LogIndex.ofNewHistory(after: saved.index, at: now)
        let metadata = SnapshotMetadata(
            index: index, term: saved.term, configuration: configuration, configurationIndex: index)
        do throws(LogDirectoryError) {
            try directory.initialise(
                clusterID: cluster, nodeID: own.id, name: own.name,
                awaiting: ("a snapshot was being restored into it", saved.term))
            try directory.remember(DataOrigin(cluster: former, time: now, later: later))
            try directory.adopt(firstConfiguration: configuration)
        } catch {
            throw .directory(error)
        }
        guard let identity = directory.identity else { throw .directory(.notInitialised(path: path)) }
        try copy(to: path, metadata, identity)
        try mark(directory, metadata, own.id, options)
    }

    private func open(_ path: String, _ holder: String) throws(SnapshotRestorationError) -> LogDirectory<Files> {
        let directory: LogDirectory<Files>
        do throws(LogDirectoryError) {
            directory = try LogDirectory.open(path, files: files, holder: holder)
        } catch {
            throw .directory(error)
        }
        guard !directory.isInitialised else {
            directory.close()
            throw .inUse(path: path)
        }
        return directory
    }

    private func copy(
        to path: String, _ metadata: SnapshotMetadata, _ identity: LogIdentity
    ) throws(SnapshotRestorationError) {
        do throws(SnapshotError) {
            var reader = try SnapshotReader(source, place: nil, cluster: nil, files: files)
            var writer = try SnapshotWriter(metadata, identity: identity, files: files, directory: path)
            while let chunk = try reader.nextChunk() { try writer.write(chunk) }
            try writer.finish()
        } catch {
            throw .snapshot(error)
        }
    }

    /// Makes the log begin after the snapshot, in the next term, in which this server has voted for itself.
    private func mark(
        _ directory: LogDirectory<Files>, _ metadata: SnapshotMetadata, _ node: NodeID, _ options: LogOptions
    ) throws(SnapshotRestorationError) {
        let store: SnapshotStore<Files>
        do throws(SnapshotError) {
            store = try SnapshotStore(directory)
        } catch {
            throw .snapshot(error)
        }
        do throws(LogError) {
            let (log, _, _) = try WriteAheadLog.open(directory, snapshots: store, options: options)
            defer { log.close() }
            let state = HardState(term: metadata.term.next, vote: node)
            try log.append([StorageWrite(sequence: .zero, hardState: state, snapshot: metadata)])
            try log.markRepaired()
        } catch {
            throw .log(error)
        }
    }
}
