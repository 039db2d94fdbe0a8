import ClusterStatus
import HTTPServer
import Localization
import Raft

/// Advice for operators about a server that does not answer.
struct MissingServerView: Encodable, Sendable {
    var name: String
    var heading: String
    /// The page that removes the server, or nil if the viewer cannot do that now.
    var removeURL: String?
    /// The address at which a new server asks to be added.
    var joinsAt: String

    init(_ member: MemberStatus, _ status: ClusterStatus, mayRemove: Bool, _ say: Language) {
        name = member.name
        heading = say("\(member.name) does not answer")
        removeURL = mayRemove && status.leader != nil ? "/cluster/remove/\(member.id.rawValue)" : nil
        joinsAt = status.members.first { $0.isReachable && !$0.clientAddress.isEmpty }?.clientAddress ?? "HOST:7460"
    }
}
