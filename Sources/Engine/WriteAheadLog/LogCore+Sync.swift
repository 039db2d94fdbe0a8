import Raft

/// Makes all collected writes durable with one batch, one write and one data sync.
extension LogCore {
    mutating func append(_ writes: some Collection<StorageWrite>) throws(LogError) {
        try refuseIfPoisoned()
        guard !writes.isEmpty else { return }
        let after = try check(writes)
        let hasEntries = writes.contains { !$0.entries.isEmpty }
        if let refusal, hasEntries { throw .diskFull(refusal) }

        encode(writes, last: after)
        if offset + UInt64(encoder.bytes.count) > length {
            // Checksums depend on the segment, so the batch must be encoded again for the next one.
            try beginSegment(for: encoder.bytes.count, mayUseReserve: !hasEntries)
            encode(writes, last: after)
        }
        try writeBatch()
        note(writes, last: after)
    }

    /// Encodes the batch. It begins with the present term and vote, so that readable later batches still show the term if an earlier one is damaged.
    /// A segment's first batch also repeats the newest snapshot mark.
    /// - Parameter last: the last index after these writes.
    mutating func encode(_ writes: some Collection<StorageWrite>, last: LogIndex) {
        encoder.begin(batch: nextBatch, salt: salt, committed: writes.reduce(committed) { $1.committed ?? $0 })
        let isFirst = segments.last.map { !$0.hasBatches } ?? true
        if isFirst || writes.first?.hardState == nil, !options.mutations.contains(.hardStateNotRestated) {
            encoder.add(hardState)
        }
        if isFirst { encoder.add(snapshot, detail: SnapshotMark.restated | SnapshotMark.keepsTail) }
        for write in writes { encoder.add(write) }
        // This truncation drops nothing. If earlier records are damaged, it shows whether the snapshot has all of their entries.
        let hasMark = isFirst && snapshot.index > .zero || writes.contains { $0.snapshot != nil }
        if hasMark, writes.allSatisfy(\.entries.isEmpty) { encoder.addTruncation(from: last.next) }
        encoder.commit()
    }

    private mutating func writeBatch() throws(LogError) {
        guard let file, let active = segments.indices.last else { throw poisoned(by: "no segment is open") }
        do throws(FileSystemError) {
            try file.write(encoder.bytes, at: offset)
        } catch {
            throw error.isNoSpace ? refused(by: error) : poisoned(by: error)
        }
        do throws(FileSystemError) {
            try sync(file)
        } catch {
            throw poisoned(by: error)
        }
        offset += UInt64(encoder.bytes.count)
        nextBatch &+= 1
        segments[active].hasBatches = true
    }

    private func sync(_ file: Files.File) throws(FileSystemError) {
        do throws(FileSystemError) {
            try file.syncData()
        } catch {
            guard options.mutations.contains(.syncRetried) else { throw error }
            try file.syncData()
        }
    }

    /// Handles a batch without room on the disk, although its blocks were reserved. This happens on file systems that never write in place. The
    /// partly written batch has no commit mark, so it does not count, and the next batch overwrites it with the same number.
    ///
    /// Prepared segments are deleted. Their room may suffice for a vote, and preparing one again shows when there is room.
    private mutating func refused(by error: FileSystemError) -> LogError {
        for segment in prepared { try? files.remove(join(path, segment.name)) }
        prepared = []
        refusal = error
        return .diskFull(error)
    }

    /// Updates the state with the writes that are durable now.
    private mutating func note(_ writes: some Collection<StorageWrite>, last: LogIndex) {
        self.last = last
        for write in writes {
            if let hardState = write.hardState { self.hardState = hardState }
            committed = write.committed ?? committed
            if let snapshot = write.snapshot {
                self.snapshot = snapshot
                if !write.keepsTail { limitSegments(to: .zero) }
            }
            if let index = write.truncateFrom { limitSegments(to: index.previous) }
            if let index = write.entries.last?.index, let active = segments.indices.last {
                segments[active].lastIndex = index
            }
        }
    }

    /// Notes that entries after `index` no longer count, in all segments.
    private mutating func limitSegments(to index: LogIndex) {
        for position in segments.indices { segments[position].lastIndex = min(segments[position].lastIndex, index) }
    }
}
