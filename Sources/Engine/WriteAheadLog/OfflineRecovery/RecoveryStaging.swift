import ByteCoding
import Raft

/// Writes all files of a recovered server under temporary names. They have no effect until the decision is durable.
struct RecoveryStaging<Files: FileSystem> {
    let files: Files
    let path: String
    /// The server's identity in the new cluster.
    let identity: LogIdentity
    let former: LogIdentity
    let segmentID: UInt64
    let options: LogOptions

    /// The payload bytes of one batch in the new segment.
    private static var batchBytes: Int { 1 << 20 }

    /// Writes the log as one segment, and its snapshot.
    func write(
        _ recovered: RecoveredLog, _ configuration: Configuration, lastIndex: LogIndex, lastTerm: Term,
        _ store: SnapshotStore<Files>, _ history: NewHistory?
    ) throws(OfflineRecoveryError) {
        let term = max(recovered.hardState.term, lastTerm, recovered.snapshot.term).next
        var payload = ByteWriter()
        configuration.encode(into: &payload)
        let log = history.map { recovered.moved(to: .ofNewHistory(after: lastIndex, at: $0.now)) } ?? recovered
        let last = lastIndex + (log.snapshot.index - recovered.snapshot.index)
        let change = Entry(index: last.next, term: term, kind: .configuration, payload: payload.take())
        if log.snapshot.index > .zero { try writeSnapshot(log.snapshot, from: recovered.snapshot, store, history) }
        do throws(FileSystemError) {
            try writeSegment(HardState(term: term, vote: identity.node), log.snapshot, log.entries + [change])
        } catch {
            throw .log(.failed(error))
        }
    }

    func writeIdentity(_ firstConfiguration: Configuration) throws(OfflineRecoveryError) {
        var body = ByteWriter()
        firstConfiguration.encode(into: &body)
        let genesis = FileHeader(magic: .genesis, cluster: identity.cluster, node: identity.node)
        do throws(FileSystemError) {
            for kept in [FileNames.identity, FileNames.genesis] {
                let bytes = try files.contents(of: join(path, kept))
                try files.publish(bytes, as: FileNames.before(former.cluster, kept), in: path)
            }
            try files.publish(
                identity.fileHeader().encoded(body: Array(identity.name.utf8)),
                as: FileNames.staged(FileNames.identity), in: path)
            try files.publish(genesis.encoded(body: body.take()), as: FileNames.staged(FileNames.genesis), in: path)
        } catch {
            throw .directory(.file(error))
        }
    }

    /// Puts the new state into force. All staged files must be durable before.
    func decide() throws(LogDirectoryError) {
        let marker = FileHeader(
            magic: .recovery, cluster: identity.cluster, node: identity.node,
            fields: (former.cluster.rawValue, 0, 0, 0))
        try attempt { () throws(FileSystemError) in
            try files.syncDirectory(path)
            try files.publish(marker.encoded(), as: FileNames.recovery, in: path)
        }
    }

    /// Copies the snapshot's payload into a file of the new cluster. If there was no snapshot, uses the empty state.
    private func writeSnapshot(
        _ metadata: SnapshotMetadata, from former: SnapshotMetadata, _ store: SnapshotStore<Files>,
        _ history: NewHistory?
    ) throws(OfflineRecoveryError) {
        do throws(SnapshotError) {
            var writer = try SnapshotWriter(
                metadata, identity: identity, files: files, directory: path, prefix: FileNames.stagedPrefix)
            if former.index > .zero {
                var reader = try store.reader(SnapshotPlace(index: former.index, term: former.term))
                while let chunk = try reader.nextChunk() { try writer.write(chunk) }
            } else if let history {
                try writer.write(history.emptyState)
            }
            try writer.finish()
        } catch {
            throw .snapshot(error)
        }
    }

    private func writeSegment(
        _ hardState: HardState, _ snapshot: SnapshotMetadata, _ entries: [Entry]
    ) throws(FileSystemError) {
        let file = try files.open(join(path, FileNames.staged(FileNames.segment(segmentID))), .create)
        defer { file.close() }
        let header = SegmentHeader(id: segmentID, firstBatch: 1, previousID: 0, previousEnd: 0)
        try file.write(header.fileHeader(identity).encoded(), at: 0)
        var offset = UInt64(SegmentHeader.recordsBegin)
        var encoder = BatchEncoder()
        var batch: UInt64 = 1
        var rest = entries[...]
        while !rest.isEmpty {
            encoder.begin(batch: batch, salt: SegmentHeader.salt(identity, id: segmentID))
            encoder.add(hardState)
            if batch == 1 { encoder.add(snapshot, detail: SnapshotMark.restated | SnapshotMark.keepsTail) }
            encoder.add(StorageWrite(sequence: .zero, entries: RecoveryStaging.nextGroup(&rest)))
            encoder.commit()
            try file.write(encoder.bytes, at: offset)
            offset += UInt64(encoder.bytes.count)
            batch += 1
        }
        try file.allocate(max((offset + 4095) & ~4095, options.usableSegmentBytes))
        try file.syncData()
    }

    private static func nextGroup(_ rest: inout ArraySlice<Entry>) -> [Entry] {
        var group: [Entry] = []
        var bytes = 0
        while let entry = rest.first, group.isEmpty || bytes + entry.payload.count <= batchBytes {
            bytes += entry.payload.count
            group.append(rest.removeFirst())
        }
        return group
    }
}

/// Replaces the old files by the staged ones after the decision. Each step may be repeated after a crash. Opening a directory does this before it
/// reads any other file.
struct RecoveryCompletion<Files: FileSystem> {
    let files: Files
    let path: String

    /// Completes a recovery that was decided. If there is none, removes the staged files of an undecided one.
    func finish() throws(LogDirectoryError) {
        let names = try attempt { () throws(FileSystemError) in try files.list(path) }
        guard names.contains(FileNames.recovery) else {
            try attempt { () throws(FileSystemError) in
                for name in names where name.hasPrefix(FileNames.stagedPrefix) { try files.remove(join(path, name)) }
            }
            return
        }
        let (cluster, former) = try marker()
        try attempt { () throws(FileSystemError) in
            for name in names where FileNames.isReplacedByRecovery(name) {
                if try belongs(name, to: cluster) { continue }
                try files.rename(join(path, name), to: join(path, FileNames.before(former, name)))
            }
            // The old file's new name must be durable before a staged file takes the old name.
            try files.syncDirectory(path)
            for name in names where name.hasPrefix(FileNames.stagedPrefix) {
                let place = String(name.dropFirst(FileNames.stagedPrefix.count))
                try files.rename(join(path, name), to: join(path, place))
            }
            try files.syncDirectory(path)
            try files.remove(join(path, FileNames.recovery))
            try files.syncDirectory(path)
        }
    }

    private func marker() throws(LogDirectoryError) -> (cluster: ClusterID, former: ClusterID) {
        let file = join(path, FileNames.recovery)
        let bytes = try attempt { () throws(FileSystemError) in try files.contents(of: file) }
        let reading = bytes.withUnsafeBytes { FileHeader.read($0, expecting: .recovery) }
        let header = try LogDirectory<Files>.valid(reading, file)
        return (header.cluster, ClusterID(header.fields.0))
    }

    /// Whether this file belongs to the new cluster, because an earlier attempt put it here.
    private func belongs(_ name: String, to cluster: ClusterID) throws(FileSystemError) -> Bool {
        let file = try files.open(join(path, name), .read)
        defer { file.close() }
        let bytes = try file.readRange(0, count: FileHeader.byteCount)
        let magic: FileHeader.Magic = FileNames.snapshotPlace(name) == nil ? .segment : .snapshot
        guard case .valid(let header) = bytes.withUnsafeBytes({ FileHeader.read($0, expecting: magic) }) else {
            return false
        }
        return header.cluster == cluster
    }
}
