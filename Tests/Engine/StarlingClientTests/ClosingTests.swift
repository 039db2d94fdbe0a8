import Queues
import StarlingClient
import Synchronization
import Testing
import TupleSpace
import Waiting

@Suite("A client that is closed while its workers run", .timeLimit(.minutes(5)))
struct ClosingTests {
    private final class Flag: Sendable {
        private let value = Atomic(false)

        var isSet: Bool { value.load(ordering: .sequentiallyConsistent) }
        func set() { value.store(true, ordering: .sequentiallyConsistent) }
        func wait() async throws { try await eventually("the flag") { isSet } }
    }

    private let begun = Flag()
    private let mayEnd = Flag()

    /// Gives the body the client to close, a queue of another client, and the id of its job, which has one attempt.
    private func withJob(_ body: (StarlingClient, Queue, TupleID) async throws -> Void) async throws {
        let cluster = try TestCluster(servers: 1)
        defer { cluster.stop() }
        let other = try StarlingClient(servers: cluster.endpoints, settings: ExactlyOnceTests.patient)
        let id = try await other.queue("mails").add("receipt", attempts: 1)
        let client = try StarlingClient(servers: cluster.endpoints, settings: ExactlyOnceTests.patient)
        try await body(client, other.queue("mails"), id)
        await other.close()
    }

    @Test("reports the stop, waits for the job, and stops its idle workers, too")
    func finishing() async throws {
        try await withJob { client, mails, id in
            let busy = Task {
                try await client.queue("mails").work { _ in
                    begun.set()
                    try await mayEnd.wait()
                    return "sent"
                }
            }
            let idle = Task { try await client.queue("exports").work { _ in "exported" } }
            _ = try await client.queue("exports").wait(for: try await client.queue("exports").add("first"))
            try await begun.wait()
            let closing = Task { await client.close() }
            try await eventually("the report") { try await mails.state(of: id).worker?.contains("stopping") == true }
            mayEnd.set()
            await closing.value
            let (state, results) = (try await mails.state(of: id), [try await busy.value, try await idle.value])
            #expect(state.result == "sent" && results == [1, 1])
            await #expect(throws: Failure.self) { try await client.queue("mails").work { _ in "late" } }
        }
    }

    @Test("returns the job after the grace, without using its attempt")
    func grace() async throws {
        try await withJob { client, mails, id in
            let working = Task {
                try await client.queue("mails").work(grace: .milliseconds(50), log: { _ in }) { _ in
                    begun.set()
                    try await Task.sleep(for: .seconds(3_600))
                    return "sent"
                }
            }
            try await begun.wait()
            await client.close()
            try await mails.work(timeout: .none) { _ in "sent again" }
            let (state, results) = (try await mails.state(of: id), try await working.value)
            #expect(state.result == "sent again" && results == 0)
        }
    }

    @Test("stores the result of the job that closes it")
    func fromJob() async throws {
        try await withJob { client, mails, id in
            let results = try await client.queue("mails").work { _ in
                await client.close()
                return "sent"
            }
            let state = try await mails.state(of: id)
            #expect(results == 1 && state.result == "sent")
            try await eventually("the client is closed") { (try? await client.queue("mails").counts()) == nil }
        }
    }
}
