import Queues
import StarlingClient
import Testing
import TupleSpace

@Suite("The pace of a queue")
struct QueuePaceTests {
    @Test("has the age of the longest running job, and not that of a record that a dead worker has left")
    func longestRunning() async throws {
        let store = InMemoryTupleStore()
        let queue = store.queue("mail")
        let left = Tuple([.int(7), .string("a dead worker"), .string("a deleted job"), .string("")])
        _ = try await store.write(left, to: "mail running", key: nil)
        let inAnHour = ClusterClock { store.clock.now + 3_600_000 }
        #expect(try await queue.actions.pace(by: inAnHour).longestRunning == 0)
        let id = try await queue.add("hello")
        try await queue.work(timeout: .milliseconds(1)) { _ in
            "\(try await queue.actions.pace(by: inAnHour).longestRunning)"
        }
        #expect(try #require(try await queue.result(of: id).flatMap(Double.init)) > 3_000)
    }
}
