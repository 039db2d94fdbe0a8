import ClusterStatus
import Raft
import Testing

@testable import starling

@Suite("Why a cluster cannot write")
struct ClusterDiagnosisTests {
    /// The diagnosis of server c, if the named servers fail a check.
    private func diagnosis(_ check: String, failsAt failing: [String], leader: String?) -> ClusterDiagnosis {
        let members = ["a", "b", "c"].enumerated().map { i, name in
            MemberStatus(
                Member(
                    id: NodeID(UInt64(i + 1)), name: name, peerAddress: "", clientAddress: "", httpAddress: "",
                    publicKey: []))
        }
        let reports = members.map { member in
            var status = ClusterStatus(id: ClusterID(1), server: member.name)
            (status.members, status.leader) = (members, leader)
            status.problems = failing.contains(member.name) ? ["\(check): for a reason"] : []
            return status
        }
        return ClusterDiagnosis(reports[2], reports: reports.dropLast())
    }

    @Test("Full disks are a failure once they leave no majority") func fullDisks() {
        let one = diagnosis("disk-has-room", failsAt: ["b"], leader: "a")
        #expect(one.failure == nil)
        for leader in ["a", nil] {
            #expect(
                diagnosis("disk-has-room", failsAt: ["a", "b"], leader: leader).failure
                    == "nothing can be written, because the disks of a and b are full: make room there")
        }
    }

    @Test("Damaged logs are named, with the remedy if no leader can be elected") func damagedLogs() throws {
        func failure(_ names: [String]) throws -> String {
            try #require(diagnosis("may-vote", failsAt: names, leader: nil).failure)
        }
        let repaired = diagnosis("may-vote", failsAt: ["b"], leader: "a")
        #expect(repaired.failure == nil)
        #expect(try failure([]) == "server c knows of no leader: is a majority of the 3 servers running?")
        #expect(try failure(["a"]).hasSuffix("start the other servers, because the log of a is damaged"))
        #expect(try failure(["a", "b"]).contains("the logs of a and b are damaged"))
        #expect(try failure(["a", "b"]).contains("operator recover"))
        #expect(try failure(["a", "b", "c"]).contains("operator salvage"))
    }
}
