import Raft
import TupleSpace

/// Decides which requests are late.
struct Lateness {
    /// The present time, less the allowances for slow disks and long entries.
    var now: MonotonicTime
    /// The earlier time limit for clients that can ask another server.
    var elsewhere: MonotonicTime

    func isLate(_ deadline: MonotonicTime, _ token: RequestToken) -> Bool {
        deadline <= (token.isLocal ? now : elsewhere)
    }
}

/// Detects that the network separates this server from the others, in one direction or both. Then it can get nothing done, and soon tells clients
/// that know other servers, so that they go there.
extension Replica {
    /// Whether, for longer than an election takes, this server has known no leader, or its leader has not heard it.
    public var isCutOff: Bool {
        guard raft.role != .leader else { return false }
        let silence = raft.leader == nil ? now.since(leaderlessSince) : timeUnheardByLeader
        return silence >= settings.cutOffMilliseconds * 1_000_000
    }

    /// The nanoseconds for which the leader says that it has not heard this server; 0 unless another server leads.
    public var timeUnheardByLeader: UInt64 {
        guard let leader = raft.leader, leader != id else { return 0 }
        return peers.unheard(by: leader, since: startedAt, at: now)
    }

    var lateness: Lateness {
        let spared =
            settings.answerTimeoutMilliseconds - min(settings.answerTimeoutMilliseconds, settings.cutOffMilliseconds)
        let allowance = overload.diskAllowance + longEntryAllowance
        let overdue = MonotonicTime(nanoseconds: now.nanoseconds - min(now.nanoseconds, allowance))
        return Lateness(now: overdue, elsewhere: isCutOff ? now.advanced(byMilliseconds: spared) : overdue)
    }
}

extension Failure {
    public static let cutOff = Failure(.noLeader, "this server is cut off from the cluster's leader: ask another one")
    /// The same for an operator's request.
    public static let noLeaderToAsk = Failure(
        .noLeader, "this server reaches no leader: a majority of voters is needed; nothing was done")
}
