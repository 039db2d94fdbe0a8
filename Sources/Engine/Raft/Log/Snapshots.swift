/// Log compaction (dissertation 5). Raft decides who needs a snapshot, and where the log begins after it. The shell handles the files.
extension Node {
    /// Notes that a file of this server has the state up to `metadata.index`, durably.
    mutating func snapshotTaken(_ metadata: SnapshotMetadata, keepFrom: LogIndex, into effects: inout Effects) {
        guard metadata.index > snapshotIndex, metadata.index <= handedOut,
            log.term(at: metadata.index) == metadata.term
        else { return }
        snapshotIndex = metadata.index
        openWrite(into: &effects)
        effects.write?.entries.removeAll { $0.index <= metadata.index }
        effects.write?.snapshot = metadata
        effects.write?.keepsTail = true
        // Some entries before the snapshot may stay, so that a slow follower does not need a snapshot.
        let old = log.latestConfiguration
        log.compact(
            through: min(keepFrom.previous, metadata.index),
            losesConfiguration: isPlanted(.compactionLosesMembers))
        if log.latestConfiguration.index != old.index { configurationChanged(from: old, into: &effects) }
    }

    /// Takes over a snapshot that a leader has streamed to this server. It is durable in a file, but not yet part of the log.
    mutating func snapshotReceived(_ metadata: SnapshotMetadata, into effects: inout Effects) {
        guard role != .leader, isAheadOfCommit(metadata), metadata.index.rawValue < Message.limit,
            metadata.term.rawValue < Message.limit, metadata.configurationIndex <= metadata.index,
            metadata.configuration.isSound
        else { return }
        if metadata.term > term { becomeFollower(of: metadata.term, leader: nil, into: &effects) }
        let keepsTail = logAgrees(with: metadata)
        openWrite(into: &effects)
        if !keepsTail { noteLoss(from: metadata.index, into: &effects) }
        effects.write?.entries.removeAll { !keepsTail || $0.index <= metadata.index }
        effects.write?.snapshot = metadata
        effects.write?.keepsTail = keepsTail
        // An earlier step with the same effects value may have truncated the log. Conflicting entries after the snapshot must still be dropped.
        let cut = keepsTail ? effects.write?.truncateFrom : nil
        effects.write?.truncateFrom = cut.map { max($0, metadata.index.next) }
        // The committed part of the old log agrees with the snapshot. The rest may conflict with it.
        if !keepsTail { durability.truncate(from: commit.next) }
        install(metadata, keepsTail: keepsTail, into: &effects)
        durability.extend(through: log.last)
        effects.snapshotToInstall = metadata
        effects.committed.removeAll { $0.index <= metadata.index }
        considerRepaired()
        guard let leader else { return }
        // Every leader has all committed entries (dissertation 3.6.3), so this is true whoever sent the snapshot.
        let response = AppendResponse(result: .accepted(match: metadata.index), readRound: 0, sentAt: 0)
        send(.appendResponse(response), to: leader, after: durability.issued, into: &effects)
    }

    private mutating func install(_ metadata: SnapshotMetadata, keepsTail: Bool, into effects: inout Effects) {
        let old = log.latestConfiguration
        log.restart(at: metadata, keepsTail: keepsTail)
        if isPlanted(.staleConfigurationFromSnapshot) { log.preferBaseConfiguration() }
        snapshotIndex = metadata.index
        commit = metadata.index
        handedOut = metadata.index
        if log.latestConfiguration != old { configurationChanged(from: old, into: &effects) }
        configurationCommitted(into: &effects)
    }

    /// Handles the end of a stream to a peer.
    mutating func snapshotSent(to peer: NodeID, index: LogIndex?, into effects: inout Effects) {
        guard role == .leader, let i = progress.firstIndex(where: { $0.id == peer }), progress[i].state == .snapshot
        else { return }
        guard let index else { return progress[i].loseTrack() }
        // The peer's acknowledgement says when to continue. If it is lost, heartbeats detect this.
        progress[i].snapshotArrived(index, awaitUntil: now.advanced(byMilliseconds: longestElectionTimeout))
        lead(into: &effects)
    }

    // MARK: Safeguards

    /// A snapshot contains only committed state, whoever sent it and whenever. So it is useful unless this server has committed as much
    /// (dissertation 5.2). An older snapshot must not undo anything (scenario 30).
    private func isAheadOfCommit(_ snapshot: SnapshotMetadata) -> Bool {
        snapshot.index > commit || isPlanted(.oldSnapshotInstalled)
    }

    /// The entries after a snapshot may stay only if the log has its last entry. A conflicting tail would make the leader's requests fail for ever
    /// (dissertation 5.2, scenario 21).
    private func logAgrees(with snapshot: SnapshotMetadata) -> Bool {
        log.term(at: snapshot.index) == snapshot.term || isPlanted(.keepConflictingTailAfterSnapshot)
    }
}
