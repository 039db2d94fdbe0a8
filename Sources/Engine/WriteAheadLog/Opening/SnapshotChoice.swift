import Raft

/// Called for each snapshot that opening a log reads: first with nil, and then with the chunks of its payload. If a snapshot is chosen, it is the
/// last one that was begun.
public typealias SnapshotVisit = (SnapshotPlace, [UInt8]?) -> Void

/// Called for a snapshot whose file is intact, after its chunks were visited.
/// - Parameter isAlone: whether this server is the only voter by the latest configuration in its log. Then no peer can repair it.
/// - Returns: why it is useless all the same; nil if it can be used.
/// - Throws: to end the opening before any snapshot is given up.
public typealias SnapshotCheck = (SnapshotMetadata, _ isAlone: Bool) throws(LogError) -> String?

/// Chooses the snapshot with which the log is opened, by the first rule that applies:
///
/// 1. The snapshot that the log's last mark names, if its file is intact. The entries are those that the mark requires.
/// 2. Another intact snapshot that fits the log: the log includes its last entry with its term, or begins right after it. It replaces the marked one,
///    and the entries lead on from it.
/// 3. Another intact snapshot that is later than the mark. Its contents are committed, as if it came from a peer. The entries, which do not reach it
///    or contradict it, are dropped.
/// 4. No snapshot, if the log reaches back to the first entry. It is applied from there.
/// 5. Otherwise the log is set aside, and the server's peers repair it.
extension LogOpening {
    /// - Returns: whether the choice differs from the log's mark, and must be written to the log.
    mutating func chooseSnapshot(
        _ store: SnapshotStore<Files>, visit: SnapshotVisit, check: SnapshotCheck
    ) throws(LogError) -> Bool {
        let marked = replay.snapshot
        if let missing = replay.gap, let first = segments.first, !mutations.contains(.gapAccepted) {
            // Scenario 29: the entries between the snapshot and the log are missing.
            let reason = "the entries from \(missing) to the first one in it are missing"
            try noteDamage(FileNames.segment(first.id), SegmentHeader.recordsBegin, reason)
        }
        // A log that names no snapshot needs none, unless it is empty only because it was set aside.
        let isBeginning = marked.index == .zero && (directory.pendingRepair == nil || !replay.entries.isEmpty)
        if !isDamaged, isBeginning { return false }
        let markedPlace = SnapshotPlace(index: marked.index, term: marked.term)
        if !isDamaged, marked.index > .zero, try verified(store, markedPlace, visit, check) == marked { return false }

        for place in try listed(store) {
            guard let metadata = try verified(store, place, visit, check) else { continue }
            let agrees = replay.agrees(with: metadata) || mutations.contains(.gapAccepted)
            if agrees, !replay.entries.isEmpty || metadata.index >= marked.index {
                replace(marked, by: metadata, keepsTail: true)
                return metadata != marked
            }
            if metadata.index > marked.index {
                replace(marked, by: metadata, keepsTail: false)
                return true
            }
        }
        // After damage, the beginning of the log may still be good, and the first configuration always exists.
        if marked.index == .zero, replay.gap == nil { return false }
        if replay.entries.first?.index.rawValue == 1, let genesis {
            replace(marked, by: genesis, keepsTail: true)
            return true
        }
        report.findings.append(.snapshotMissing(wanted: marked.index))
        try demandRepair("no snapshot file fits the log, which wants the one at index \(marked.index)")
        try startFromNothing()
        return true
    }

    private mutating func replace(_ marked: SnapshotMetadata, by metadata: SnapshotMetadata, keepsTail: Bool) {
        if metadata != marked {
            report.findings.append(.snapshotReplaced(wanted: marked.index, used: metadata.index))
        }
        replay.mark(metadata, keepsTail: keepsTail)
    }

    private func listed(_ store: SnapshotStore<Files>) throws(LogError) -> [SnapshotPlace] {
        try step { () throws(FileSystemError) in try store.places() }
    }

    private mutating func verified(
        _ store: SnapshotStore<Files>, _ place: SnapshotPlace, _ visit: SnapshotVisit, _ check: SnapshotCheck
    ) throws(LogError) -> SnapshotMetadata? {
        visit(place, nil)
        let metadata: SnapshotMetadata
        do throws(SnapshotError) {
            metadata = try store.verify(place) { visit(place, $0) }
        } catch {
            note(.snapshotDamaged(file: store.file(place), reason: error.description))
            return nil
        }
        guard let problem = try check(metadata, isAlone(orBy: metadata)) else { return metadata }
        note(.snapshotDamaged(file: store.file(place), reason: problem))
        return nil
    }

    /// - Parameter snapshot: counts only if it is later than everything in the log.
    private func isAlone(orBy snapshot: SnapshotMetadata) -> Bool {
        let newest = snapshot.index > replay.snapshot.index ? snapshot : replay.snapshot
        let change = replay.entries.last { $0.kind == .configuration && $0.index > newest.index }
        let latest = change.flatMap { Configuration(payload: $0.payload) } ?? newest.configuration
        return latest.voters == [identity.node] && !latest.isJoint
    }

    private mutating func note(_ finding: OpenReport.Finding) {
        if !report.findings.contains(finding) { report.findings.append(finding) }
    }
}
