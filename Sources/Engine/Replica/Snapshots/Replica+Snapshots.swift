import ByteCoding
import Raft
import StarlingCollections
import TupleSpace

extension Replica {
    // MARK: - Taking a snapshot

    /// After each failure in a row, a full snapshot pauses longer: at most so many times as long as a thin one.
    private static let pausesOfFullSnapshot: UInt64 = 6

    mutating func considerSnapshot() {
        guard mayTakeSnapshot, effects.snapshotToTake == nil, now >= snapshots.notBefore else { return }
        let rank = raft.configuration.members.firstIndex { $0.id == id } ?? 0
        if snapshots.isNewestDamaged || mustNoteMembership || owesPurge || isFullSnapshotDue || needsMove
            || snapshots.isDue(at: appliedIndex, rank: rank, settings)
        {
            takeSnapshot()
        }
    }

    /// Whether the newest snapshot is older than the last purge. After the next one, the shell must begin a new segment of the log, so that a later
    /// purge can delete the present one.
    public var owesPurge: Bool { machine.purges.last > snapshots.newest.index.rawValue }

    /// Whether this server needs a snapshot with a configuration that includes it. After a crash, a server does not know which entries are committed.
    /// Without such a snapshot, a server that joined could not know later that it was a member and has been removed.
    private var mustNoteMembership: Bool {
        !snapshots.newest.configuration.members.contains { $0.id == id }
            && raft.snapshotMetadata(at: appliedIndex).configuration[id] != nil
    }

    private var isFullSnapshotDue: Bool { snapshots.isFullWanted && now >= snapshots.fullNotBefore }

    /// Whether a full snapshot is being written, or only waits for other work. On a large site, either can take many minutes.
    package var isFullSnapshotComing: Bool {
        snapshots.taking?.isFull == true || isFullSnapshotDue && !mayTakeSnapshot && !lacksState
    }

    private var mayTakeSnapshot: Bool {
        snapshots.taking == nil && snapshots.installing == nil && applying.apart == nil && snapshots.move.isIdle
            && !lacksState
    }

    /// Whether the newest snapshot must be written again, although nothing was applied since.
    private func mustReplaceNewest(needsFull: Bool) -> Bool {
        // A stream cannot continue in a file with other contents.
        let isUnused = snapshots.sender.outgoing.isEmpty && snapshots.catchUps.isEmpty
        return snapshots.isNewestDamaged || needsFull && !snapshots.isNewestFull || needsMove && isUnused
    }

    /// Begins a snapshot now. Does nothing if one is in progress, or if the newest one would be the same.
    /// - Parameter full: whether a backup waits for it: see `newestFullSnapshotIndex`. If it cannot begin now, the next snapshot is full.
    public mutating func takeSnapshot(full: Bool = false) {
        if full, snapshots.taking?.isFull != true { snapshots.isFullWanted = true }
        let (needsFull, replacesNewest) = (isFullSnapshotDue, appliedIndex == snapshots.newest.index)
        guard mayTakeSnapshot, needsFull || !full,
            replacesNewest ? mustReplaceNewest(needsFull: needsFull) : appliedIndex > snapshots.newest.index
        else { return }
        let metadata = raft.snapshotMetadata(at: appliedIndex)
        // A server that joins does not know the members until it has the first configuration in the log. A snapshot without members is useless, and
        // would be sent to others again and again.
        guard !metadata.configuration.members.isEmpty else { return }
        snapshots.taking = (isFull: needsFull || machine.tupleFile == nil, replacesNewest: replacesNewest)
        snapshots.isFullWanted = false
        snapshots.beginCounting()
        beginMove()
        effects.snapshotToTake = .init(
            metadata: metadata, image: machine.capture(), keepFrom: keepFrom, needsFull: needsFull)
    }

    private var keepFrom: LogIndex {
        let trailing = raft.firstIndex(
            endingWith: appliedIndex, entries: settings.trailingEntries, bytes: settings.trailingBytes)
        return keepingWhatFollowersNeed(max(trailing, LogIndex(machine.purges.previous)))
    }

    /// Notes that the shell has made a snapshot durable, or has discarded it (nil). Then the next attempt comes later.
    public mutating func snapshotTaken(_ metadata: SnapshotMetadata?, keepFrom: LogIndex) {
        let taken = snapshots.taking.take()
        guard let metadata else {
            continueMove(isSnapshotDurable: false)
            snapshots.owesMove = machine.tupleFile != nil
            snapshots.appliedBytes = max(settings.snapshotBytes, snapshots.newestBytes) * 2
            snapshots.notBefore = now.advanced(byMilliseconds: settings.snapshotRetryMilliseconds)
            if taken?.isFull == true, machine.tupleFile != nil {
                snapshots.fullFailures += 1
                let pause =
                    min(2 * snapshots.fullFailures, Self.pausesOfFullSnapshot) * settings.snapshotRetryMilliseconds
                snapshots.fullNotBefore = now.advanced(byMilliseconds: pause)
            }
            return
        }
        let isNews =
            metadata.index > snapshots.newest.index
            || metadata.index == snapshots.newest.index && taken?.replacesNewest == true
        defer { continueMove(isSnapshotDurable: isNews) }
        guard isNews else { return }
        // Sending of the previous snapshot may have begun while this one was written.
        let keepFrom = keepingWhatFollowersNeed(keepFrom)
        snapshots.setNewest(metadata, isFull: taken?.isFull ?? true)
        effects.notices.append(.snapshotTaken(metadata.index))
        step(.snapshotTaken(metadata, keepFrom: keepFrom))
    }

    // MARK: - Sending a snapshot

    mutating func beginSending(to peer: NodeID, atLeast index: LogIndex = .zero) {
        stateRepair?.hasStrandedFollower = true
        // If the newest snapshot is damaged, the next one is being written. Consensus asks again until it is ready.
        guard snapshots.newest.index > .zero, !snapshots.isNewestDamaged else {
            followUps.append(.snapshotSent(to: peer, index: nil))
            return
        }
        let position = snapshotToSend(to: peer, atLeast: index)
        if position.index == snapshots.newest.index, !snapshots.isNewestFull {
            snapshots.isFullWanted = snapshots.taking?.isFull != true
            return followUps.append(.snapshotSent(to: peer, index: nil))
        }
        guard snapshots.sender.begin(to: peer, position, now: now) else { return }
        beginCatchUp(of: peer, with: position)
        effects.notices.append(.sendingSnapshot(position.index, to: peer))
    }

    /// The newest snapshot. But an interrupted stream continues if its snapshot still exists, and the log begins right after it or earlier.
    private func snapshotToSend(to peer: NodeID, atLeast index: LogIndex) -> SnapshotPosition {
        let newest = SnapshotPosition(snapshots.newest)
        guard let begun = snapshots.sender.unfinished[peer], begun.index >= index,
            begun == snapshots.previous || begun == snapshots.catchUps[peer]?.snapshot
        else { return newest }
        return raft.status.first <= begun.index.next ? begun : newest
    }

    /// The term of the snapshot that is being sent to a peer.
    public func termOfSnapshotBeingSent(to peer: NodeID) -> Term? { snapshots.sender.outgoing[peer]?.term }

    /// The snapshots that are being sent, or whose interrupted streams may continue. Keep their files.
    public var snapshotsBeingSent: Set<LogIndex> {
        let interrupted = snapshots.catchUps.filter { snapshots.sender.unfinished[$0.key] == $0.value.snapshot }
        return Set(snapshots.sender.outgoing.values.map(\.index) + interrupted.values.map(\.snapshot.index))
    }

    /// Handles a piece of a snapshot file that the shell has read and checked; nil if the file is missing, unreadable or damaged.
    public mutating func snapshotRead(_ read: ReplicaEffects.SnapshotRead, _ piece: (bytes: [UInt8], total: UInt64)?) {
        guard let stream = snapshots.sender.outgoing[read.peer], stream.index == read.index else { return }
        guard let piece else { return snapshotUnreadable(read.index) }
        snapshots.sender.pieceRead(
            read.peer, askedBytes: read.maximumBytes, bytes: piece.bytes.count, total: piece.total)
        counters.snapshotBytesSent += UInt64(piece.bytes.count)
        let chunk = SnapshotChunk(
            index: stream.index, term: stream.term, offset: read.offset, total: piece.total, bytes: piece.bytes)
        effects.send(.snapshotPiece(chunk), to: read.peer, haste: .patient)
    }

    /// Notes that a snapshot's file is unusable, and ends its streams. If it was the newest one, a new snapshot will replace it.
    private mutating func snapshotUnreadable(_ index: LogIndex) {
        if index == snapshots.previous?.index { snapshots.previous = nil }
        snapshots.catchUps = snapshots.catchUps.filter { $0.value.snapshot.index != index }
        if index == snapshots.newest.index, !snapshots.isNewestDamaged {
            snapshots.isNewestDamaged = true
            effects.notices.append(.snapshotDamaged(index))
        }
        for peer in snapshots.sender.endAll(of: index) { step(.snapshotSent(to: peer, index: nil)) }
    }

    /// Handles that the receiver of a snapshot has discarded it, perhaps because this server's file is damaged.
    mutating func receiveSnapshotRefused(_ index: LogIndex, _ reason: String, from peer: NodeID) {
        guard snapshots.sender.doubt(peer, index) else { return }
        effects.notices.append(.snapshotRefused(index, by: peer, reason))
    }

    mutating func receiveSnapshotProgress(
        _ index: LogIndex, nextOffset: UInt64, complete: Bool, from peer: NodeID
    ) {
        let sent = snapshots.sender.progressed(
            peer, index: index, nextOffset: nextOffset, complete: complete, window: settings.snapshotWindow, now: now)
        if let sent { step(.snapshotSent(to: peer, index: sent)) }
    }

    /// Reads as many pieces as the budget allows. Call this once in each pass.
    mutating func pumpSnapshots() {
        let (reads, givenUp) = snapshots.sender.pump(
            now,
            SnapshotSender.Pace(
                pieceBytes: settings.snapshotChunkBytes, bytesPerSecond: settings.snapshotBytesPerSecond,
                window: settings.snapshotWindow, answerTimeoutMilliseconds: settings.snapshotTimeoutMilliseconds))
        effects.snapshotReads += reads
        for peer in givenUp { step(.snapshotSent(to: peer, index: nil)) }
    }

    // MARK: - Receiving a snapshot

    mutating func receive(_ chunk: SnapshotChunk, from sender: NodeID) {
        if lacksState, snapshots.installing == nil {
            if acceptsForRepair(chunk, from: sender) { effects.snapshotChunks.append((sender, chunk)) }
            return
        }
        guard chunk.index > raft.commit else {
            // This server already has everything in the snapshot.
            return effects.send(
                .snapshotProgress(index: chunk.index, nextOffset: chunk.total, complete: true), to: sender)
        }
        // Accept only the leader's stream. With a second one, from a former leader, each would discard what the other has brought.
        if let leader = raft.leader, leader != sender {
            return noteRefused(
                sender,
                "a piece of the snapshot at log index \(chunk.index), offset \(chunk.offset): \(names(sender)) does not lead"
            )
        }
        effects.snapshotChunks.append((sender, chunk))
    }

    /// Notes that the shell has written a piece, or refused one that does not fit, and has the file up to `nextOffset`. `complete` is not nil once
    /// the file is whole, verified and durable.
    /// - Parameter refusal: why everything that was received was discarded. The sender is told.
    public mutating func snapshotChunkStored(
        from sender: NodeID, index: LogIndex, nextOffset: UInt64, complete: SnapshotMetadata?, refusal: String? = nil
    ) {
        if let refusal {
            effects.send(.snapshotRefused(index: index, reason: String(refusal.prefix(500))), to: sender)
        }
        effects.send(
            .snapshotProgress(index: index, nextOffset: nextOffset, complete: complete != nil), to: sender)
        if let complete {
            snapshots.installingFrom = sender
            if lacksState, complete.index <= raft.commit { return installForRepair(complete) }
            step(.snapshotReceived(complete, from: sender))
        }
    }

    /// Whether `installed` is still expected. It is not if a newer snapshot has arrived meanwhile. Then the file may be gone.
    public func isInstalling(_ metadata: SnapshotMetadata) -> Bool { snapshots.installing?.index == metadata.index }

    mutating func beginInstalling(_ metadata: SnapshotMetadata) {
        snapshots.installing = metadata
        // The snapshot contains everything that consensus has delivered before.
        applying.entries.removeAll()
        applying.apart = nil
        abandonMove()
        effects.snapshotToLoad = metadata
    }

    /// Takes over the state that the shell has restored from the snapshot in `snapshotToLoad`.
    public mutating func installed(_ machine: StateMachine, _ metadata: SnapshotMetadata) {
        guard snapshots.installing?.index == metadata.index else { return }
        self.machine = machine
        self.machine.begin(after: metadata.index.rawValue)
        snapshots.setNewest(metadata, isFull: true)
        snapshots.beginCounting()
        digests.restart()
        snapshots.installing = nil
        stateRepair = nil
        if isLeader {
            // This server was elected while it was loading the snapshot, and began with the older sessions and lease time.
            leaseClock.raise(to: self.machine.leaseTime, at: now)
            sessions.begin(self.machine.sessions, at: now)
            confirmProposed(through: metadata.index)
        }
        effects.notices.append(.snapshotInstalled(metadata.index, from: snapshots.installingFrom))
        answerFromSnapshot()
        restartListeners()
        applyBacklog()
        serveReads()
    }

    /// Answers the commands that the snapshot includes, with the replies from their sessions. The others are sent again later.
    private mutating func answerFromSnapshot() {
        for key in commands.pending.allKeys {
            let start = effects.replyBytes.count
            guard machine.cachedReply(key.session, key.sequence, into: &effects.replyBytes) else { continue }
            let range = start..<effects.replyBytes.count
            commands.refusals[key] = nil
            for token in commands.pending.remove(key)?.tokens ?? [] {
                effects.replies.append(.init(token: token, range: range))
            }
        }
    }
}
