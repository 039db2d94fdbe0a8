import ClusterStatus
import Raft
import Replica
import Testing
import TupleSpace

@testable import Cluster

@Suite("Members that come and go", .serialized)
struct MemberTests {
    private func members(_ server: Server) -> [Member] { server.status.cluster.members.map(\.member) }

    @Test("A server removed through a follower logs its removal and refuses to restart; the others continue")
    func removed() async throws {
        try await withCluster(3) { cluster in
            let leader = try await cluster.leader()
            let (gone, asked) = ((leader + 1) % 3, (leader + 2) % 3)
            let id = cluster[gone].node
            let index = try await cluster[asked].change([.remove(id)])
            try await eventually("the removed server knows it") { cluster.removed["s\(gone)"] != nil }
            let since = cluster.removed["s\(gone)"] ?? nil
            #expect(since != nil && since ?? .zero <= index)
            try await eventually("it says so") {
                cluster[gone].status.isRemoved
                    && cluster.log.contains {
                        $0.hasPrefix("s\(gone): this server was removed from the cluster at log index")
                    }
            }
            try await cluster.stop(gone)
            try await expectFlow(cluster[asked], cluster[leader], 1)
            try await eventually("two are left") { members(cluster[leader]).count == 2 }
            // Nobody would tell it again.
            let failure = await #expect(throws: StartFailure.self) { try await cluster.start(gone) }
            let text = failure?.description ?? ""
            #expect(
                text.contains("was removed from the cluster at log index") && text.contains("may be deleted"), "\(text)"
            )
            #expect(cluster.failures.isEmpty)
        }
    }

    @Test("A cluster of one grows to three and shrinks back to one")
    func grows() async throws {
        try await withCluster(1) { cluster in
            _ = try await cluster[0].store.write(job(1), to: "jobs", key: nil)
            var joined: [Server] = []
            for name in ["x", "y"] {
                let (server, member) = try await cluster.join(name, knowing: members(cluster[0]))
                try await (joined.last ?? cluster[0]).change([.add(member)])
                try await eventually("\(name) is a voter") {
                    members(cluster[0]).contains { $0.id == member.id && $0.role == .voter }
                }
                joined.append(server)
                #expect(try await server.store.count(anyJob, in: "jobs", consistency: .linearizable).count == 1)
            }
            try await expectFlow(joined[0], joined[1], 2)
            for (place, server) in joined.enumerated() {
                try await cluster[0].change([.remove(server.node)])
                try await eventually("it knows") { cluster.removed[["x", "y"][place]] != nil }
                try await onThread { server.stop() }
            }
            try await eventually("one is left") { members(cluster[0]).count == 1 }
            try await expectFlow(cluster[0], cluster[0], 3)
            #expect(cluster.failures.isEmpty)
        }
    }

    @Test("A program that supports less than the cluster uses refuses to start, and names both levels")
    func olderProgram() async throws {
        try await withCluster(3) { cluster in
            let i = try await cluster.follower()
            try await cluster.stop(i)
            cluster.adjust(i) { $0.settings.raft.supportedFeatureLevel = 1 }
            let failure = await #expect(throws: StartFailure.self) { try await cluster.start(i) }
            let text = failure?.description ?? ""
            #expect(text.contains("feature level \(Configuration.supportedFeatureLevel), by the configuration at"))
            #expect(text.contains("at log index 0,"), "the first configuration has the level")
            #expect(text.contains("supports levels up to 1: start this server with a newer program"))
            cluster.adjust(i, nil)
            try await cluster.start(i)
        }
    }
}
