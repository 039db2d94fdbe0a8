import ClusterStatus
import Raft
import Replica

extension OverloadCause {
    /// The values of the label `cause` in metrics.
    package static let labels = ["disk", "link", "followers", "leader", "behind", "load"]

    package var label: String {
        switch self {
        case .disk: "disk"
        case .link: "link"
        case .followers: "followers"
        case .leader: "leader"
        case .behind: "behind"
        case .load: "load"
        }
    }

    /// The cause for operators.
    func text(_ name: (NodeID) -> String) -> String {
        switch self {
        case .disk: "its disk is too slow for the load"
        case .link: "its own link to the other servers is too slow for the load"
        case .followers(let ids):
            "it waits for \(QuorumForesight.list(ids.map(name).sorted())), whose links or disks are too slow for the load, or whose disks are full"
        case .leader(let id): "the leader \(name(id)) is overloaded, or the link to it is too slow"
        case .behind: "it is behind the leader, and receives or applies entries too slowly"
        case .load: "clients send more than it can process"
        }
    }
}

extension ServerStatus {
    /// Why this server cannot commit although it knows a leader; nil if it can.
    package var commitProblem: String? {
        if overload != nil, isDiskFull { return "its disk is full" }
        if let overload { return overload.text { name(of: $0) ?? "\($0)" } }
        return leader != nil && cluster.isCutOff ? "the leader does not hear this server" : nil
    }
}
