import Raft
import Replica
import TupleSpace
import WriteAheadLog

/// A file that a gateway derives from the log, and that continues at a start from the entry it ends with. The microblog's index is one.
package struct DerivedFile: Sendable {
    /// The spaces that the file follows, and the reader of their tuples.
    var spaces: [String]
    var reader: Credential
    var open: @Sendable (_ origin: String, _ positions: ClosedRange<UInt64>) -> UInt64?
    var resume: @Sendable (StateMachine, any ChangeFeed) -> Void
    var prepareForSnapshot: @Sendable (_ position: UInt64) -> Bool

    /// - Parameters:
    ///   - open: is called once, after the data directory is locked. It gets a text that names this server's history, and the entries at which
    ///     the server can show its state. It returns the entry that the file ends with; nil if there is no such file.
    ///   - resume: is called on the replica thread with the tuples after that entry, and with all later changes.
    ///   - prepareForSnapshot: is called before a snapshot becomes durable, and may block. If it returns false, the snapshot is discarded.
    package init(
        spaces: [String], reader: Credential, open: @escaping @Sendable (String, ClosedRange<UInt64>) -> UInt64?,
        resume: @escaping @Sendable (StateMachine, any ChangeFeed) -> Void,
        prepareForSnapshot: @escaping @Sendable (UInt64) -> Bool
    ) {
        self.spaces = spaces
        self.reader = reader
        self.open = open
        self.resume = resume
        self.prepareForSnapshot = prepareForSnapshot
    }

    /// Opens the file, and arranges its feed.
    /// - Parameter replica: one that has applied nothing since its snapshot.
    func attach(
        to replica: inout Replica, recovered: RecoveredLog, in directory: OwnedDirectory, _ feeds: ChangeQueues
    ) {
        // A restore or a recovery gives old log indices a new meaning.
        let origin = "server \(directory.node), restored \(directory.origin?.time ?? 0)"
        // A file that is ahead of the log may be from a newer copy of the directory, with entries that this history will never have.
        let (first, last) = (replica.appliedIndex, recovered.entries.last?.index ?? .zero)
        guard let position = open(origin, first.rawValue...max(first, last).rawValue) else { return }
        replica.whenApplied(LogIndex(position)) { machine in
            let (tuples, feed) = feeds.open(spaces, of: machine, as: reader)
            resume(tuples, feed)
        }
    }
}
