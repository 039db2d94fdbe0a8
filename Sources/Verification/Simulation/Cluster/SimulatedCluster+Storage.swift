import Raft
import Replica
import TupleFiles
import TupleSpace
import WriteAheadLog

/// The storage thread of each server. It does one write and one sync for everything that has gathered during the last ones.
extension SimulatedCluster {
    func diskDelay(_ server: SimulatedServer) -> UInt64 {
        let delay = server.random.skewed(server.writeDelay)
        return server.stalledUntil > now ? server.stalledUntil - now + delay : delay
    }

    func store(_ writes: [StorageWrite], _ server: SimulatedServer, _ process: ServerProcess) {
        for write in writes {
            process.queue.append(.init(write: write, stamps: write.entries.map(StampedEntry.init)))
        }
        beginWriting(server, process)
    }

    private func beginWriting(_ server: SimulatedServer, _ process: ServerProcess) {
        guard !process.isWriting, !process.queue.isEmpty else { return }
        process.isWriting = true
        swap(&process.writing, &process.queue)
        if server.diskBytesPerSecond != nil {
            process.unwrittenBytes = UInt64(
                process.writing.flatMap(\.write.entries).reduce(0) { $0 + $1.payload.count })
        }
        plan(.writeDone(server: server.number, life: server.life), after: diskDelay(server))
    }

    func finishWriting(_ server: SimulatedServer) {
        guard let process = server.process, let last = process.writing.last else { return }
        if process.unwrittenBytes > 0, let speed = server.diskBytesPerSecond {
            // Write in slices of a twentieth of a second, so that a change of the speed also affects a write that has begun.
            let slice = min(process.unwrittenBytes, speed / 20)
            process.unwrittenBytes -= slice
            return plan(.writeDone(server: server.number, life: server.life), after: slice * 1_000_000_000 / speed)
        }
        do throws(LogError) {
            try process.log.append(process.writing.map(\.write))
        } catch {
            return writingFailed(error, server, process)
        }
        for item in process.writing { server.durable.apply(item.write, item.stamps) }
        let marks = process.writing.contains { $0.write.snapshot != nil }
        process.writing.removeAll(keepingCapacity: true)
        process.isWriting = false
        trace.mix(5, now, last.write.sequence.rawValue)
        if trace.isReadable { trace.note(now, "\(name(server)) has stored write \(last.write.sequence.rawValue)") }
        receive(server, .stored(last.write.sequence))
        tidy(server, process, marks: marks)
        beginWriting(server, process)
    }

    private func writingFailed(_ error: LogError, _ server: SimulatedServer, _ process: ServerProcess) {
        switch error {
        case .diskFull:
            // Nothing was written. The storage waits for room, and consensus treats this as a slow disk.
            trace.note(now, "\(name(server)): \(error)")
            guard makeRoom(server, process) else { return }
            _ = try? process.log.checkRoom()
            plan(.writeDone(server: server.number, life: server.life), after: 20_000_000)
        case .failed, .poisoned:
            var image = server.durable
            for item in process.writing { image.apply(item.write, item.stamps) }
            stop(server, process, after: error, perhapsDurable: image)
        case .invalidWrite, .directory, .notLoaded, .noState, .unreadable:
            checker.report("the log takes every write", "\(name(server)): \(error)")
            halt(server, because: "a write does not fit the log on its disk")
        }
    }

    /// The log's first failure is final: the process ends.
    private func stop(
        _ server: SimulatedServer, _ process: ServerProcess, after error: LogError, perhapsDurable: LogImage
    ) {
        trace.fault(now, "\(name(server)) stops: \(error)")
        server.perhapsDurable = perhapsDurable
        process.writing.removeAll()
        crash(server, server.random.chance(percent: 50) ? .nothing : .some)
        planRestart(server)
    }

    /// Frees disk space as the storage thread does: writes waiting snapshot marks before the entries ahead of
    /// them, and removes what they make superfluous.
    /// - Returns: whether the process still runs.
    private func makeRoom(_ server: SimulatedServer, _ process: ServerProcess) -> Bool {
        var writes = (process.writing + process.queue).map(\.write)
        let marks = writes.compactMap(\.snapshot)
        guard !marks.isEmpty else { return true }
        let outcome = Result { () throws(LogError) in try process.log.markAhead(&writes) }
        // Some marks may be durable although others are not.
        for mark in marks where mark.index > server.durable.snapshot.index && mark.index <= process.log.markedIndex {
            server.durable.apply(StorageWrite(sequence: .zero, snapshot: mark, keepsTail: true), [])
        }
        if case .failure(let error) = outcome, case .failed = error {
            var image = server.durable
            if let mark = marks.first(where: { $0.index > image.snapshot.index }) {
                image.apply(StorageWrite(sequence: .zero, snapshot: mark, keepsTail: true), [])
            }
            stop(server, process, after: error, perhapsDurable: image)
            return false
        }
        guard case .success(true) = outcome else { return true }
        for i in writes.indices {
            if i < process.writing.count {
                process.writing[i].write = writes[i]
            } else {
                process.queue[i - process.writing.count].write = writes[i]
            }
        }
        trace.note(now, "\(name(server)) marks the snapshot at \(server.durable.snapshot.index) while its disk is full")
        tidy(server, process, marks: true)
        return true
    }

    private func tidy(_ server: SimulatedServer, _ process: ServerProcess, marks: Bool) {
        if marks {
            _ = try? process.log.compact(before: process.keepFrom)
            // A log that reaches back to its first entry would repair every tuple file without a peer.
            if faults.contains([.tupleFiles, .rot]) { try? process.log.endSegment() }
            try? process.states.prune(
                keeping: process.replica.snapshotsBeingSent, marked: server.durable.snapshot.index)
        }
        if let preparation = process.log.preparation() { try? process.log.finish(preparation.run()) }
    }

    // MARK: - Snapshots

    func write(_ snapshot: ReplicaEffects.SnapshotToTake, in process: ServerProcess) throws(TupleFileError) {
        _ = try process.states.write(snapshot.image, as: snapshot.metadata, needsFull: snapshot.needsFull)
    }

    func writeSnapshot(_ server: SimulatedServer) {
        guard let process = server.process, let snapshot = process.snapshotInFlight else { return }
        process.snapshotInFlight = nil
        do throws(TupleFileError) {
            try write(snapshot, in: process)
            statistics.snapshotsTaken += 1
            process.keepFrom = snapshot.keepFrom
            trace.note(now, "\(name(server)) took a snapshot at \(snapshot.metadata.index)")
            receive(server, .snapshotTaken(snapshot.metadata, keepFrom: snapshot.keepFrom))
        } catch {
            trace.note(now, "\(name(server)) discards a snapshot: \(error)")
            receive(server, .snapshotTaken(nil, keepFrom: snapshot.keepFrom))
        }
    }

    func readSnapshot(_ server: SimulatedServer, _ read: ReplicaEffects.SnapshotRead) {
        guard let process = server.process else { return }
        var piece: [UInt8]?
        var total: UInt64 = 0
        if let place = (try? process.store.places())?.first(where: { $0.index == read.index }),
            let store = try? process.states.full(place, isBeginning: read.offset == 0),
            !read.verifiesWhole || (try? store.verify(place)) != nil, let size = try? store.size(place)
        {
            piece = try? store.range(place, offset: read.offset, count: read.maximumBytes)
            total = size
        }
        receive(server, .snapshotRead(read, piece, total: total))
    }

    func storeChunk(_ server: SimulatedServer, _ sender: NodeID, _ chunk: SnapshotChunk) {
        guard let process = server.process else { return }
        let place = SnapshotPlace(index: chunk.index, term: chunk.term)
        do throws(SnapshotError) {
            if process.receiver?.place != place {
                process.receiver?.discard()
                process.receiver = try process.store.receiver(place)
            }
            guard var receiver = process.receiver else { return }
            process.receiver = nil
            let next = try receiver.receive(chunk.bytes, at: chunk.offset)
            if next >= chunk.total {
                let metadata = try receiver.finish()
                trace.note(now, "\(name(server)) has received the snapshot at \(metadata.index)")
                receive(server, .chunkStored(from: sender, index: chunk.index, next: next, metadata))
            } else {
                process.receiver = receiver
                receive(server, .chunkStored(from: sender, index: chunk.index, next: next, nil))
            }
        } catch {
            process.receiver = nil
            trace.note(now, "\(name(server)) discards what it received of a snapshot: \(error)")
            receive(server, .chunkStored(from: sender, index: chunk.index, next: 0, nil))
        }
    }

    func loadSnapshot(_ server: SimulatedServer, _ metadata: SnapshotMetadata) {
        guard let process = server.process else { return }
        do {
            let machine = try process.states.load(SnapshotPlace(index: metadata.index, term: metadata.term))
            process.keepFrom = metadata.index.next
            receive(server, .installed(machine, metadata))
        } catch  where !process.replica.isInstalling(metadata) {
            // A newer snapshot has arrived meanwhile, and this one was removed.
            trace.note(now, "\(name(server)) does not load the snapshot at \(metadata.index): \(error)")
        } catch  where server.isRotten || mayFailToWrite(error) {
            // The snapshot has rotted since it was received, or its tuples cannot be written. The process ends, and its next start uses the data that is intact.
            trace.fault(now, "\(name(server)) stops: \(error)")
            crash(server, .nothing)
            planRestart(server)
        } catch {
            checker.report("a received snapshot can be loaded", "\(name(server)): \(error)")
        }
    }
}
