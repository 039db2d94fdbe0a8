import ClusterStatus
import Raft
import Replica
import Testing
import TupleSpace

@testable import Cluster

@Suite("A rolling upgrade", .serialized)
struct UpgradeTests {
    private func level(_ cluster: TestCluster) -> [UInt32] { cluster.running.map(\.status.featureLevel) }

    @Test("A new cluster has its level although a founder stops at once, and that founder can return")
    func founderStops() async throws {
        try await withCluster(3, starts: false) { cluster in
            try await withThrowingTaskGroup(of: Void.self) { group in
                for i in 0..<3 { group.addTask { try await cluster.start(i) } }
                try await group.waitForAll()
            }
            try await cluster.stop(2, handsOver: false)
            try await expectFlow(cluster[0], cluster[1], 1)
            try await cluster.leader()
            #expect(level(cluster).allSatisfy { $0 == Configuration.supportedFeatureLevel })
            try await cluster.start(2)
            try await cluster.leader()
            try await expectFlow(cluster[0], cluster[2], 2)
            #expect(cluster.failures.isEmpty)
        }
    }

    @Test(
        "Old and new releases serve together, and the feature level rises when the last old one is gone"
    )
    func rolling() async throws {
        try await withCluster(3, starts: false) { cluster in
            let old = FeatureLevels.released
            for i in 0..<3 { cluster.adjust(i) { $0.settings.raft.supportedFeatureLevel = old } }
            try await cluster.startAll()
            try await expectFlow(cluster[0], cluster[1], 1)
            try await eventually("all have been heard") { level(cluster).allSatisfy { $0 == old } }
            for i in 0..<3 {
                #expect(level(cluster).allSatisfy { $0 == old }, "an old program is there still, or was a moment ago")
                // The leader last would be kinder to clients; whichever order is to work.
                try await cluster.stop(i)
                cluster.adjust(i, nil)
                try await cluster.start(i)
                try await cluster.leader()
                try await expectFlow(cluster[i], cluster[(i + 1) % 3], i + 2)
            }
            try await eventually("the new level is in force everywhere") {
                level(cluster).allSatisfy { $0 == Configuration.supportedFeatureLevel }
            }
            let (server, member) = try await cluster.join("x", knowing: cluster[0].status.cluster.members.map(\.member))
            try await cluster[1].change([.add(member)])
            try await eventually("the new server is a voter") {
                cluster[0].status.cluster.members.contains { $0.member.id == server.node && $0.member.role == .voter }
            }
            for number in 1...4 {
                #expect(
                    try await server.store.count(exactly(number), in: "flow", consistency: .linearizable).count >= 1)
            }
            #expect(cluster.failures.isEmpty)
        }
    }
}
