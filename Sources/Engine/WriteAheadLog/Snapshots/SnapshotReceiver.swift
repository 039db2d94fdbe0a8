import Raft

/// Receives a snapshot file that a peer streams in order, and makes it durable once it is complete.
///
/// It stores the bytes of the peer's file unchanged. A partly received file survives the process (scenario 22). The next receiver for the same place
/// reads it, keeps it up to the last chunk with a valid checksum, and continues from there: see `offset`. The files of two peers for the same place
/// may differ. If a part of one was continued with the other, the checksum of the whole file shows it. Then everything is received again.
public struct SnapshotReceiver<Files: FileSystem>: Sendable {
    public let place: SnapshotPlace
    /// The number of bytes that have been received. The next bytes must begin at this offset.
    public private(set) var offset: UInt64 = 0
    /// The number of bytes that an earlier receiver wrote.
    private let resumed: UInt64
    private let cluster: ClusterID
    private let files: Files
    private let directory: String
    private let temporary: String
    private let file: Files.File

    init(
        _ place: SnapshotPlace, cluster: ClusterID, files: Files, directory: String, mutations: StorageMutations = []
    ) throws(SnapshotError) {
        self.place = place
        self.cluster = cluster
        self.files = files
        self.directory = directory
        let name = FileNames.receiving(place)
        let temporary = join(directory, name)
        self.temporary = temporary
        let isPresent = try snapshotStep { () throws(FileSystemError) in try files.list(directory).contains(name) }
        resumed = isPresent ? try Self.soundBytes(temporary, place, cluster, files) : 0
        offset = resumed
        let access: FileAccess = resumed > 0 ? .update : .create
        file = try snapshotStep { () throws(FileSystemError) in try files.open(temporary, access) }
        if isPresent, mutations.contains(.partialSnapshotBelieved) {
            offset = try snapshotStep { () throws(FileSystemError) in try file.size() }
        }
    }

    /// The length of the valid beginning of an incomplete snapshot file: complete chunks with valid checksums.
    static func soundBytes(
        _ path: String, _ place: SnapshotPlace, _ cluster: ClusterID, _ files: Files
    ) throws(SnapshotError) -> UInt64 {
        do throws(SnapshotError) {
            var reader = try SnapshotReader(path, place: place, cluster: cluster, files: files)
            var sound = reader.offset
            do throws(SnapshotError) {
                while try reader.nextChunk() != nil { sound = reader.offset }
                return reader.offset
            } catch .damaged {
                return sound
            } catch .file(let error) where error.code == .inputOutput {
                return sound
            }
        } catch .file(let error) where error.code != .inputOutput {
            throw .file(error)
        } catch {
            // Even the beginning of the file is invalid.
            return 0
        }
    }

    /// Writes a range of the file. Skips bytes that were received before, and ignores a range that would leave a gap.
    /// - Returns: the new `offset`, at which the sender should continue.
    @discardableResult
    public mutating func receive(_ bytes: [UInt8], at start: UInt64) throws(SnapshotError) -> UInt64 {
        guard start <= offset, offset - start < UInt64(bytes.count) else { return offset }
        let fresh = Array(bytes[Int(offset - start)...])
        do throws(FileSystemError) {
            try file.write(fresh, at: offset)
            // Write the data out early, like `SnapshotWriter`.
            try file.writeOut(offset..<offset + UInt64(fresh.count))
        } catch {
            discard()
            throw .file(error)
        }
        offset += UInt64(fresh.count)
        return offset
    }

    /// Checks the whole file, and makes it durable under its name.
    /// - Throws: `.damaged`, `.otherCluster` or `.otherPlace` if the file must not be used. Then it is discarded.
    public mutating func finish() throws(SnapshotError) -> SnapshotMetadata {
        do throws(SnapshotError) {
            try snapshotStep { () throws(FileSystemError) in
                try rewriteResumed()
                try file.syncData()
            }
            var reader = try SnapshotReader(temporary, place: place, cluster: cluster, files: files)
            while try reader.nextChunk() != nil {}
            try snapshotStep { () throws(FileSystemError) in
                try files.rename(temporary, to: join(directory, place.fileName))
                try files.syncDirectory(directory)
            }
            file.close()
            return reader.metadata
        } catch {
            discard()
            throw error
        }
    }

    /// Writes the bytes of an earlier process again. They may be only in the page cache, but count as written, because that process's sync may have
    /// failed. Opening the log does the same with the last batch.
    private func rewriteResumed() throws(FileSystemError) {
        var at: UInt64 = 0
        while at < resumed {
            let piece = try file.readRange(at, count: Int(min(resumed - at, 1 << 20)))
            guard !piece.isEmpty else { return }
            try file.write(piece, at: at)
            at += UInt64(piece.count)
        }
    }

    /// Keeps the received bytes for a later receiver.
    public func suspend() { file.close() }

    /// Deletes the received bytes.
    public func discard() {
        file.close()
        try? files.remove(temporary)
    }
}
