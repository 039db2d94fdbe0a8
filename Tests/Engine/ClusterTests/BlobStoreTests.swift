import Blobs
import ClientProtocol
import ClusterStatus
import Foundation
import Raft
import Replica
import StarlingClient
import TestPlan
import Testing
import TupleSpace

@testable import Cluster

/// Real servers, whose blobs are files in temporary directories.
@Suite("Blobs of a cluster", .serialized)
struct BlobStoreTests {
    private func content(_ count: Int, _ seed: UInt8 = 1) -> [UInt8] {
        // No piece is as another.
        let part = (0..<4_099).map { _ in UInt8.random(in: 0...255) }
        var bytes = [seed]
        while bytes.count < count { bytes += part }
        return Array(bytes.prefix(count))
    }

    private func file(_ id: BlobID, at server: Int, of cluster: TestCluster) -> String {
        "\(cluster.path(server))/blobs/\(id.description.prefix(2))/\(id)"
    }

    private func isPresent(_ id: BlobID, at server: Int, of cluster: TestCluster) -> Bool {
        FileManager.default.fileExists(atPath: file(id, at: server, of: cluster))
    }

    private func add(_ content: [UInt8], at server: Server) async throws -> BlobID {
        try await eventually("all servers are known to keep blobs") { await server.blobs.isOpen() }
        return try await server.blobs.add(content)
    }

    @Test("A file that was added at one server is read at any, also where its copy is gone or damaged")
    func read() async throws {
        try await withCluster(3) { cluster in
            let content = content(3_000_000)
            let id = try await add(content, at: cluster[0])
            #expect(id == BlobID(of: content))
            for server in cluster.running {
                let blob = try #require(try await server.blobs.open(id))
                #expect(blob.byteCount == content.count)
                #expect(try await blob.bytes() == content)
                #expect(try await blob.read(at: 2_999_990, upTo: 100) == Array(content.suffix(10)))
            }
            let directory = cluster.path(1)
            try await cluster.stop(1)
            try FileManager.default.removeItem(atPath: file(id, at: 1, of: cluster))
            try await cluster.start(1)
            #expect(try await cluster[1].blobs.open(id)?.bytes() == content, "in \(directory)")
            try await cluster.stop(2)
            try Data([1, 2, 3]).write(to: URL(fileURLWithPath: file(id, at: 2, of: cluster)))
            try await cluster.start(2)
            #expect(try await cluster[2].blobs.open(id)?.bytes() == content)
            // A file that is deleted while the server runs is fetched again, too.
            try FileManager.default.removeItem(atPath: file(id, at: 0, of: cluster))
            #expect(try await cluster[0].blobs.open(id)?.bytes() == content)
            #expect(try await cluster[0].blobs.open(BlobID(of: [1])) == nil)

            // A server can also lend a copy that it keeps elsewhere. The reader does not store it for long.
            let lent = self.content(300_000, 2)
            let lentID = BlobID(of: lent)
            cluster[1].blobs.lend { id, offset, count in
                guard id == lentID else { return nil }
                return (UInt64(lent.count), Array(lent.dropFirst(Int(offset)).prefix(Int(count))))
            }
            #expect(try await cluster[0].blobs.open(lentID)?.bytes() == lent)
            cluster[0].blobs.release(lentID)
            try await eventually("it is deleted") { !isPresent(lentID, at: 0, of: cluster) }
        }
    }

    @Test("A server fetches by itself the blobs that were added while it was away, or before it joined")
    func missing() async throws {
        try await withCluster(3) { cluster in
            // The cluster knows that all servers support files only after it has heard from each.
            _ = try await add([0], at: cluster[0])
            try await cluster.stop(2)
            var ids: Set<BlobID> = []
            for number in 1...5 { ids.insert(try await add(content(200_000, UInt8(number)), at: cluster[0])) }
            try await cluster.start(2)
            for server in cluster.running { server.blobs.refer(.all(BlobSet(ids))) }
            try await eventually("it has all files") { ids.allSatisfy { isPresent($0, at: 2, of: cluster) } }
            let (joiner, member) = try await cluster.join("d", knowing: cluster[0].status.cluster.members.map(\.member))
            joiner.blobs.refer(.all(BlobSet(ids)))
            try await cluster[0].change([.add(member)])
            try await eventually("the new one has all files") {
                joiner.status.blobs.stored == 5 && joiner.status.blobs.missing == 0
                    && joiner.status.blobBytes == 1_000_000
            }
            #expect(joiner.status.blobs.fetched == 5)
        }
    }

    @Test("Without a majority, adding a blob fails with the reason", .timed)
    func noMajority() async throws {
        try await withCluster(
            3, configure: { $0.blobSettings.addingTimeoutMilliseconds = 5_000 }
        ) { cluster in
            _ = try await add([1], at: cluster[0])
            try await cluster.stop(1, handsOver: false)
            try await cluster.stop(2, handsOver: false)
            do throws(BlobFailure) {
                _ = try await cluster[0].blobs.add([2])
                Issue.record("it was added")
            } catch {
                #expect(error.kind == .unavailable && error.description.contains("Only 1 of 3 servers"))
            }
        }
    }

    @Test("Unreferenced blobs are removed once all references are known")
    func unreferred() async throws {
        try await withCluster(1, configure: { $0.blobSettings.keptMilliseconds = 100 }) { cluster in
            let (kept, loose) = (try await add([1], at: cluster[0]), try await add([2], at: cluster[0]))
            cluster[0].blobs.refer(.all(BlobSet([kept])))
            try await eventually("it is gone") { !isPresent(loose, at: 0, of: cluster) }
            #expect(isPresent(kept, at: 0, of: cluster))
        }
    }

    @Test("Only an operator can download a blob chunk by chunk for a backup")
    func export() async throws {
        try await withCluster(1) { cluster in
            let content = content(1_500_000)
            let id = try await add(content, at: cluster[0])
            let client = try cluster.client { $0.keys = cluster.plan.operatorKey.keys }
            var fetched: [UInt8] = []
            while fetched.count < content.count {
                let request = BlobPieceRequest(hash: id.bytes, offset: UInt64(fetched.count))
                let piece = try await client.blobPiece(request)
                #expect(piece.total == 1_500_000 && !piece.bytes.isEmpty)
                fetched += piece.bytes
            }
            #expect(fetched == content)
            let none = try await client.blobPiece(BlobPieceRequest(hash: BlobID(of: []).bytes, offset: 0))
            #expect(none.total == nil)
            let stranger = try cluster.client()
            await #expect(throws: Failure.self) {
                _ = try await stranger.blobPiece(BlobPieceRequest(hash: id.bytes, offset: 0))
            }
            await client.close()
            await stranger.close()
        }
    }
}
