import ClusterStatus
import Raft
import Testing

@Suite("Whether a server may stop")
struct StopVerdictTests {
    /// The reports of sound servers a, b, c and so on.
    private func reports(voters: Int, learners: Int = 0) -> [ClusterStatus] {
        let members = ["a", "b", "c", "d", "e"].prefix(voters + learners).enumerated().map { i, name in
            var member = MemberStatus(
                Member(
                    id: NodeID(UInt64(i + 1)), name: name, peerAddress: "", clientAddress: "\(name):7460",
                    httpAddress: "",
                    role: i < voters ? .voter : .learner, publicKey: []))
            member.isReachable = true
            member.commitIndex = LogIndex(50)
            member.appliedIndex = LogIndex(50)
            return member
        }
        return members.map { member in
            var status = ClusterStatus(id: ClusterID(0xc1), server: member.name)
            status.members = members
            status.leader = "a"
            return status
        }
    }

    private func verdict(_ server: String, _ reports: [ClusterStatus]) -> StopVerdict {
        StopVerdict(stopping: server, in: reports[0], reports: reports)
    }

    enum Fault: String, CaseIterable {
        case silent = "b does not answer at b:7460"
        case cutOff = "b knows no leader"
        case repairing = "b is not healthy (may-vote: it is being repaired)"
        case lagging = "b has not caught up with the log"
        case lacksOnDisk = "b has not stored the whole log"
        case lacksPictures = "b still lacks picture files: 2"

        func atB(of reports: [ClusterStatus]) -> [ClusterStatus] {
            var reports = reports
            switch self {
            case .silent: reports.remove(at: 1)
            case .cutOff: reports[1].leader = nil
            case .repairing: reports[1].problems = ["may-vote: it is being repaired"]
            case .lagging: reports[1].members[1].appliedIndex = LogIndex(49)
            case .lacksOnDisk: reports[1].members[1].durableIndex = LogIndex(49)
            case .lacksPictures: reports[1].members[1].missingPictures = 2
            }
            return reports
        }
    }

    @Test("any server of a sound cluster may stop, which interrupts one of fewer than three", arguments: 1...5)
    func sound(voters: Int) {
        let found = verdict("a", reports(voters: voters))
        #expect(found.mayStop)
        #expect(found.interruptsSite == (voters < 3))
    }

    @Test("with fewer than five voters, only the faulty one may stop", arguments: Fault.allCases, 2...5)
    func faulty(fault: Fault, voters: Int) {
        let all = fault.atB(of: reports(voters: voters))
        #expect(verdict("a", all).obstacles == (voters < 5 ? [fault.rawValue] : []))
        #expect(verdict("b", all).mayStop)
    }

    @Test("the only server that both others hear may not stop")
    func bridge() {
        var all = reports(voters: 3)
        all[1].members[2].isReachable = false
        #expect(verdict("a", all).obstacles == ["b and c do not hear each other"])
        #expect(verdict("c", all).mayStop)
    }

    @Test("a learner replaces no voter, and may always stop")
    func learner() {
        let all = Fault.silent.atB(of: reports(voters: 3, learners: 1))
        #expect(!verdict("a", all).mayStop)
        #expect(verdict("d", all).mayStop)
    }

    @Test("a server of another cluster at a member's address does not count")
    func foreign() {
        var all = reports(voters: 3)
        all[1].id = ClusterID(0xc2)
        #expect(!verdict("a", all).mayStop)
    }
}
