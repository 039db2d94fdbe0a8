import Raft

/// Called for each snapshot that opening a log reads: first with nil, and then with the chunks of its payload. If a snapshot is chosen, it is the
/// last one that was begun.
public typealias SnapshotVisit = (SnapshotPlace, [UInt8]?) -> Void

/// Called for a snapshot whose file is intact and fits the log, after its chunks were visited.
/// - Returns: why it cannot be used all the same; nil if it can.
/// - Throws: to end the opening before anything is given up.
public typealias SnapshotCheck = (SnapshotMetadata) throws(LogError) -> SnapshotProblem?

/// Why the state of a snapshot cannot be built.
public enum SnapshotProblem: Sendable, Equatable {
    /// A file is damaged or missing, so another snapshot may take its place.
    case useless(String)
    /// The disk reports an error. The files may be intact, so only a peer's state may take their place.
    case unreadable(String)
}

/// Chooses the snapshot with which the log is opened, by the first rule that applies:
///
/// 1. The snapshot that the log's last mark names, if its file is intact. The entries are those that the mark requires.
/// 2. Another intact snapshot that fits the log: the log includes its last entry with its term, or begins right after it. It replaces the marked one,
///    and the entries lead on from it.
/// 3. Another intact snapshot that is later than the mark. Its contents are committed, as if it came from a peer. The entries, which do not reach it
///    or contradict it, are dropped.
/// 4. No snapshot, if the log reaches back to the first entry. It is applied from there.
/// 5. Otherwise the server has no state: see `openWithoutState`.
///
/// A server without peers tries a snapshot beyond the end of its log first. Its log once had these entries, so damage has erased the last batches,
/// which looks like an unfinished write.
extension LogOpening {
    /// - Returns: whether the choice differs from the log's mark, and must be written to the log.
    mutating func chooseSnapshot(
        _ store: SnapshotStore<Files>, visit: SnapshotVisit, check: SnapshotCheck
    ) throws(LogError) -> Bool {
        let marked = replay.snapshot
        if let missing = replay.gap, let first = segments.first, !mutations.contains(.gapAccepted) {
            // Scenario 29: the entries between the snapshot and the log are missing.
            let reason = "the entries from \(missing) to the first one in it are missing"
            noteDamage(FileNames.segment(first.id), SegmentHeader.recordsBegin, reason)
        }
        // A log that names no snapshot needs none, unless it is empty only because it was set aside.
        let isBeginning = marked.index == .zero && (directory.pendingRepair == nil || !replay.entries.isEmpty)
        var places = try listed(store)
        let last = max(replay.entries.last?.index ?? .zero, marked.index)
        let beyond = hasPeers ? [] : places.filter { $0.index > last }
        if !isDamaged, isBeginning, beyond.isEmpty { return false }
        if !isDamaged, marked.index > .zero {
            let place = SnapshotPlace(index: marked.index, term: marked.term)
            places = beyond + [place] + places.dropFirst(beyond.count).filter { $0 != place }
        }
        for place in places {
            let agrees = replay.agrees(with: place) || mutations.contains(.gapAccepted)
            let fits = agrees && (!replay.entries.isEmpty || place.index >= marked.index)
            // Building a state can replace a tuple file, so a snapshot that could not be chosen is not even read.
            guard fits || place.index > marked.index else { continue }
            if let metadata = try verified(store, place, visit, check) {
                replace(marked, by: metadata, keepsTail: fits)
                return metadata != marked
            }
            if hasUnreadableSnapshot { return try openWithoutState() }
        }
        // After damage, the beginning of the log may still be good, and the first configuration always exists.
        if marked.index == .zero, replay.gap == nil { return false }
        if replay.entries.first?.index.rawValue == 1, let genesis {
            replace(marked, by: genesis, keepsTail: true)
            return true
        }
        return try openWithoutState()
    }

    /// A vote depends only on the log. So a server with a sound log keeps both, and fetches the state from a peer (Alagappan and others,
    /// "Protocol-Aware Recovery for Consensus-Based Storage", FAST 2018).
    /// - Returns: whether the log was given up, because it needs repair, too.
    /// - Throws: if there is no peer. The files stay as they are, so that the operator can put a copy back, or salvage them.
    private mutating func openWithoutState() throws(LogError) -> Bool {
        let wanted = replay.snapshot.index
        let missing = "no snapshot file fits the log, which wants the one at index \(wanted)"
        guard hasPeers else { throw .noState(report.snapshotProblem ?? missing) }
        guard isDamaged || directory.pendingRepair != nil || mutations.contains(.lostStateCostsLog) else {
            report.findings.append(.stateMissing(wanted: wanted))
            return false
        }
        report.findings.append(.snapshotMissing(wanted: wanted))
        startFromNothing(because: missing)
        return true
    }

    private mutating func replace(_ marked: SnapshotMetadata, by metadata: SnapshotMetadata, keepsTail: Bool) {
        if metadata != marked {
            report.findings.append(.snapshotReplaced(wanted: marked.index, used: metadata.index))
        }
        replay.mark(metadata, keepsTail: keepsTail)
    }

    func listed(_ store: SnapshotStore<Files>) throws(LogError) -> [SnapshotPlace] {
        try step { () throws(FileSystemError) in try store.places() }
    }

    private mutating func verified(
        _ store: SnapshotStore<Files>, _ place: SnapshotPlace, _ visit: SnapshotVisit, _ check: SnapshotCheck
    ) throws(LogError) -> SnapshotMetadata? {
        visit(place, nil)
        let problem: SnapshotProblem
        switch Result(catching: { () throws(SnapshotError) in try store.verify(place) { visit(place, $0) } }) {
        case .success(let metadata):
            guard let found = try check(metadata) else { return metadata }
            problem = found
        case .failure(.file(let error)) where error.code != .notFound:
            guard error.code == .inputOutput else { throw .unreadable(error) }
            problem = .unreadable(error.description)
        case .failure(let error):
            problem = .useless(error.description)
        }
        if case .unreadable = problem { hasUnreadableSnapshot = true }
        switch problem {
        case .useless(let reason), .unreadable(let reason):
            report.findings.append(.snapshotDamaged(file: store.file(place), reason: reason))
        }
        return nil
    }

    /// Whether the latest configuration in the log leaves any server that could have the state. A server that joins knows no members yet.
    private var hasPeers: Bool {
        let change = replay.entries.last { $0.kind == .configuration && $0.index > replay.snapshot.index }
        let latest = change.flatMap { Configuration(payload: $0.payload) } ?? replay.snapshot.configuration
        return latest.members.map(\.id) != [identity.node]
    }
}
