import ByteCoding
import Raft

/// An entry with a fingerprint of its contents.
struct StampedEntry: Equatable {
    var entry: Entry
    var hash: UInt64

    init(_ entry: Entry) {
        self.entry = entry
        var hash = StableHash()
        hash.mix(entry.term.rawValue)
        hash.mix(UInt64(entry.kind.rawValue))
        entry.payload.withUnsafeBytes { hash.mix($0) }
        self.hash = hash.value
    }

    static func == (a: Self, b: Self) -> Bool { a.entry.index == b.entry.index && a.hash == b.hash }
}

/// The log that results from a sequence of storage writes. The checkers keep this second log beside the one under test.
struct LogImage {
    private(set) var hardState = HardState()
    private(set) var snapshot: (index: LogIndex, term: Term) = (.zero, .zero)
    /// Entries up to this index exist only in the snapshot.
    private(set) var base: LogIndex = .zero
    private var entries: [StampedEntry] = []
    /// The configuration in the snapshot or at the beginning, followed by those in the entries, in ascending order.
    private(set) var configurations: [PlacedConfiguration] = []

    /// The latest configuration, which is in force (dissertation 4.1). Nil before the server's first start.
    var configuration: PlacedConfiguration? { configurations.last }

    var last: LogIndex { max(base + entries.count, snapshot.index) }

    var lastTerm: Term { term(at: last) ?? .zero }

    func stamped(_ index: LogIndex) -> StampedEntry? {
        guard index > base, index - base <= entries.count else { return nil }
        return entries[index - base - 1]
    }

    func term(at index: LogIndex) -> Term? {
        if index == .zero { return .zero }
        if let found = stamped(index) { return found.entry.term }
        return index == snapshot.index ? snapshot.term : nil
    }

    /// The last index with an earlier term than the given one. Zero if only the snapshot contains the answer.
    func end(before term: Term) -> (term: Term, last: LogIndex) {
        if let found = entries.last(where: { $0.entry.term < term }) { return (found.entry.term, found.entry.index) }
        return snapshot.term < term ? (snapshot.term, snapshot.index) : (.zero, .zero)
    }

    /// Whether the log contains the entry of this term at this index. All entries in the snapshot count, because they are committed.
    func holds(_ index: LogIndex, _ term: Term) -> Bool {
        if let found = stamped(index) { return found.entry.term == term }
        return index <= snapshot.index
    }

    /// - Parameter stamps: the stamped entries of the write, in order.
    mutating func apply(_ write: StorageWrite, _ stamps: [StampedEntry]) {
        if let hardState = write.hardState { self.hardState = hardState }
        if let metadata = write.snapshot {
            snapshot = (metadata.index, metadata.term)
            if !write.keepsTail || base + entries.count < metadata.index {
                entries.removeAll()
                base = metadata.index
                configurations.removeAll()
            }
            configurations.removeAll { $0.index <= metadata.index }
            configurations.insert(PlacedConfiguration(of: metadata), at: 0)
        }
        if let from = write.truncateFrom, from > base, from - base <= entries.count {
            entries.removeLast(base + entries.count - from + 1)
            configurations.removeAll { $0.index >= from }
        }
        for stamped in stamps {
            guard stamped.entry.index == base + entries.count + 1 else { continue }
            entries.append(stamped)
            noteConfiguration(stamped.entry)
        }
    }

    private mutating func noteConfiguration(_ entry: Entry) {
        guard entry.kind == .configuration, let configuration = Configuration(entry) else { return }
        configurations.append(PlacedConfiguration(index: entry.index, configuration: configuration))
    }

    /// Copies the log that a restart has recovered.
    init(_ recovered: RecoveredLog) {
        hardState = recovered.hardState
        snapshot = (recovered.snapshot.index, recovered.snapshot.term)
        base = recovered.entries.first?.index.previous ?? recovered.snapshot.index
        entries = recovered.entries.map(StampedEntry.init)
        configurations = [PlacedConfiguration(of: recovered.snapshot)]
        for entry in recovered.entries where entry.index > recovered.snapshot.index { noteConfiguration(entry) }
    }

    init() {}

    /// How a recovered log differs from this one, or nil if there is no difference that matters. Entries before the snapshot may be missing.
    func difference(from recovered: LogImage) -> String? {
        if hardState != recovered.hardState { return "\(recovered.hardState.words) instead of \(hardState.words)" }
        if snapshot.index != recovered.snapshot.index || snapshot.term != recovered.snapshot.term {
            return "snapshot \(recovered.snapshot) instead of \(snapshot)"
        }
        return differenceOfLogs(from: recovered)
    }

    /// How the log from a disk with rotten bits differs from this one, although the server reports no loss.
    /// Another snapshot may replace the damaged one.
    func differenceAfterRot(from recovered: LogImage) -> String? {
        if hardState != recovered.hardState { return "\(recovered.hardState.words) instead of \(hardState.words)" }
        // The snapshot may be newer than the log. While this disk hangs, entries are applied and included in a
        // snapshot as soon as a majority has them.
        if recovered.snapshot.index > last, recovered.last == recovered.snapshot.index { return nil }
        return differenceOfLogs(from: recovered)
    }

    /// How the log from a damaged disk contradicts this one. It may only contain what the disk once had, and
    /// overwritten entries must have an earlier term.
    /// - Parameter highestTerm: the highest term that the server ever began to write.
    func contradiction(with recovered: LogImage, highestTerm: Term) -> String? {
        let known = max(hardState.term, highestTerm)
        if recovered.hardState.term > known {
            return "term \(recovered.hardState.term), and it never knew more than \(known)"
        }
        var index = recovered.base.next
        while let other = recovered.stamped(index) {
            if let mine = stamped(index), mine != other, mine.entry.term <= other.entry.term {
                return "another entry at index \(index)"
            }
            index = index.next
        }
        return nil
    }

    private func differenceOfLogs(from recovered: LogImage) -> String? {
        if last != recovered.last { return "last index \(recovered.last) instead of \(last)" }
        var index = max(snapshot.index, recovered.snapshot.index).next
        while index <= last {
            guard let mine = stamped(index), let other = recovered.stamped(index), mine == other else {
                return "another entry at index \(index), or none"
            }
            index = index.next
        }
        return nil
    }
}

extension PlacedConfiguration {
    init(of snapshot: SnapshotMetadata) {
        self.init(index: snapshot.configurationIndex, configuration: snapshot.configuration)
    }
}

extension Configuration {
    /// Returns nil if the entry contains no readable configuration.
    init?(_ entry: Entry) {
        guard entry.kind == .configuration else { return nil }
        let decoded = entry.payload.withUnsafeBytes { raw in
            var reader = ByteReader(raw)
            return try? Configuration(from: &reader)
        }
        guard let decoded else { return nil }
        self = decoded
    }

    /// Whether a majority of every set of voters passes. A joint configuration has two sets, the old and the new voters (dissertation 4.3). This
    /// code is independent of the code under test.
    func isMajority(_ passes: (NodeID) -> Bool) -> Bool {
        var sets = [members.filter { $0.role == .voter }.map(\.id)]
        if !outgoingVoters.isEmpty { sets.append(outgoingVoters) }
        return sets.allSatisfy { set in 2 * set.count(where: passes) > set.count }
    }

    /// Whether every set of voters still has a majority without the lost servers.
    func isMinority(_ lost: (NodeID) -> Bool) -> Bool { isMajority { !lost($0) } }
}

extension HardState {
    var words: String { "term \(term) and \(vote.map { "a vote for \($0)" } ?? "no vote")" }
}
