import ClusterStatus
import PluralNouns

/// Says why a cluster cannot write. Only each server itself knows whether its disk is full or its log is damaged, so this needs their reports.
struct ClusterDiagnosis {
    private let status: ClusterStatus
    /// The names of the voters with each problem.
    let full: [String]
    private let damaged: [String]

    /// - Parameter reports: the statuses of other voters, as far as they have answered.
    init(_ status: ClusterStatus, reports: [ClusterStatus]) {
        func voters(failing check: String) -> [String] {
            let failing = ([status] + reports).filter { $0.problems.contains { $0.hasPrefix(check + ":") } }
            return status.voters.map(\.name).filter(failing.map(\.server).contains)
        }
        self.status = status
        full = voters(failing: ServerChecks.diskHasRoom)
        damaged = voters(failing: ServerChecks.mayVote)
    }

    /// Whether a status shows signs of such problems. Otherwise asking is a waste of time, above all if a firewall hides the other servers.
    static func needsReports(_ status: ClusterStatus) -> Bool {
        status.leader == nil || !status.problems.isEmpty || !status.slowDisks.isEmpty
            || status.voters.contains { $0.isReachable && $0.trailsBy ?? 0 > 0 }
    }

    var lines: [String] {
        full.map { "the disk of \($0) is full, and takes no writes until there is room" }
            + damaged.map { "the log of \($0) is damaged: it does not vote until a leader has repaired it" }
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
