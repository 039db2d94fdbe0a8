import Raft

/// Counts how many voters may fail now, whichever they are, by what the servers have reported. Visitors must still find one.
package enum FailureTolerance {
    /// - Returns: 0 also if that is unknown, because a voter runs a release without reports.
    package static func spareVoters(in status: ClusterStatus) -> Int {
        let now = (status.time ?? 0) / 1_000
        let expired = (status.site?.certificates ?? []).filter { $0.expires <= now }.map(\.server)
        let sound = status.voters.filter {
            $0.isReachable && $0.report?.failedChecks.isEmpty == true && $0.missingPictures ?? 0 == 0
                && !expired.contains($0.name)
        }
        let needed = status.voters.count / 2 + 1
        var spare = 0
        while spare < sound.count - needed, survives(sound, losing: spare + 1, needed: needed) { spare += 1 }
        return min(spare, NameCheck(status)?.spareMachines ?? spare)
    }

    /// Whether, after the loss of any so many servers, one of the others has links to a majority.
    private static func survives(_ servers: [MemberStatus], losing count: Int, from first: Int = 0, needed: Int) -> Bool
    {
        guard count > 0 else {
            return servers.contains { leader in servers.count { $0.hears(leader) && leader.hears($0) } >= needed }
        }
        return servers.indices.dropFirst(first).allSatisfy { lost in
            var rest = servers
            rest.remove(at: lost)
            return survives(rest, losing: count - 1, from: lost, needed: needed)
        }
    }
}

extension MemberStatus {
    fileprivate func hears(_ other: MemberStatus) -> Bool { id == other.id || report?.heard.contains(other.id) == true }
}
