import ClusterStatus
import Raft

extension ClusterStatus {
    /// The status of server a in a healthy cluster of a, b, c and so on, which b leads.
    package static func sample(voters: Int = 3) -> ClusterStatus {
        var status = ClusterStatus(id: ClusterID(0xc1), server: "a")
        let ids = (1...voters).map { NodeID(UInt64($0)) }
        status.members = zip(ids, ["a", "b", "c", "d", "e", "f", "g"]).map { id, name in
            var member = MemberStatus(
                Member(id: id, name: name, peerAddress: "", clientAddress: "", httpAddress: "", publicKey: []))
            var report = ServerReport()
            (report.heard, report.freeDiskBytes, report.diskBytes) = (ids, 10 << 30, 20 << 30)
            (member.isReachable, member.silentMilliseconds, member.report) = (true, 0, report)
            return member
        }
        (status.leader, status.time, status.site) = (voters > 1 ? "b" : "a", 1_700_000_000_000, SiteFacts())
        return status
    }

    package subscript(name: String) -> MemberStatus {
        get { members[place(of: name)] }
        set { members[place(of: name)] = newValue }
    }

    private func place(of name: String) -> Int { members.firstIndex { $0.name == name } ?? members.endIndex }

    package mutating func fail(_ check: CheckName, at name: String) {
        self[name].report?.failedChecks.append(check.failure("for a reason"))
    }

    /// Makes a server stop hearing another one.
    package mutating func deafen(_ name: String, to other: String) {
        let id = self[other].id
        self[name].report?.heard.removeAll { $0 == id }
        guard name == server else { return }
        (self[other].isReachable, self[other].silentMilliseconds) = (false, 60_000)
        self[other].report = nil
    }

    /// The cluster loses its leader if no majority remains.
    package mutating func kill(_ names: String...) {
        for name in names { for member in members { deafen(member.name, to: name) } }
        guard members.count(where: \.isReachable) <= members.count / 2 else { return }
        leader = nil
        for member in members { fail(.hasLeader, at: member.name) }
    }
}
