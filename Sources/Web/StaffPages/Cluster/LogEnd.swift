import ClusterStatus
import Localization
import Raft

/// The end of a server's log, as a row of cells for the same indices on every server.
struct LogEnd: Encodable, Sendable {
    private static let length: UInt64 = 12

    /// Each is `committed`, `appended` or `missing`.
    var cells: [String]
    var text: String

    /// Nil if this server knows nothing about the member's log.
    init?(of member: MemberStatus, in status: ClusterStatus, _ say: Language) {
        guard let last = member.lastIndex?.rawValue, let commit = member.commitIndex?.rawValue else { return nil }
        let end = max(Self.length, status.members.compactMap { $0.lastIndex?.rawValue }.max() ?? 0)
        cells = (end - Self.length + 1...end).map { $0 <= commit ? "committed" : $0 <= last ? "appended" : "missing" }
        text = "\(say("Last index")) \(Figures.count(last)) · \(say("Committed")) \(Figures.count(commit))"
    }
}
