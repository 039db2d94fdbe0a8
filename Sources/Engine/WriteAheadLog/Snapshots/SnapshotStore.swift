import Raft

/// The snapshot files of a data directory. Any thread may use it. Before you call `prune`, make sure that nobody streams the files that it removes.
/// (On Linux, an open file outlives its name.)
public struct SnapshotStore<Files: FileSystem>: Sendable {
    /// The number of snapshots that `prune` keeps.
    public static var kept: Int { 2 }

    private let files: Files
    private let path: String
    private let identity: LogIdentity
    private let mutations: StorageMutations
    /// Begins the names of the files.
    private var prefix = ""

    /// Deletes unfinished snapshots of an earlier run, except partly received ones, which `receiver` continues.
    /// - Parameter mutations: deliberate faults, for tests only.
    public init(_ directory: LogDirectory<Files>, mutations: StorageMutations = []) throws(SnapshotError) {
        self.mutations = mutations
        guard let identity = directory.identity else { throw .notInitialised(path: directory.path) }
        self.identity = identity
        files = directory.files
        path = directory.path
        for name in try snapshotStep({ () throws(FileSystemError) in try files.list(path) }) {
            let isSnapshot = name.hasPrefix("snapshot-") || name.hasPrefix(FileNames.fullPrefix + "snapshot-")
            guard isSnapshot, name.hasSuffix(FileNames.temporarySuffix) else { continue }
            try snapshotStep { () throws(FileSystemError) in try files.remove(join(path, name)) }
        }
    }

    /// The full copies of snapshots that only this server can use. The log is never opened with one, and `prune` deletes it with its snapshot.
    package var fullCopies: SnapshotStore {
        var store = self
        store.prefix = FileNames.fullPrefix
        return store
    }

    /// The existing snapshots according to their names, newest first. Does not check the files.
    public func places() throws(FileSystemError) -> [SnapshotPlace] {
        try files.list(path).reversed().filter { $0.hasPrefix(prefix) }.compactMap { name in
            FileNames.snapshotPlace(String(name.dropFirst(prefix.count))).map {
                SnapshotPlace(index: LogIndex($0.index), term: Term($0.term))
            }
        }
    }

    public func file(_ place: SnapshotPlace) -> String { join(path, prefix + place.fileName) }

    // MARK: - Writing

    public func writer(_ metadata: SnapshotMetadata) throws(SnapshotError) -> SnapshotWriter<Files> {
        try SnapshotWriter(
            metadata, identity: identity, files: files, directory: path, prefix: prefix, mutations: mutations)
    }

    /// Writes a whole snapshot from pieces of any length. `nextPiece` returns nil at the end.
    public func write(_ metadata: SnapshotMetadata, from nextPiece: () -> [UInt8]?) throws(SnapshotError) {
        var writer = try writer(metadata)
        while let piece = nextPiece() { try writer.write(piece) }
        try writer.finish()
    }

    // MARK: - Receiving

    /// Receives a snapshot file from a peer. It continues the file of an earlier receiver for the same place, even from an earlier process. Its
    /// `offset` tells how much of that is valid. Partly received files for other places are deleted.
    public func receiver(_ place: SnapshotPlace) throws(SnapshotError) -> SnapshotReceiver<Files> {
        for name in try snapshotStep({ () throws(FileSystemError) in try files.list(path) })
        where FileNames.isReceiving(name) && name != FileNames.receiving(place) {
            try snapshotStep { () throws(FileSystemError) in try files.remove(join(path, name)) }
        }
        return try SnapshotReceiver(
            place, cluster: identity.cluster, files: files, directory: path, mutations: mutations)
    }

    /// The number of valid bytes that were received for this place; 0 if there are none. This does not open a receiver. After a restart, ask the
    /// sender to continue from here.
    public func resume(index: LogIndex, term: Term) throws(SnapshotError) -> UInt64 {
        let place = SnapshotPlace(index: index, term: term)
        let name = FileNames.receiving(place)
        guard try snapshotStep({ () throws(FileSystemError) in try files.list(path) }).contains(name) else { return 0 }
        return try SnapshotReceiver<Files>.soundBytes(join(path, name), place, identity.cluster, files)
    }

    // MARK: - Reading

    public func reader(_ place: SnapshotPlace) throws(SnapshotError) -> SnapshotReader<Files> {
        try SnapshotReader(file(place), place: place, cluster: identity.cluster, files: files)
    }

    /// Reads and checks a whole snapshot.
    /// - Parameter visit: called with each chunk of the payload, in order. The file is certainly intact only once `verify` returns.
    @discardableResult
    public func verify(
        _ place: SnapshotPlace, visit: ([UInt8]) -> Void = { _ in }
    ) throws(SnapshotError) -> SnapshotMetadata {
        var reader = try reader(place)
        while let chunk = try reader.nextChunk() { visit(chunk) }
        return reader.metadata
    }

    /// The size of a snapshot's file.
    public func size(_ place: SnapshotPlace) throws(SnapshotError) -> UInt64 {
        try snapshotStep { () throws(FileSystemError) in
            let file = try files.open(file(place), .read)
            defer { file.close() }
            return try file.size()
        }
    }

    // MARK: - Pruning

    /// Deletes all snapshots except the newest two and those at the indices in `needed`: the one in the log's mark, and those that are being sent.
    public func prune(keeping needed: Set<LogIndex>) throws(SnapshotError) {
        try snapshotStep { () throws(FileSystemError) in
            let superfluous = try places().dropFirst(SnapshotStore.kept).filter { !needed.contains($0.index) }
            for place in superfluous { try files.remove(file(place)) }
            let remaining = try places()
            let copies = try fullCopies.places().filter { !remaining.contains($0) }
            for place in copies { try files.remove(fullCopies.file(place)) }
            if !superfluous.isEmpty || !copies.isEmpty { try files.syncDirectory(path) }
            try removeOvertaken()
        }
    }

    /// Deletes partly received snapshots that are not newer than the newest complete one.
    private func removeOvertaken() throws(FileSystemError) {
        guard let newest = try places().first else { return }
        for name in try files.list(path) {
            guard let place = FileNames.receivingPlace(name), place.index <= newest.index.rawValue else { continue }
            try files.remove(join(path, name))
        }
    }
}
