import ClusterStatus
import HTTPServer
import Localization
import Raft

/// Whether the servers have a majority: a word for it, and sentences that say what to do.
struct QuorumView: Encodable, Sendable {
    enum State: String, Sendable { case healthy, degraded, electing, lost }

    let state: String
    let heading: String
    let text: String
    /// The warnings that the heading does not show.
    private(set) var warnings: [ClusterWarning]

    init(_ status: ClusterStatus, _ say: Language) {
        let voters = status.voters
        let heard = voters.filter(\.isReachable).count
        let needed = voters.count / 2 + 1
        let missing = status.members.filter { !$0.isReachable }.map(\.name)
        let silent = say.list(missing)
        let state: State
        warnings = ClusterWarning.all(status, say)
        switch status.leader {
        case _ where !status.members.contains { $0.name == status.server }:
            state = .electing
            heading = say("Waiting to be added")
            text = say(
                "\(status.server) is not part of the cluster yet. An admin can add it on this page of another server, or with “starling cluster add \(status.server)”."
            )
        case .some where missing.isEmpty && !warnings.isEmpty:
            state = .degraded
            heading = warnings[0].heading
            text = warnings[0].text
            warnings.removeFirst()
        case .some where missing.isEmpty:
            state = .healthy
            heading = say("Healthy")
            text = Self.healthy(status.members.count, spare: heard - needed, say)
        case .some:
            state = .degraded
            heading = missing.count == 1 ? say("A server is missing") : say("Servers are missing")
            text = say("Everything works, but \(silent) cannot be reached.") + " " + Self.rest(heard - needed, say)
        case nil where heard >= needed:
            state = .electing
            heading = say("Choosing a leader")
            text = say("This takes about a second. Until then nothing can be posted.")
        case nil:
            state = .lost
            heading = say("Too few servers")
            text =
                say(
                    "Only \(heard) of \(voters.count) servers can be reached from here, and \(needed) are needed. Nothing can be posted or changed until then."
                )
                + " "
                + say(
                    "Check whether this page opens on \(silent). If all is well there, only this server’s network is broken. If not, start the missing servers again."
                )
        }
        self.state = state.rawValue
    }

    /// - Parameter spare: how many servers can fail.
    private static func healthy(_ count: Int, spare: Int, _ say: Language) -> String {
        guard count > 1 else {
            return say("There is one server. If it fails, nobody can read or post until it is back.")
        }
        let outlook =
            switch spare {
            case ..<1: say("If one fails, nothing can be posted until it is back.")
            case 1: say("One of them can fail, and everything keeps working.")
            default: say("\(spare) of them can fail, and everything keeps working.")
            }
        return say("All \(count) servers answer.") + " " + outlook
    }

    /// - Parameter spare: how many more servers can fail.
    private static func rest(_ spare: Int, _ say: Language) -> String {
        switch spare {
        case ..<1: say("If another one fails, nothing can be posted until one is back.")
        case 1: say("One more can fail, and everything keeps working.")
        default: say("\(spare) more can fail, and everything keeps working.")
        }
    }
}
