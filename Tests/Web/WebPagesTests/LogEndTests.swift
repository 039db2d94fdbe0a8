import BlogText
import ClusterStatus
import Localization
import Raft
import Testing

@testable import StaffPages

@Suite("The logs on the cluster page")
struct LogEndTests {
    @Test("a cell of another server has a term only if that server certainly has the same entry")
    func terms() {
        var status = ClusterStatus(id: ClusterID(1), server: "a")
        status.lastTerms = [Term(3), Term(3), Term(1), Term(1)]
        status.members = zip(["a", "b"], [UInt64(3), 2]).map { name, commit in
            var member = MemberStatus(
                Member(
                    id: NodeID(commit), name: name, peerAddress: "", clientAddress: "", httpAddress: "", publicKey: []))
            (member.lastIndex, member.commitIndex) = (LogIndex(4), LogIndex(commit))
            return member
        }
        let terms = status.members.map { LogEnd(of: $0, in: status, Languages.english)?.cells.prefix(5).map(\.term) }
        #expect(terms == [["1", "1", "3", "3", ""], ["1", "1", "", "", ""]])
    }
}
