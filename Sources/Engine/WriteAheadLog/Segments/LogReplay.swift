import ByteCoding
import Raft

/// The state that results from the records so far. It applies the same rules as `StorageWrite`, in the same order.
struct LogReplay: Sendable {
    private(set) var hardState: HardState
    /// The index up to which the log was known to be committed when the last batch was written; nil if no batch has it.
    private(set) var committed: LogIndex?
    private(set) var snapshot: SnapshotMetadata
    /// Ascending without a gap. They may begin after the snapshot's index if earlier segments have been removed.
    private(set) var entries: [Entry] = []
    /// Whether no batch has been applied yet. The snapshot mark that the first segment repeats is then taken over unchanged.
    private var isFirst = true

    /// - Parameter base: the state before the first record, with index 0 and the first configuration.
    init(base: SnapshotMetadata) {
        hardState = HardState()
        snapshot = base
    }

    /// Applies a whole batch, or nothing of it if its contents make no sense.
    mutating func apply(
        _ records: [(header: RecordHeader, payload: Range<Int>)], in bytes: UnsafeRawBufferPointer
    ) throws(MalformedBytes) {
        try check(records, in: bytes)
        for (header, payload) in records {
            switch header.kind {
            case .hardState:
                hardState = HardState(
                    term: Term(header.term), vote: header.index == 0 ? nil : NodeID(header.index))
                guard payload.count == 8 else { continue }
                let index = bytes.loadUnaligned(fromByteOffset: payload.lowerBound, as: UInt64.self)
                committed = LogIndex(UInt64(littleEndian: index))
            case .entry:
                // The kind is valid, because `check` has tested it.
                guard let kind = Entry.Kind(rawValue: header.detail) else { continue }
                if let last = entries.last?.index, header.index != last.rawValue + 1 {
                    throw MalformedBytes("entry \(header.index) does not follow entry \(last)", at: payload.lowerBound)
                }
                entries.append(
                    Entry(
                        index: LogIndex(header.index), term: Term(header.term), kind: kind,
                        payload: Array(bytes[payload])))
            case .truncation:
                truncate(from: LogIndex(header.index))
            case .snapshot:
                let body = UnsafeRawBufferPointer(rebasing: bytes[payload])
                let metadata = try SnapshotMetadata(index: LogIndex(header.index), term: Term(header.term), body: body)
                if header.detail & SnapshotMark.restated != 0 {
                    if isFirst { snapshot = metadata }
                } else {
                    mark(metadata, keepsTail: header.detail & SnapshotMark.keepsTail != 0)
                }
            case .commit:
                continue
            }
        }
        isFirst = false
    }

    /// Makes the log begin after a snapshot.
    mutating func mark(_ metadata: SnapshotMetadata, keepsTail: Bool) {
        snapshot = metadata
        if !keepsTail || contradicts(metadata.index, metadata.term) { entries.removeAll() }
    }

    mutating func truncate(from index: LogIndex) {
        guard let first = entries.first?.index else { return }
        let kept = max(0, min(entries.count, index - first))
        entries.removeSubrange(kept...)
    }

    /// Drops the entries that the snapshot covers.
    mutating func dropCovered() { entries.removeAll { [snapshot] in $0.index <= snapshot.index } }

    /// Adopts a later term that is known to have been in force. This server's vote in it is unknown.
    mutating func raise(to term: Term) { hardState = HardState(term: term) }

    mutating func dropEverything(base: SnapshotMetadata) {
        snapshot = base
        entries.removeAll()
    }

    /// Whether the remaining entries fit a snapshot: they include its last entry, or begin right after it.
    func agrees(with place: SnapshotPlace) -> Bool {
        guard let first = entries.first?.index else { return true }
        return place.index >= first.previous && !contradicts(place.index, place.term)
    }

    /// Whether the entries end before a snapshot, or have a different entry at its index. Entries that begin after the snapshot do not contradict it:
    /// the ones in between were removed because of a later snapshot, whose mark follows.
    private func contradicts(_ index: LogIndex, _ term: Term) -> Bool {
        guard let first = entries.first?.index, index >= first else { return false }
        let position = index - first
        return position >= entries.count || entries[position].term != term
    }

    /// The first missing index between the snapshot and the entries; nil if none is missing.
    var gap: LogIndex? {
        guard let first = entries.first?.index, first > snapshot.index.next else { return nil }
        return snapshot.index.next
    }

    /// Checks a batch by its indices only, so that `apply` never has to be undone.
    private func check(
        _ records: [(header: RecordHeader, payload: Range<Int>)], in bytes: UnsafeRawBufferPointer
    ) throws(MalformedBytes) {
        // Nil if there are no entries. Then the next one may have any index above the snapshot's. A remaining gap is found at the end.
        var last = entries.last?.index
        var first = entries.first?.index
        for (header, payload) in records {
            // A vote may have any 64 bits. Indices and terms must stay far below 2^64, so that additions cannot overflow.
            let countable = header.kind == .hardState || header.index < LogLimits.counterBound
            guard countable, header.term < LogLimits.counterBound else {
                throw MalformedBytes(
                    "index \(header.index) of term \(header.term) is out of range", at: payload.lowerBound)
            }
            switch header.kind {
            case .hardState, .commit: continue
            case .entry:
                guard Entry.Kind(rawValue: header.detail) != nil else {
                    throw MalformedBytes("an entry of the unknown kind \(header.detail)", at: payload.lowerBound)
                }
                let index = LogIndex(header.index)
                guard index > .zero, last == nil || index == last?.next else {
                    throw MalformedBytes(
                        "entry \(index) does not follow entry \(last ?? .zero)", at: payload.lowerBound)
                }
                if last == nil { first = index }
                last = index
            case .truncation:
                guard let end = last, header.index <= end.rawValue else { continue }
                let index = LogIndex(header.index)
                last = first.map { index <= $0 } ?? true ? nil : index.previous
            case .snapshot:
                let body = UnsafeRawBufferPointer(rebasing: bytes[payload])
                let metadata = try SnapshotMetadata(index: LogIndex(header.index), term: Term(header.term), body: body)
                guard header.detail & SnapshotMark.restated == 0 else { continue }
                // This does not track whether entries of the same batch stay. So any index may follow.
                if header.detail & SnapshotMark.keepsTail == 0 || contradicts(metadata.index, metadata.term) {
                    last = nil
                }
            }
        }
    }
}
