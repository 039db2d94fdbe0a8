import ClusterStatus
import PluralNouns

/// Says why a cluster cannot write, for the exit code of `cluster status`, and with servers of any release. Only each server itself knows whether its disk is full or its log is damaged, so this needs their reports.
struct ClusterDiagnosis {
    private let status: ClusterStatus
    /// The names of the voters with each problem.
    private let full: [String]
    private let damaged: [String]

    /// - Parameter reports: the statuses of other voters, as far as they have answered.
    init(_ status: ClusterStatus, reports: [ClusterStatus]) {
        func voters(failing check: CheckName) -> [String] {
            let failing = ([status] + reports).filter { $0.problems.contains { CheckName(ofFailure: $0) == check } }
            return status.voters.map(\.name).filter(failing.map(\.server).contains)
        }
        self.status = status
        full = voters(failing: .diskHasRoom)
        damaged = voters(failing: .mayVote)
    }

    /// Whether a status shows signs of such problems. Otherwise asking is a waste of time, above all if a firewall hides the other servers.
    static func needsReports(_ status: ClusterStatus) -> Bool {
        status.leader == nil || !status.problems.isEmpty || !status.slowDisks.isEmpty
            || status.voters.contains { $0.isReachable && $0.trailsBy ?? 0 > 0 }
    }

    /// Why the cluster takes no writes; nil if no reason is known.
    var failure: String? {
        if leavesNoMajority(full) {
            return "nothing can be written, because \(Self.subject("disk", full)) full: make room there"
        }
        guard status.leader == nil else { return nil }
        if leavesNoMajority(damaged) {
            let command = damaged.count < status.voters.count ? "recover" : "salvage"
            return
                "no leader can be elected, because \(Self.subject("log", damaged)) damaged, and only a leader repairs logs. "
                + "Use `starling operator \(command)`: see docs/administration/troubleshooting.md"
        }
        let question =
            damaged.isEmpty
            ? "is a majority of the \(status.members.count, "server") running?"
            : "start the other servers, because \(Self.subject("log", damaged)) damaged"
        return "server \(status.server) knows of no leader: \(question)"
    }

    private func leavesNoMajority(_ names: [String]) -> Bool {
        !names.isEmpty && status.voters.count - names.count <= status.voters.count / 2
    }

    private static func subject(_ noun: String, _ names: [String]) -> String {
        names.count == 1 ? "the \(noun) of \(names[0]) is" : "the \(noun)s of \(QuorumForesight.list(names)) are"
    }
}
