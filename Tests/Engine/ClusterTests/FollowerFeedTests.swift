import Cluster
import Testing
import TupleSpace

@Suite("A change feed at a follower", .timeLimit(.minutes(5)))
struct FollowerFeedTests {
    @Test("has whole transactions, reports requested positions, and ends when the server stops")
    func follower() async throws {
        try await withCluster(3) { cluster in
            let follower = try await cluster.follower()
            let (here, leader) = (cluster[follower], cluster[try await cluster.leader()])
            try await expectFlow(leader, here, 0)
            let feed = try await here.store.changeSource().follow(["a", "b"]).feed
            let steps: [Transaction.Step] = [
                .write(space: "a", .init([.value(.int(1))]), lease: .forever),
                .write(space: "b", .init([.value(.int(2))]), lease: .forever),
            ]
            let pair = Transaction([.init(.always, steps)])
            try await withThrowingDiscardingTaskGroup { group in
                for _ in 0..<100 { group.addTask { _ = try await leader.store.run(pair) } }
            }
            let last = try await leader.store.write(job(2), to: "other", key: nil).position
            feed.requestProgress(to: last)
            var spaces: [String] = []
            while let batch = try await feed.next() {
                #expect(batch.events.count.isMultiple(of: 2))
                spaces += batch.events.map(\.space)
                if batch.position >= last { break }
            }
            #expect(spaces == (0..<100).flatMap { _ in ["a", "b"] })
            try await cluster.stop(follower)
            #expect(try await feed.next() == nil)
        }
    }
}
