import Raft

/// Begins, prepares and removes segments, and handles a lack of room for them.
extension LogCore {
    // MARK: - Opening

    /// Makes the log ready for writing after its segments have been read.
    mutating func start(
        _ opening: LogOpening<Files>, marking: Bool, report: inout OpenReport
    ) throws(LogError) {
        try collectPrepared()
        try makeReserves()
        if opening.mustBeginSegment {
            try beginSegment(for: 0, previousEnd: UInt64(opening.end), mayUseReserve: true)
        } else {
            try goOnInNewest(opening)
        }
        if marking { try writeMark(keepsTail: !opening.replay.entries.isEmpty) }
        if opening.hasRaisedTerm, !marking {
            try append(CollectionOfOne(StorageWrite(sequence: .zero, hardState: hardState)))
        }
        // A server without a state keeps the old segments, because a salvage could apply their entries to an earlier snapshot.
        if opening.hasNeedlessDamage, !report.lacksState { try rewrite(opening.replay.entries) }
        if let refusal { report.findings.append(.diskFull(refusal)) }
    }

    /// Writes the log after the snapshot to a new segment, and deletes the earlier ones with their damage. The old segments count until the copy
    /// is durable. If there is no room for it, they stay, and the next start reads past the damage again.
    /// - Parameter entries: all entries after the snapshot.
    private mutating func rewrite(_ entries: [Entry]) throws(LogError) {
        guard !isFull else { return }
        let copy = StorageWrite(sequence: .zero, hardState: hardState, snapshot: snapshot, entries: entries)
        do throws(LogError) {
            encode(CollectionOfOne(copy), last: last)
            try beginSegment(for: encoder.bytes.count, mayUseReserve: false)
            try append(CollectionOfOne(copy))
            // Damage to the last batch looks like an unfinished write, so the copy must not be the last.
            try append(CollectionOfOne(StorageWrite(sequence: .zero, hardState: hardState)))
        } catch {
            guard case .diskFull = error else { throw error }
            // Shorter writes may still have room.
            (refusal, lengthRefused) = (nil, 0)
            return
        }
        _ = try compact(before: snapshot.index.next)
    }

    /// Continues after the last batch of the newest segment.
    ///
    /// That batch is written and synced again. If an earlier process's sync failed, the page cache may have data that the disk lacks, and a sync
    /// alone would skip these pages, which count as clean. All earlier batches were synced before this one was begun.
    private mutating func goOnInNewest(_ opening: LogOpening<Files>) throws(LogError) {
        guard let newest = segments.last else { return }
        do throws(FileSystemError) {
            let file = try files.open(join(path, FileNames.segment(newest.id)), .update)
            if !options.mutations.contains(.lastBatchNotRewritten) {
                let begins = UInt64(opening.lastBatchBegins)
                let batch = try file.readRange(begins, count: opening.end - opening.lastBatchBegins)
                try file.write(batch, at: begins)
                try file.syncData()
            }
            length = try file.size()
            self.file = file
        } catch {
            throw LogError(error)
        }
        offset = UInt64(opening.end)
        salt = SegmentHeader.salt(identity, id: newest.id)
    }

    /// Reuses prepared files of an earlier run if they contain only zeros. Deletes temporary files.
    private mutating func collectPrepared() throws(LogError) {
        do throws(FileSystemError) {
            for name in try files.list(path) {
                if name.hasSuffix(FileNames.temporarySuffix), !name.hasPrefix("snapshot-"),
                    !name.hasPrefix("receiving-")
                {
                    try files.remove(join(path, name))
                } else if FileNames.isReserve(name) {
                    let isGood = try isZero(name, length: options.usableReserveBytes)
                    if isGood { reserves.append(name) } else { try files.remove(join(path, name)) }
                } else if let number = FileNames.preparedNumber(name) {
                    nextPreparation = max(nextPreparation, number &+ 1)
                    if try isZero(name, length: options.usableSegmentBytes) {
                        prepared.append(
                            PreparedSegment(name: name, length: options.usableSegmentBytes, number: number))
                    } else {
                        try files.remove(join(path, name))
                    }
                }
            }
        } catch {
            throw .failed(error)
        }
    }

    private func isZero(_ name: String, length: UInt64) throws(FileSystemError) -> Bool {
        let (bytes, unreadable) = try files.readableContents(of: join(path, name))
        return unreadable == nil && UInt64(bytes.count) == length
            && bytes.withUnsafeBytes { firstNonZero(in: $0, from: 0) } == nil
    }

    /// Creates missing reserve files, as far as there is room. They may use the last free bytes, because that is their purpose.
    private mutating func makeReserves() throws(LogError) {
        let preparer = SegmentPreparation(
            files: files, directory: path, number: 0, length: options.usableReserveBytes, freeBytesKept: 0)
        do throws(LogError) {
            for number in 0..<options.reserveFiles {
                let name = FileNames.reserve(number)
                guard !reserves.contains(name) else { continue }
                try preparer.make(name, options.usableReserveBytes)
                reserves.append(name)
            }
        } catch .diskFull(let error) {
            refusal = error
        }
    }

    // MARK: - The next segment

    /// Gives a prepared file a header and a name, both durably, and continues the log in it. This costs two syncs for each segment.
    ///
    /// - Parameters:
    ///   - previousEnd: the end of the previous segment; nil for the present offset of this log.
    ///   - mayUseReserve: whether the server needs the write to keep running.
    mutating func beginSegment(
        for batchBytes: Int, previousEnd: UInt64? = nil, mayUseReserve: Bool
    ) throws(LogError) {
        // Reserve room for the header, the batch, and what the segment repeats. The batch may contain the latter already.
        let needed = UInt64(SegmentHeader.recordsBegin + batchBytes + restatedBytes)
        let source = try takeFile(needed, mayUseReserve: mayUseReserve)
        let header = SegmentHeader(
            id: nextSegmentID, firstBatch: nextBatch, previousID: segments.last?.id ?? 0,
            previousEnd: segments.isEmpty ? 0 : previousEnd ?? offset)
        let file = try makeSegment(source, header, length: needed)
        do throws(FileSystemError) {
            // The name must be durable before any entry in the segment counts (scenario 3).
            if !options.mutations.contains(.directoryNotSynced) { try files.syncDirectory(path) }
        } catch {
            // It is unknown whether the new name is durable, and so which segment is the last. So write to neither.
            throw poisoned(by: error)
        }
        self.file?.close()
        self.file = file
        nextSegmentID &+= 1
        length = max(needed, source.length)
        offset = UInt64(SegmentHeader.recordsBegin)
        salt = SegmentHeader.salt(identity, id: header.id)
        segments.append(Segment(id: header.id, lastIndex: .zero, hasBatches: false))
    }

    /// Continues the log in a new segment, if one is prepared. Otherwise the disk may be nearly full, and the room is needed.
    mutating func endSegment() throws(LogError) {
        try refuseIfPoisoned()
        guard !isFull, !prepared.isEmpty, segments.last?.hasBatches == true else { return }
        do throws(LogError) {
            try beginSegment(for: 0, mayUseReserve: false)
            try append(CollectionOfOne(StorageWrite(sequence: .zero, hardState: hardState)))
        } catch {
            // The next entries meet the full disk, and report it.
            guard case .diskFull = error else { throw error }
        }
    }

    /// Gives a prepared file its durable header, and then its name as a segment.
    private mutating func makeSegment(
        _ source: PreparedSegment, _ header: SegmentHeader, length needed: UInt64
    ) throws(LogError) -> Files.File {
        do throws(FileSystemError) {
            let file = try files.open(join(path, source.name), .update)
            if needed > source.length { try file.allocate(needed) }
            try file.write(header.fileHeader(identity).encoded(), at: 0)
            try file.syncData()
            try files.rename(join(path, source.name), to: join(path, FileNames.segment(header.id)))
            return file
        } catch {
            guard error.mayPass else { throw poisoned(by: error) }
            // The file has no data of the log yet, so it can be deleted.
            try? files.remove(join(path, source.name))
            refusal = error
            lengthRefused = needed
            throw .diskFull(error)
        }
    }

    /// A zero-filled file: a prepared one, a new one, or a reserve file.
    private mutating func takeFile(_ needed: UInt64, mayUseReserve: Bool) throws(LogError) -> PreparedSegment {
        if !prepared.isEmpty { return prepared.removeFirst() }
        let number = nextPreparation
        nextPreparation &+= 1
        do throws(LogError) {
            let length = options.usableSegmentBytes
            let name = FileNames.prepared(number)
            try preparer(number).make(name, length)
            return PreparedSegment(name: name, length: length, number: number)
        } catch .diskFull(let error) {
            refusal = error
            guard mayUseReserve, !reserves.isEmpty, needed <= options.usableReserveBytes,
                !options.mutations.contains(.nothingReserved)
            else { throw .diskFull(error) }
            return PreparedSegment(name: reserves.removeLast(), length: options.usableReserveBytes, number: 0)
        } catch .failed(let error) {
            throw poisoned(by: error)
        }
    }

    /// An upper bound for the size of what a segment repeats.
    private var restatedBytes: Int {
        let names = snapshot.configuration.members.reduce(0) { sum, member in
            sum + 256 + member.name.utf8.count + member.peerAddress.utf8.count + member.clientAddress.utf8.count
                + member.httpAddress.utf8.count
        }
        return 4 * RecordHeader.byteCount + 64 + names
    }

    private func preparer(_ number: UInt64) -> SegmentPreparation<Files> {
        SegmentPreparation(
            files: files, directory: path, number: number, length: options.usableSegmentBytes,
            freeBytesKept: options.freeBytesKept)
    }

    mutating func preparation() -> SegmentPreparation<Files>? {
        guard poison == nil, !isFull, !isPreparing, prepared.count < options.preparedSegments else { return nil }
        isPreparing = true
        defer { nextPreparation &+= 1 }
        return preparer(nextPreparation)
    }

    mutating func finish(_ outcome: SegmentPreparation<Files>.Outcome) throws(LogError) {
        isPreparing = false
        prepared.append(try outcome.get())
    }

    // MARK: - Room

    mutating func checkRoom() throws(LogError) -> Bool {
        try refuseIfPoisoned()
        guard isFull else { return true }
        refusal = nil
        try makeReserves()
        if !isFull, prepared.isEmpty {
            let number = nextPreparation
            nextPreparation &+= 1
            let name = FileNames.prepared(number)
            // The refused batch may need a longer segment. Without enough room for that, it would be refused again at once.
            let length = max(options.usableSegmentBytes, lengthRefused)
            do throws(LogError) {
                try preparer(number).make(name, length)
                prepared.append(PreparedSegment(name: name, length: length, number: number))
            } catch .diskFull(let error) {
                refusal = error
            }
        }
        if !isFull { lengthRefused = 0 }
        return !isFull
    }

    mutating func compact(before index: LogIndex) throws(LogError) -> Int {
        try refuseIfPoisoned()
        let bound = min(index, snapshot.index.next)
        // The newest segment can replace the older ones only once it has a batch.
        guard let newest = segments.last, newest.hasBatches else { return 0 }
        var count = 0
        do throws(FileSystemError) {
            for segment in segments.dropLast() {
                guard segment.lastIndex < bound else { break }
                try files.remove(join(path, FileNames.segment(segment.id)))
                // Sync after each removal. Otherwise a crash could keep an older segment and lose a newer one, and a log with such a gap counts as
                // damaged.
                try files.syncDirectory(path)
                count += 1
            }
        } catch {
            throw poisoned(by: error)
        }
        segments.removeFirst(count)
        return count
    }
}
