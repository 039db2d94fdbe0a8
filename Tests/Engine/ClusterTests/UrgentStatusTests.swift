import Raft
import Replica
import Testing
import TupleSpace

@testable import Cluster

@Suite("The status that other threads must see soon")
struct UrgentStatusTests {
    @Test("It changes when the cluster's time becomes certain")
    func time() {
        let member = Member(
            id: NodeID(1), name: "a", peerAddress: "a:1", clientAddress: "a:2", httpAddress: "a:3",
            publicKey: [UInt8](repeating: 1, count: 32))
        let snapshot = SnapshotMetadata(
            index: .zero, term: .zero,
            configuration: Configuration(members: [member], featureLevel: Configuration.supportedFeatureLevel),
            configurationIndex: .zero)
        let start = MonotonicTime(nanoseconds: 1_000_000_000)
        var replica = Replica(
            id: member.id, cluster: ClusterID(7),
            recovered: RecoveredLog(hardState: HardState(), snapshot: snapshot, entries: []), machine: StateMachine(),
            now: start, seed: 1)
        let before = UrgentStatus(replica, ClientListener.Counters())
        #expect(!replica.isTimeCertain)
        replica.advance(to: start.advanced(byMilliseconds: 5), wallMilliseconds: 1_700_000_000_000)
        #expect(replica.isTimeCertain && replica.leader == nil)
        #expect(UrgentStatus(replica, ClientListener.Counters()) != before)
    }
}
