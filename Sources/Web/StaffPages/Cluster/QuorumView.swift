import ClusterStatus
import HTTPServer
import Localization
import Raft

/// The site's state in a heading and a few sentences: its most serious problem, or how many servers can fail.
struct QuorumView: Encodable, Sendable {
    enum State: String, Sendable { case healthy, degraded, electing, lost }

    let state: String
    let heading: String
    let text: String

    /// - Parameter shown: those of the status's faults that the viewer may see.
    init(_ status: ClusterStatus, shown: [SiteProblem], _ say: Language) {
        let (state, spare): (State, Int)
        spare = FailureTolerance.spareVoters(in: status)
        if status.own == nil {
            state = .electing
            heading = say("Waiting to be added")
            text = say(
                "\(status.server) is not part of the cluster yet. An admin can add it on this page of another server, or with “starling cluster add \(status.server)”."
            )
        } else if let first = shown.first {
            state = first.kind != .noLeader ? .degraded : first.servers.isEmpty ? .electing : .lost
            heading = say(first.title)
            let outlook = first.kind == .serverDown ? Self.promise(more: spare, say) : nil
            text = [say(first.consequence), outlook].compactMap { $0 }.joined(separator: " ")
        } else {
            state = .healthy
            heading = status.siteProblems.isEmpty ? say("Healthy") : say("The servers answer")
            text = Self.allAnswer(status, spare: spare, say)
        }
        self.state = state.rawValue
    }

    private static func allAnswer(_ status: ClusterStatus, spare: Int, _ say: Language) -> String {
        guard status.members.count > 1 else {
            return say("There is one server. If it fails, nobody can read or post until it is back.")
        }
        let outlook: String? =
            switch spare {
            case 0 where status.voters.count < 3: say("If one fails, nothing can be posted until it is back.")
            case 0 where status.faults.isEmpty && NameCheck(status)?.spareMachines == 0:
                say("They cannot tell whether visitors would still find the site if one failed.")
            case 0: nil
            case 1: say("One of them can fail, and everything keeps working.")
            default: say("\(spare) of them can fail, and everything keeps working.")
            }
        return [say("All \(status.members.count) servers answer."), outlook].compactMap { $0 }.joined(separator: " ")
    }

    private static func promise(more spare: Int, _ say: Language) -> String? {
        switch spare {
        case 0: nil
        case 1: say("One more can fail, and everything keeps working.")
        default: say("\(spare) more can fail, and everything keeps working.")
        }
    }
}
