import ByteCoding
import Raft

/// Replays a log of which records are lost, and keeps track of what is still certain.
///
/// A lost record may have been anything: a vote, an entry, a truncation or a snapshot mark. So a loss puts the vote and all entries in doubt. Later
/// records end the doubt: a hard state repeats the vote, and an entry or a truncation tells where the log ends.
struct PartialReplay {
    private var replay: LogReplay
    private var isVoteInDoubt = false
    /// Whether lost records may have replaced the entries in `replay`, or added more.
    private var areEntriesInDoubt = false
    /// Whether a later snapshot mark may be lost.
    private(set) var isMarkInDoubt = false
    /// The log has no entry after this index; nil if that is unknown.
    private var end: LogIndex? = .zero
    /// If only one record is lost since the last entry, the index that it had if it was an entry.
    private var onlyLostIndex: LogIndex?
    /// The runs of intact entries that a loss separates from the later ones, oldest first.
    private var earlierRuns: [[Entry]] = []

    init(base: SnapshotMetadata) { replay = LogReplay(base: base) }

    // MARK: - Reading

    /// Notes the loss of commit marks and hard states, and of nothing else.
    mutating func loseVote() { isVoteInDoubt = true }

    /// Notes the loss of any number of records.
    /// - Parameter isOne: whether it is certainly one record.
    mutating func loseRecords(isOne: Bool = false) {
        onlyLostIndex = isOne && !areEntriesInDoubt ? replay.entries.last?.index.next : nil
        (isVoteInDoubt, areEntriesInDoubt, isMarkInDoubt, end) = (true, true, true, nil)
    }

    mutating func apply(_ record: IntactRecords.Record, in bytes: UnsafeRawBufferPointer) {
        var header = record.header
        if header.kind == .commit { return }
        guard header.kind == .hardState || header.index < LogLimits.counterBound else { return loseRecords() }
        let index = LogIndex(header.index)
        // The mark that a segment repeats may be the only one that is left.
        if header.kind == .snapshot, header.detail & SnapshotMark.restated != 0 {
            header.detail = SnapshotMark.keepsTail
        }
        if header.kind == .entry, areEntriesInDoubt { resume(at: index, term: Term(header.term)) }
        let doubted = areEntriesInDoubt && header.kind == .snapshot ? replay.entries : []
        do throws(MalformedBytes) {
            try replay.apply([(header, record.payload)], in: bytes)
        } catch {
            return loseRecords()
        }
        if !doubted.isEmpty, replay.entries.isEmpty { earlierRuns.append(doubted) }
        switch header.kind {
        case .commit: break
        case .hardState: isVoteInDoubt = false
        case .entry: end = index
        case .truncation: limitEnd(to: index.previous)
        case .snapshot:
            isMarkInDoubt = false
            if header.detail & SnapshotMark.keepsTail == 0 {
                (areEntriesInDoubt, end, onlyLostIndex) = (false, index, nil)
            } else if let onlyLostIndex {
                // The lost record may also have been a mark, which moves the end further. But this mark is at least as late.
                limitEnd(to: onlyLostIndex)
            }
        }
    }

    private mutating func limitEnd(to index: LogIndex) { end = min(end ?? index, index) }

    /// Prepares for the first entry after a loss. The earlier entries lead up to it if the one before it has its term: one leader has then created
    /// both, and equal entries have equal predecessors (dissertation 3.5, log matching).
    private mutating func resume(at index: LogIndex, term: Term) {
        (areEntriesInDoubt, onlyLostIndex) = (false, nil)
        if replay.entries.term(at: index.previous) == term { return replay.truncate(from: index) }
        if !replay.entries.isEmpty { earlierRuns.append(replay.entries) }
        replay.truncate(from: .zero)
    }

    // MARK: - The result

    /// The snapshot that the last intact mark names.
    var marked: SnapshotMetadata { replay.snapshot }

    /// The entries with which the log certainly ends.
    var lastRun: [Entry] { areEntriesInDoubt ? [] : replay.entries }

    /// All runs of intact entries, oldest first. Lost records may have replaced entries of any but `lastRun`.
    var runs: [[Entry]] { earlierRuns + [replay.entries] }

    /// The index that a snapshot must reach, so that it and `lastRun` are the whole log; nil if the end of the log is unknown.
    var missingThrough: LogIndex? { lastRun.first?.index.previous ?? end }

    /// The state of the log if the marked snapshot has all that is lost; nil if a vote or a needed entry may be lost.
    var whole: LogReplay? { whole(after: marked) }

    /// The same with another snapshot, which must be the marked one, or satisfy `continues`.
    func whole(after snapshot: SnapshotMetadata) -> LogReplay? {
        guard !isVoteInDoubt, let missingThrough, missingThrough <= snapshot.index else { return nil }
        var whole = replay
        whole.mark(snapshot, keepsTail: !areEntriesInDoubt)
        return whole
    }

    /// Whether the log certainly continues a later snapshot than the marked one. The mark may be lost, or a crash may have prevented it.
    func continues(_ place: SnapshotPlace) -> Bool {
        guard place.index > marked.index, let missingThrough, missingThrough <= place.index else { return false }
        guard let first = lastRun.first else { return true }
        guard place.index < first.index else { return lastRun.term(at: place.index) == place.term }
        // A leader's snapshot may have been received to replace a conflicting entry, which the first one here would follow.
        return first.term == place.term || replay.committed ?? .zero >= place.index
    }
}

extension [Entry] {
    /// The term of the entry at a log index, among entries without a gap.
    func term(at index: LogIndex) -> Term? {
        guard let first = first?.index, indices.contains(index - first) else { return nil }
        return self[index - first].term
    }
}
