import ClusterStatus
import Localization
import Raft

/// The end of a server's log, as a row of cells for the same indices on every server.
struct LogEnd: Encodable, Sendable {
    struct Cell: Encodable, Sendable {
        /// `committed`, `appended` or `missing`.
        var state: String
        /// Empty if this server cannot know the entry's term.
        var term: String
    }

    var cells: [Cell]
    var term: String
    var text: String

    /// Nil if this server knows nothing about the member's log.
    init?(of member: MemberStatus, in status: ClusterStatus, _ say: Language) {
        guard let last = member.lastIndex?.rawValue, let commit = member.commitIndex?.rawValue else { return nil }
        let length = UInt64(ClusterStatus.shownEntries)
        let end = max(length, status.members.compactMap { $0.lastIndex?.rawValue }.max() ?? 0)
        let ownLast = status.own?.lastIndex?.rawValue ?? 0
        // Servers do not report their entries. But two logs are equal as far as both have committed them, or the leader has matched them.
        let matched = max(min(commit, status.own?.commitIndex?.rawValue ?? 0), member.matchIndex?.rawValue ?? 0)
        let equal = member.name == status.server ? last : min(matched, ownLast, max(last, commit))
        cells = (end - length + 1...end).map { index in
            let term = index <= equal ? status.lastTerms.dropFirst(Int(clamping: ownLast - index)).first : nil
            return Cell(
                state: index <= commit ? "committed" : index <= last ? "appended" : "missing",
                term: term.map { "\($0)" } ?? "")
        }
        term = "\(say("Term")) \(Figures.count(member.term?.rawValue))"
        text = "\(say("Last index")) \(Figures.count(last)) · \(say("Committed")) \(Figures.count(commit))"
    }
}
