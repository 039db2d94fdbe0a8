import Synchronization
import Testing

@testable import TupleAPI

@Suite("Responses with many tuples")
struct LargeReadTests {
    private final class Running: Sendable {
        let count = Mutex((now: 0, most: 0))
    }

    @Test("are made one after another")
    func turns() async throws {
        let reads = LargeReads(places: 1)
        let running = Running()
        try await withThrowingTaskGroup(of: Void.self) { group in
            for _ in 0..<20 {
                group.addTask {
                    try await reads.run {
                        running.count.withLock { $0 = ($0.now + 1, max($0.most, $0.now + 1)) }
                        for _ in 0..<5 { await Task.yield() }
                        running.count.withLock { $0.now -= 1 }
                    }
                }
            }
            try await group.waitForAll()
        }
        #expect(running.count.withLock { $0 } == (0, 1))
    }

    @Test("do not wait for a read that hangs in the cluster", .timeLimit(.minutes(1)))
    func silentCluster() async throws {
        let reads = LargeReads(places: 1)
        let (answers, cluster) = AsyncStream.makeStream(of: Void.self)
        let first = Task { try await reads.run { for await _ in answers {} } }
        // This hangs if the first one keeps its turn.
        for _ in 0..<3 { try await reads.run {} }
        cluster.finish()
        try await first.value
        #expect(try await reads.run { true })
    }
}
