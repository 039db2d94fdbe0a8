import ClusterStatus
import Localization
import TupleAPI
import Raft
import Testing
import TupleJSON

@testable import TestGateway

@Suite("The cluster's status as JSON")
struct ClusterJSONTests {
    @Test("is read as it was written")
    func roundTrip() async throws {
        var cluster = FakeCluster(hasLearner: true)
        cluster.joining = [.sample(9, "d", role: .learner, key: String(repeating: "a-key", count: 8))]
        cluster.publicAddress = "https://starling.example"
        var status = await cluster.snapshot()
        status.members[0].durableIndex = LogIndex(40)
        var read = try JSONText.status(JSONText.text(of: status))
        #expect(read.siteProblems.map { "\($0.title)" } == ["Server c does not answer"])
        #expect(JSONText.text(of: read) == JSONText.text(of: status))
        // The JSON has the problems in place of the reports.
        read.listedProblems = nil
        for i in status.members.indices { status.members[i].report = nil }
        #expect(read == status)
    }

    @Test("may lack fields, as in earlier releases, but needs the cluster's id and the members' addresses")
    func incomplete() throws {
        let status = try JSONText.status(#"{"cluster_id":"00000000000000ff","server":"a","events":[{"time":"soon"}]}"#)
        #expect(status == ClusterStatus(id: ClusterID(255), server: "a"))
        for text in [
            "{}", "[", #"{"cluster_id":"x","server":"a"}"#, #"{"cluster_id":"1","server":"a","members":[{"id":"1"}]}"#,
        ] {
            #expect(throws: JSONText.Invalid.self) { try JSONText.status(text) }
        }
    }
}
