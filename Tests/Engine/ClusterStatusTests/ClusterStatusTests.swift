import ClusterStatus
import Raft
import Testing

@Suite("Conclusions from the cluster's status")
struct ClusterStatusTests {
    /// The status of the voters a, b and c, as `server` reports it.
    private func status(
        at server: String = "a", reachable: [Bool] = [true, true, true], missingPictures: [UInt64?] = [0, 0, 0]
    ) -> ClusterStatus {
        var status = ClusterStatus(id: ClusterID(0xc1), server: server)
        status.members = ["a", "b", "c"].enumerated().map { i, name in
            var member = MemberStatus(
                Member(
                    id: NodeID(UInt64(i + 1)), name: name, peerAddress: "", clientAddress: "", httpAddress: "",
                    role: .voter, publicKey: []))
            member.isReachable = reachable[i]
            member.missingPictures = missingPictures[i]
            return member
        }
        return status
    }

    @Test("predicts from the other servers' reports whether removing a server would lose pictures")
    func pictureForesight() {
        func foresight(_ missing: [UInt64?], _ leaving: String, reachable: [Bool] = [true, true, true])
            -> PictureForesight
        {
            PictureForesight(status(reachable: reachable, missingPictures: missing), removing: [leaving])
        }
        #expect(foresight([0, nil, 0], "b") == .kept)
        #expect(foresight([0, 0, nil], "b") == .untold(["c"]))
        #expect(foresight([2, 0, nil], "c", reachable: [true, true, false]) == .kept, "a dead server gives nothing")
        guard case .incomplete(let members) = foresight([2, 0, nil], "b") else {
            Issue.record("a lacks pictures")
            return
        }
        #expect(members.map(\.name) == ["a"])
    }

    @Test("objects to removing a majority of the voters, or to leaving too few reachable ones")
    func quorumForesight() {
        func objects(to removing: [String], reachable: [Bool] = [true, true, true]) -> Bool {
            QuorumForesight(status(reachable: reachable), removing: removing).objection(removing: removing) != nil
        }
        #expect(!objects(to: ["c"]))
        #expect(!objects(to: ["c"], reachable: [true, true, false]))
        #expect(objects(to: ["b"], reachable: [true, true, false]))
        #expect(objects(to: ["b", "c"]))
        #expect(objects(to: ["a", "b", "c"]))
        #expect((1...5).map(QuorumForesight.tolerance) == [0, 0, 1, 1, 2])
    }

    @Test("gives each reachable server a different rank for a task, and lets each be first for some tasks")
    func order() {
        let views = ["a", "b", "c"].map { status(at: $0) }
        let withoutC = ["a", "b"].map { status(at: $0, reachable: [true, true, false]) }
        var firsts: Set<String> = []
        for task in 0..<64 as Range<UInt64> {
            #expect(views.map { $0.place(for: task) }.sorted() == [0, 1, 2])
            #expect(withoutC.map { $0.place(for: task) }.sorted() == [0, 1])
            firsts.formUnion(views.filter { $0.place(for: task) == 0 }.map(\.server))
        }
        #expect(firsts == ["a", "b", "c"])
    }

    @Test("reports a clock as wrong if it is more than a second ahead or behind")
    func wrongClocks() {
        var status = status()
        status.members[0].clock = ClockDeviation(aheadMilliseconds: 1_000)
        status.members[1].clock = ClockDeviation(aheadMilliseconds: -1_001)
        #expect(status.wrongClocks.map(\.member.name) == ["b"])
        #expect(ClockDeviation(aheadMilliseconds: .min).isWrong)
    }
}
