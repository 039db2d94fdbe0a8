import Raft

/// Whether a server may stop now.
///
/// It may if the remaining voters include a majority that is sound, and one of them can lead the others. One or two
/// voters have no majority to spare, and waiting does not change that. Their server may stop if no other is unsound,
/// and the verdict says that the site is interrupted.
///
/// Each voter is judged by its own report, because only that server knows whether it is being repaired, or can serve.
package struct StopVerdict: Sendable, Equatable {
    package let server: String
    /// Empty if the server may stop.
    package let obstacles: [String]
    /// Whether the cluster is too small to take writes without this server.
    package let interruptsSite: Bool

    /// - Parameters:
    ///   - status: any member's status.
    ///   - reports: the own statuses of the other voters that answer, which must not be older than `status`.
    package init(stopping server: String, in status: ClusterStatus, reports: [ClusterStatus]) {
        let others = status.voters.filter { $0.name != server }
        let majority = status.voters.count / 2 + 1
        let votes = others.count < status.voters.count
        var sound: [ClusterStatus] = []
        var faults: [String] = []
        for voter in others {
            guard let report = reports.first(where: { $0.id == status.id && $0.own?.id == voter.id }) else {
                faults.append("\(voter.name) does not answer at \(voter.clientAddress)")
                continue
            }
            if let fault = Self.fault(of: report, since: status) {
                faults.append("\(voter.name) \(fault)")
            } else {
                sound.append(report)
            }
        }
        let needed = votes ? min(majority, others.count) : 0
        let connected = sound.map { leader in sound.count { $0.hears(leader) && leader.hears($0) } }.max() ?? 0
        if connected < sound.count {
            faults.append("\(QuorumForesight.list(sound.map(\.server))) do not hear each other")
        }
        self.server = server
        obstacles = connected >= needed ? [] : faults
        interruptsSite = votes && others.count < majority
    }

    /// Why the cluster cannot rely on a server; nil if it is sound.
    private static func fault(of report: ClusterStatus, since status: ClusterStatus) -> String? {
        if report.leader == nil { return "knows no leader" }
        if let problem = report.problems.first { return "is not healthy (\(problem))" }
        if report.own?.appliedIndex ?? .zero < status.highestCommit { return "has not caught up with the log" }
        if report.isBehind(status) { return "has not stored the whole log" }
        if let missing = report.own?.missingPictures, missing > 0 { return "still lacks picture files: \(missing)" }
        return nil
    }

    package var mayStop: Bool { obstacles.isEmpty }

    package var text: String {
        guard mayStop else { return "\(server) may not stop now: \(obstacles.joined(separator: "; "))" }
        return interruptsSite
            ? "\(server) may stop, but that interrupts the site until it is back: there are fewer than three voters"
            : "\(server) may stop: the cluster goes on without it"
    }
}

extension ClusterStatus {
    /// Whether this server has yet to apply or to store an entry that an earlier status shows as committed. A follower applies entries that its
    /// own disk lacks.
    package func isBehind(_ earlier: ClusterStatus) -> Bool {
        min(own?.appliedIndex ?? .zero, own?.durableIndex ?? LogIndex(.max))
            < earlier.highestCommit
    }

    fileprivate var highestCommit: LogIndex { members.compactMap(\.commitIndex).max() ?? .zero }

    fileprivate func hears(_ other: ClusterStatus) -> Bool {
        members.contains { $0.name == other.server && $0.isReachable }
    }
}
