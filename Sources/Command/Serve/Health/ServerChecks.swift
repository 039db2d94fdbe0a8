import Blobs
import Cluster
import ClusterStatus
import HTTPServer
import PluralNouns
import Raft

/// The health checks that follow from a server's status.
///
/// A check counts for readiness only if it concerns this server alone. A fault that all servers share, such as a lost majority or an overload, must
/// not make a load balancer drop all of them while they can still serve readers.
enum ServerChecks {
    /// A server counts as caught up unless it has lacked an entry of its leader for this long.
    static let caughtUpWithin = Duration.seconds(10)
    /// A server counts as heard unless its leader has missed it for this long. An overload can delay all followers' messages by seconds.
    static let heardWithin = Duration.seconds(10)
    /// How long a server that has just started waits to hear from every member. It then considers silent members dead.
    static let hearsAllWithin = Duration.seconds(5)

    static func all(_ status: ServerStatus, uptime: Duration) -> [HealthCheck] {
        // A member that has not reconnected to this server yet cannot lead it. If somebody stopped the next server now,
        // that could be the only member able to lead.
        let unheard = status.cluster.members.filter { $0.silentMilliseconds == nil }.map(\.name)
        let hasHeardAll = unheard.isEmpty || uptime > hearsAllWithin
        let isIgnored = status.timeUnheardByLeader >= heardWithin
        return [
            HealthCheck(
                .hasLeader, only: .writes,
                problem: status.leader == nil ? "no leader is known in term \(status.term)" : nil),
            HealthCheck(.commitsInTime, only: .writes, problem: status.commitProblem),
            HealthCheck(
                .isHeard, only: .ready,
                problem: isIgnored ? "the leader works with the others, but does not hear this server" : nil),
            HealthCheck(
                .hearsAll,
                problem: hasHeardAll
                    ? nil : "not heard yet since this server's start: \(unheard.joined(separator: ", "))"),
            HealthCheck(
                .diskHasRoom, only: .writes,
                problem: status.isDiskFull ? "the disk is full: writes are refused until there is room" : nil),
            HealthCheck(
                .mayVote,
                problem: status.mayVote ? nil : "its log lost entries that it may have acknowledged; \(repair(status))"),
            HealthCheck(.caughtUp, problem: lag(status)),
            HealthCheck(.hasFiles, only: .ready, problem: filesProblem(status)),
            HealthCheck(.diskResponds, problem: status.failedProbes[.diskResponds]),
            HealthCheck(.responds, problem: status.failedProbes[.responds]),
        ]
    }

    private static func repair(_ status: ServerStatus) -> String {
        if status.leader != nil { return "it is being repaired by the leader" }
        return status.cluster.members.map(\.id) == [status.node]
            ? "no other server can repair it: stop it, and use `starling operator salvage`"
            : "only a leader can repair it, and there is none: `starling cluster status` says why"
    }

    private static func lag(_ status: ServerStatus) -> String? {
        if status.lacksState { return "its snapshot or tuple file cannot be used; it waits for a peer's snapshot" }
        guard status.leader != nil, status.timeBehindLeader >= caughtUpWithin else { return nil }
        return "\(status.timeBehindLeader.components.seconds, "second") behind the leader"
    }

    private static func filesProblem(_ status: ServerStatus) -> String? {
        if status.isCountingBlobs { return "this server still looks which picture files it lacks" }
        return status.blobs.owed > 0 ? "picture files still to copy from the other servers: \(status.blobs.owed)" : nil
    }
}
