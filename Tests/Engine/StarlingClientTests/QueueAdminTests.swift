import Queues
import StarlingClient
import Testing

@testable import TupleSpace

@Suite("Admins' actions on a queue, with and without verbs,", .timeLimit(.minutes(2)))
struct QueueAdminTests {
    private let store: InMemoryTupleStore
    private var program: Queue { store.acting(as: .user("ann")).queue("jobs") }

    /// As on a site with accounts, an operator may not use the queue.
    init() async throws {
        var machine = StateMachine()
        machine.featureLevel = FeatureLevels.highest
        store = InMemoryTupleStore(holding: machine)
        let rule = Rule([[.signedIn]])
        _ = try await store.acting(as: .operator).setPolicy(Policy(write: rule, read: rule, take: rule), of: nil)
    }

    private func admin(_ hasVerbs: Bool) -> Queue {
        let own = VerbScreeningStore(base: store.acting(as: .user("bob"))) {
            hasVerbs ? nil : VerbScreeningStore.unknown($0)
        }
        return Queue("jobs", of: own, admin: store.acting(as: .operator))
    }

    @Test("add, pause, cancel and retry jobs, and clear results", arguments: [true, false])
    func life(hasVerbs: Bool) async throws {
        let queue = admin(hasVerbs)
        let id = try await queue.add("cat", priority: .high, delay: .seconds(3_600), attempts: 3, unique: "cat")
        #expect(try await queue.add("cat", unique: "cat") == id)
        #expect(try await queue.actions.hurry(id))
        try await queue.actions.pause()
        #expect(try await program.work(timeout: .none) { $0.text } == 0)
        try await queue.actions.resume()
        try await program.work(timeout: .none, log: { _ in }) { job in
            _ = try await queue.actions.cancel(job.id)
            throw RetryLater(after: .seconds(3_600))
        }
        let state = try await queue.state(of: id)
        #expect(state.status == .failed && state.error == "it was cancelled" && state.attempts == 1)
        #expect(try await queue.actions.retry(id) == id)
        #expect(try await program.work(timeout: .none) { $0.text } == 1)
        try await queue.add("stays")
        #expect(try await queue.actions.clearResults() == 1)
        #expect(try await queue.state(of: id).status == .unknown)
        #expect(try await queue.counts().waiting == 1)
    }

    @Test("delete the delayed jobs of other users, with their keys", arguments: [true, false])
    func delayedJobs(hasVerbs: Bool) async throws {
        let actions = admin(hasVerbs).actions
        func keys() async throws -> UInt64 {
            try await store.acting(as: .user("ann")).count(Template([.any, .any, .any]), in: "jobs control").count
        }
        var ids: [TupleID] = []
        for key in ["a", "b", "c"] { ids.append(try await program.add(key, delay: .seconds(3_600), unique: key)) }
        #expect(try await actions.delete(ids[0]))
        #expect(try await actions.cancel(ids[1]))
        #expect(try await keys() == 1)
        try await program.addAll((0..<1_200).map(String.init))
        #expect(try await actions.clear() == 1_201)
        #expect(try await keys() == 0)
    }
}
