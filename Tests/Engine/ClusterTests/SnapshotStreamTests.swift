import ClusterStatus
import Foundation
import Raft
import StarlingClient
import TestPlan
import Testing
import TupleSpace
import Waiting

@testable import Cluster
@testable import Replica

@Suite("Snapshots between servers", .serialized)
struct SnapshotStreamTests {
    private static let bytesPerSecond: UInt64 = 2 << 20

    /// Three servers, of which one is away and misses more than the log keeps: several megabytes.
    private func withOneBehind(
        bytesPerSecond: UInt64 = Self.bytesPerSecond,
        _ body: (TestCluster, StarlingClient, _ leader: Int, _ away: Int) async throws -> Void
    ) async throws {
        try await withCluster(
            3,
            configure: { configuration in
                configuration.settings.snapshotEntries = 100
                configuration.settings.trailingEntries = 10
                configuration.settings.snapshotChunkBytes = 64 << 10
                configuration.settings.snapshotBytesPerSecond = bytesPerSecond
                // A server refuses commands once it has been behind for most of this time.
                configuration.settings.answerTimeoutMilliseconds = 600_000
            }
        ) { cluster in
            let client = try cluster.client()
            let leader = try await cluster.leader()
            let away = (leader + 1) % 3
            try await cluster.stop(away)
            for number in 0..<300 { _ = try await client.write(large(number), to: "large") }
            // The last one that these writes cause: another would be written, at its pace, while the test goes on. A status
            // is up to a tenth of a second old, so it must have seen them all.
            // Both, since the other one may come to lead.
            try await eventually("they have their last snapshot behind their logs' beginning") {
                cluster.running.map(\.status).allSatisfy { status in
                    status.commit >= LogIndex(300) && status.commit - status.snapshot < 100
                        && status.first > LogIndex(20)
                }
            }
            try await body(cluster, client, leader, away)
            await client.close()
        }
    }

    /// Bytes of snapshots, by whoever led.
    private func sent(_ cluster: TestCluster) -> UInt64 {
        cluster.running.reduce(0) { $0 + $1.status.snapshotBytesSent }
    }

    private func newestSnapshot(_ path: String) throws -> String {
        let names = try FileManager.default.contentsOfDirectory(atPath: path)
        return path + "/" + (try #require(names.filter { $0.hasPrefix("snapshot-") && !$0.hasSuffix(".tmp") }.max()))
    }

    private func newestSnapshotBytes(_ path: String) throws -> UInt64 {
        let attributes = try FileManager.default.attributesOfItem(atPath: newestSnapshot(path))
        return try #require((attributes[.size] as? NSNumber)?.uint64Value)
    }

    private func invertBits(_ path: String, at offset: UInt64) throws {
        let file = try #require(FileHandle(forUpdatingAtPath: path))
        defer { try? file.close() }
        try file.seek(toOffset: offset)
        let byte = try #require(try file.read(upToCount: 1)?.first)
        try file.seek(toOffset: offset)
        try file.write(contentsOf: Data([~byte]))
    }

    private func large(_ number: Int) -> Tuple {
        Tuple([.int(Int64(number)), .bytes([UInt8](repeating: UInt8(truncatingIfNeeded: number), count: 20_000))])
    }

    private func catchesUp(_ cluster: TestCluster, _ leader: Int, _ away: Int) async throws {
        try await eventually("it has caught up") {
            cluster[away].status.snapshot > .zero && cluster[away].status.applied >= cluster[leader].status.commit
        }
        let count = try await cluster[away].store.count(
            Template([.any, .any]), in: "large", consistency: .linearizable
        ).count
        #expect(count >= 300)
    }

    @Test("A follower that is far behind gets a snapshot at the configured rate, while writes continue", .timed)
    func paced() async throws {
        try await withOneBehind { cluster, client, leader, away in
            let began = ContinuousClock.now
            try await cluster.start(away)
            var written = 0
            while cluster[away].status.snapshot == .zero, ContinuousClock.now - began < .seconds(60) {
                _ = try await client.write(job(written), to: "jobs")
                written += 1
            }
            let elapsed = ContinuousClock.now - began
            let sent = sent(cluster)
            print("a snapshot: \(sent) bytes in \(elapsed); \(written) writes meanwhile")
            #expect(sent > 1 << 20 && written > 5)
            let seconds = Double(elapsed.components.seconds) + 1
            #expect(Double(sent) <= (seconds + 1) * Double(Self.bytesPerSecond))
            try await catchesUp(cluster, leader, away)
            #expect(cluster.failures.isEmpty)
        }
    }

    @Test("Takers are served in order of arrival though one server is behind, whose subscribers get each event once")
    func skewed() async throws {
        // The snapshot stands still until all takers wait.
        try await withOneBehind(bytesPerSecond: 0) { cluster, client, leader, away in
            let session = SessionID(.random(in: 1 ... .max))
            _ = try await client.perform(
                .openSession(timeoutMilliseconds: 600_000), under: CommandHeader(session: session, sequence: 0))
            try await cluster.start(away)
            try await cluster.leader()
            let late = cluster[away].store
            let events = try await late.events(matching: nil, in: "large", after: Position(index: 0, ordinal: 0))
            let subscriber = Task {
                var numbers: [Value] = []
                for try await batch in events {
                    numbers += batch.events.map { $0.tuple.tuple.fields[0] }
                    if numbers.count >= 310 { break }
                }
                return numbers
            }
            let take = Operation.take(space: "jobs", template: anyJob, timeout: .forever, holds: false)
            var takers: [Task<Reply, any Error>] = []
            for number in 1...6 {
                let store = number % 2 == 0 ? cluster[leader].store : late
                let header = CommandHeader(session: session, sequence: UInt64(number))
                takers.append(Task { try await store.perform(take, under: header).reply })
                try await eventually("taker \(number) waits") { cluster[leader].status.cluster.waiters == number }
            }
            #expect(cluster[away].status.snapshot == .zero)
            for server in cluster.running { server.inbox.post(.run { $0.settings.snapshotBytesPerSecond = 16 << 20 }) }
            for number in 1...6 { _ = try await client.write(job(number), to: "jobs") }
            for number in 300..<310 { _ = try await client.write(large(number), to: "large") }

            for (number, taker) in zip(1..., takers) {
                guard case .found(let stored, _) = try await taker.value else {
                    Issue.record("taker \(number) got nothing")
                    continue
                }
                #expect(stored.tuple == job(number))
            }
            #expect(try await subscriber.value == (0..<310).map { .int($0) })
            try await eventually("its status tells that a snapshot brought it up to date") {
                cluster[away].status.snapshot > .zero
            }
            #expect(cluster.failures.isEmpty)
        }
    }

    @Test("A receiver that restarts in the middle of a transfer resumes it (scenario 22)")
    func resumes() async throws {
        try await withLongEnough(1) { try await self.resumes(slowness: $0) }
    }

    /// - Returns: false if the whole snapshot was there before the receiver was stopped.
    private func resumes(slowness: UInt64) async throws -> Bool {
        var wasInTheMiddle = false
        try await withOneBehind(bytesPerSecond: Self.bytesPerSecond / slowness) { cluster, client, leader, away in
            let size = try newestSnapshotBytes(cluster.path(leader))
            try await cluster.start(away)
            try await eventually("a third of it is there") { sent(cluster) > size / 3 }
            let receiver = cluster[away]
            try await cluster.stop(away)
            wasInTheMiddle = receiver.status.snapshot == .zero
            guard wasInTheMiddle else { return }
            let before = sent(cluster)
            try await cluster.start(away)
            try await catchesUp(cluster, leader, away)
            let after = sent(cluster) - before
            print("of \(size) bytes \(before) were sent before the restart of the receiver, \(after) after it")
            let story = cluster.log.filter { $0.contains("snapshot") }.joined(separator: "\n")
            // The second stream has the rest, plus the bytes that were in flight or did not fill a chunk.
            #expect(after < size - before + (1 << 20), "\(story)")
            #expect(cluster.failures.isEmpty)
        }
        return wasInTheMiddle
    }

    @Test("A leader detects that its newest snapshot is damaged, takes another and sends it")
    func rots() async throws {
        try await withOneBehind { cluster, client, leader, away in
            // Do this on both servers, because on a busy machine the other one may become leader.
            for i in 0..<3 where i != away {
                let file = try newestSnapshot(cluster.path(i))
                try invertBits(file, at: newestSnapshotBytes(cluster.path(i)) / 8)
            }
            try await cluster.start(away)
            try await catchesUp(cluster, leader, away)
            let story = cluster.log.filter { $0.contains("snapshot") }
            #expect(story.contains { $0.contains("a new snapshot will replace it") }, "\(story)")
            #expect(story.contains { $0.contains("the checksum of a chunk does not match") }, "\(story)")
            #expect(story.contains { $0.contains("caught up by a snapshot") }, "\(story)")
            #expect(cluster.failures.isEmpty)
        }
    }
}
