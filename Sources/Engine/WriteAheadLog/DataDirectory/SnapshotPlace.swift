import Raft

/// Identifies a snapshot by its last entry. The file's name contains both numbers.
public struct SnapshotPlace: Hashable, Sendable, CustomStringConvertible {
    public var index: LogIndex
    public var term: Term

    public init(index: LogIndex, term: Term) {
        self.index = index
        self.term = term
    }

    public var description: String { "snapshot at \(index) of term \(term)" }
    var fileName: String { FileNames.snapshot(index: index.rawValue, term: term.rawValue) }
}
