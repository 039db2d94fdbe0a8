import Raft

/// Tells the operator what opening the log found and did. Normally there are no findings.
public struct OpenReport: Sendable, Equatable {
    public enum Finding: Sendable, Equatable, CustomStringConvertible {
        /// A write was in progress when the machine stopped. It was never reported as durable.
        case tornTail(file: String, offset: Int)
        /// Data that was durable is lost or damaged. The server must not vote until it is repaired.
        case damage(file: String, offset: Int, reason: String)
        /// Data is lost or damaged, but the snapshot and later records have all that it said. The server keeps its log and its vote.
        case needlessDamage(file: String, offset: Int, reason: String)
        /// The file was renamed, not deleted, and is not used again.
        case setAside(file: String)
        case snapshotDamaged(file: String, reason: String)
        /// Another snapshot replaces the one that the log names.
        case snapshotReplaced(wanted: LogIndex, used: LogIndex)
        /// No snapshot can be used, but the log is sound. The server votes, and must fetch the state from a peer.
        case stateMissing(wanted: LogIndex)
        /// No snapshot fits the log, which needs repair, too. This server starts with an empty state, and its peers must repair it.
        case snapshotMissing(wanted: LogIndex)
        /// An earlier start demanded a repair, for this reason, which is not complete yet.
        case repairPending(String)
        /// There is no room for a segment or for the reserve.
        case diskFull(FileSystemError)

        public var description: String {
            switch self {
            case .tornTail(let file, let offset):
                "\(file): an unfinished write at offset \(offset) was cut"
            case .damage(let file, let offset, let reason):
                "\(file): damaged at offset \(offset): \(reason); "
                    + "this server will not vote until its peers have repaired it"
            case .needlessDamage(let file, let offset, let reason):
                "\(file): damaged at offset \(offset): \(reason); "
                    + "nothing is lost, because this server no longer needs that part of its log. Check the disk"
            case .setAside(let file):
                "\(file) was set aside; remove it when you no longer need it for diagnosis"
            case .snapshotDamaged(let file, let reason):
                "\(file): \(reason)"
            case .snapshotReplaced(let wanted, let used):
                "the snapshot at \(wanted) cannot be used; that at \(used) takes its place"
            case .stateMissing(let wanted):
                "the snapshot at \(wanted) cannot be used and no other fits the log: this server keeps its log and its vote, "
                    + "and serves nothing until a peer has sent it the state"
            case .snapshotMissing(let wanted):
                "the snapshot at \(wanted) cannot be used and no other fits the log: this server starts from nothing, "
                    + "and will not vote until its peers have repaired it"
            case .repairPending(let reason):
                "the repair is not finished; it is needed because \(reason)"
            case .diskFull(let error):
                "\(LogError.diskFull(error)); entries are refused until there is room"
            }
        }
    }

    public var findings: [Finding] = []
    public var segments = 0
    public var batches: UInt64 = 0
    /// The row of the decision table for each segment that was read.
    var rows: [OpeningDecision.Row] = []

    public init() {}

    /// Whether the recovered log follows a snapshot that cannot be used.
    public var lacksState: Bool { findings.contains { if case .stateMissing = $0 { true } else { false } } }

    /// Why the first snapshot that was tried cannot be used.
    var snapshotProblem: String? {
        for case .snapshotDamaged(_, let reason) in findings { return reason }
        return nil
    }
}
