import ClientProtocol
import Glibc
import Raft
import Replica
import Synchronization
import StarlingThreads
import TupleFiles
import TupleSpace
import WriteAheadLog

/// The thread that writes, reads, receives and loads snapshot files, so that neither the log nor the replica waits for them.
final class SnapshotThread<Files: FileSystem>: Sendable {
    enum Job: Sendable {
        case take(ReplicaEffects.SnapshotToTake)
        case read(ReplicaEffects.SnapshotRead, Term)
        case store(SnapshotChunk, from: NodeID)
        case load(SnapshotMetadata)
        /// Reads a piece for an operator. It is from the newest full snapshot if the request names none.
        case export(RequestToken, SnapshotPieceRequest, newest: LogIndex)
        /// Deletes all snapshots except the newest two, those that are being sent, and the one that the log names.
        case prune(needed: Set<LogIndex>, marked: LogIndex)
    }

    /// Thin snapshots follow each other quickly, and a backup may need this long to read the full copy of one.
    private static var backupNanoseconds: UInt64 { 3_600_000_000_000 }

    private let queue = WorkQueue<Job>()
    private let states: StateStore<Files>
    private var store: SnapshotStore<Files> { states.snapshots }
    /// The last full copy that was written or exported, and when.
    private let lastFullCopy = Mutex<(index: LogIndex, usedAt: MonotonicTime)?>(nil)
    private let onProgress: @Sendable (String) -> Void
    private let inbox: ReplicaInbox
    private let meters: Meters
    private let onNotice: @Sendable (String) -> Void
    private let derivedFile: DerivedFile?
    private let ended = WorkQueue<Void>()

    init(
        states: StateStore<Files>, inbox: ReplicaInbox, meters: Meters, derivedFile: DerivedFile?,
        onProgress: @escaping @Sendable (String) -> Void,
        onNotice: @escaping @Sendable (String) -> Void
    ) {
        self.states = states
        self.onProgress = onProgress
        self.inbox = inbox
        self.meters = meters
        self.derivedFile = derivedFile
        self.onNotice = onNotice
    }

    func start() throws(ThreadError) {
        try spawnThread(named: "snapshots") { self.run() }
    }

    func perform(_ job: Job) { queue.add(job) }

    /// Waits until the jobs that have begun are done. Calling it again does nothing.
    func stop() {
        queue.close()
        ended.waitUntilClosed()
    }

    /// The path of the full snapshot at a log index. Any thread may ask.
    func fileOfFullSnapshot(at index: LogIndex) throws(SnapshotError) -> String {
        let place = try place(of: index)
        return try states.full(place).file(place)
    }

    private func place(of index: LogIndex) throws(SnapshotError) -> SnapshotPlace {
        do throws(FileSystemError) {
            // Without such a file, reading it says so.
            return try store.places().first { $0.index == index } ?? SnapshotPlace(index: index, term: .zero)
        } catch {
            throw .file(error)
        }
    }

    private func run() {
        defer { ended.close() }
        // Writers wait for the threads of the replica and the log, and nobody waits for this one.
        setpriority(Int32(PRIO_PROCESS.rawValue), 0, SnapshotPace.niceness)
        var receiver: SnapshotReceiver<Files>?
        while let jobs = queue.takeAll() {
            for job in jobs { perform(job, &receiver) }
        }
        receiver?.suspend()
    }

    private func perform(_ job: Job, _ receiver: inout SnapshotReceiver<Files>?) {
        switch job {
        case .take(let snapshot): take(snapshot, &receiver)
        case .read(let read, let term): self.read(read, term)
        case .store(let chunk, let sender): self.receive(chunk, from: sender, into: &receiver)
        case .load(let metadata): load(metadata)
        case .export(let token, let request, let newest): export(request, for: token, newest: newest)
        case .prune(let needed, let marked): prune(needed, marked: marked)
        }
    }

    /// Writes a snapshot. If that fails, the file is discarded, and the snapshot is tried again later. The log still has everything.
    private func take(_ snapshot: ReplicaEffects.SnapshotToTake, _ receiver: inout SnapshotReceiver<Files>?) {
        let began = MonotonicTime.current
        var pace = SnapshotPace(at: began)
        do throws(TupleFileError) {
            let bytes = try states.write(snapshot.image, as: snapshot.metadata, needsFull: snapshot.needsFull) {
                defer { pace.goesOn(at: .current) }
                return rest(until: pace.rest(at: .current), &receiver)
            } mayFinish: {
                derivedFile?.prepareForSnapshot(snapshot.metadata.index.rawValue) ?? true
            }
            if snapshot.needsFull, snapshot.image.file != nil { keepFullCopy(snapshot.metadata.index) }
            meters.savedSnapshot(nanoseconds: MonotonicTime.current.since(began), bytes: bytes)
            inbox.post(.snapshotTaken(snapshot.metadata, bytes: Int(clamping: bytes), keepFrom: snapshot.keepFrom))
        } catch {
            if case .stopped = error { return inbox.post(.snapshotNotTaken(keepFrom: snapshot.keepFrom)) }
            meters.snapshotFailed()
            onNotice("no snapshot could be written (it will be tried again): \(error)")
            inbox.post(.snapshotNotTaken(keepFrom: snapshot.keepFrom))
        }
    }

    private func keepFullCopy(_ index: LogIndex) { lastFullCopy.withLock { $0 = (index, .current) } }

    /// Rests between two pieces of a snapshot, and performs other jobs meanwhile. A peer may need a piece of an older snapshot.
    /// - Returns: false if this server stops.
    private func rest(until end: MonotonicTime, _ receiver: inout SnapshotReceiver<Files>?) -> Bool {
        repeat {
            guard let jobs = queue.takeAll(until: end) else { return false }
            for job in jobs { perform(job, &receiver) }
        } while MonotonicTime.current < end
        return true
    }

    private func read(_ read: ReplicaEffects.SnapshotRead, _ term: Term) {
        let place = SnapshotPlace(index: read.index, term: term)
        do throws(SnapshotError) {
            let store = try states.full(place, isBeginning: read.offset == 0)
            if read.verifiesWhole { try store.verify(place) }
            let total = try store.size(place)
            let count = Int(min(UInt64(read.maximumBytes), total - min(total, read.offset)))
            inbox.post(
                .snapshotRead(read, bytes: try store.range(place, offset: read.offset, count: count), total: total))
        } catch {
            onNotice("cannot send the snapshot at \(read.index): \(error)")
            inbox.post(.snapshotUnreadable(read))
        }
    }

    private func export(_ request: SnapshotPieceRequest, for token: RequestToken, newest: LogIndex) {
        do throws(SnapshotError) {
            var place = SnapshotPlace(index: LogIndex(request.index), term: Term(request.term))
            if request.index == 0 {
                guard newest > .zero else {
                    return inbox.post(.pieceNotExported(token, reason: "there is no snapshot yet"))
                }
                place = try self.place(of: newest)
            }
            let store = try states.full(place, isBeginning: request.offset == 0)
            if store.file(place) != self.store.file(place) { keepFullCopy(place.index) }
            let total = try store.size(place)
            let count = Int(min(UInt64(request.count), total - min(total, request.offset)))
            let bytes = try store.range(place, offset: request.offset, count: count)
            inbox.post(
                .pieceExported(
                    token,
                    SnapshotPiece(
                        index: place.index.rawValue, term: place.term.rawValue, total: total, offset: request.offset,
                        bytes: bytes)))
        } catch {
            inbox.post(
                .pieceNotExported(token, reason: "that snapshot cannot be read, or no longer exists: \(error)"))
        }
    }

    private func receive(_ chunk: SnapshotChunk, from sender: NodeID, into receiver: inout SnapshotReceiver<Files>?) {
        let place = SnapshotPlace(index: chunk.index, term: chunk.term)
        do throws(SnapshotError) {
            if receiver?.place != place {
                receiver?.discard()
                receiver = nil
                receiver = try store.receiver(place)
            }
            guard var current = receiver else { return }
            if chunk.offset == current.offset {
                _ = try current.receive(chunk.bytes, at: chunk.offset)
            } else if chunk.offset > current.offset {
                // Do not refuse an earlier offset. It is a repeated piece, or the question how much this server has.
                inbox.post(
                    .pieceRefused(
                        from: sender,
                        "a piece of the snapshot at log index \(chunk.index), offset \(chunk.offset), does not continue the "
                            + "\(current.offset) bytes that are here"))
            }
            receiver = current
            var complete: SnapshotMetadata?
            if current.offset == chunk.total {
                complete = try current.finish()
                receiver = nil
            }
            inbox.post(
                .snapshotChunkStored(
                    from: sender, index: chunk.index, nextOffset: current.offset, complete: complete, refusal: nil))
        } catch {
            onNotice("the snapshot from \(sender) could not be stored: \(error)")
            receiver?.discard()
            receiver = nil
            inbox.post(
                .snapshotChunkStored(
                    from: sender, index: chunk.index, nextOffset: 0, complete: nil, refusal: error.description))
        }
    }

    private func prune(_ needed: Set<LogIndex>, marked: LogIndex) {
        var needed = needed
        if let copy = lastFullCopy.withLock({ $0 }), MonotonicTime.current.since(copy.usedAt) < Self.backupNanoseconds {
            needed.insert(copy.index)
        }
        do throws(TupleFileError) {
            try states.prune(keeping: needed, marked: marked)
        } catch {
            onNotice("old snapshots could not be removed: \(error)")
        }
    }

    private func load(_ metadata: SnapshotMetadata) {
        var progress = LoadingProgress()
        do throws(TupleFileError) {
            let machine = try states.load(SnapshotPlace(index: metadata.index, term: metadata.term)) { bytes in
                if let sentence = progress.sentence(metadata.index, bytes: bytes) { onProgress(sentence) }
                return !queue.hasBeenClosed
            }
            inbox.post(.installed(machine, metadata))
        } catch {
            if case .stopped = error { return }
            inbox.post(.notLoaded(metadata, reason: "the snapshot at \(metadata.index) cannot be loaded: \(error)"))
        }
    }
}
