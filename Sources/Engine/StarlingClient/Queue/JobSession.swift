import ClientProtocol
import TupleSpace

/// The session in which a worker holds one job at a time.
protocol JobSession: Sendable {
    var id: SessionID { get }
    /// If the task is cancelled, a waiting take ends early. Its reply may still have a job.
    func reply(to operation: TupleSpace.Operation) async throws(Failure) -> Reply
    func end() async throws(Failure)
}

extension TupleSession: JobSession {
    func reply(to operation: TupleSpace.Operation) async throws(Failure) -> Reply { try await perform(operation).reply }
}

extension TupleStore {
    /// Opens a session for a worker. The thread of a `StarlingClient` keeps its session alive, even if the jobs block the threads of Swift's tasks.
    func jobSession() async throws(Failure) -> any JobSession {
        if let client = self as? StarlingClient { return try await client.openSession() }
        return try await NumberedJobSession(of: self)
    }
}

/// A worker's session in any other store, such as that of a test.
private actor NumberedJobSession: JobSession {
    private let store: any TupleStore
    nonisolated let id = SessionID(.random(in: 1...UInt64.max))
    private var lastSequence: UInt64 = 0
    /// The numbers that the next command acknowledges.
    private var answered: [UInt64] = []

    init(of store: any TupleStore) async throws(Failure) {
        self.store = store
        let header = CommandHeader(session: id, sequence: 0)
        _ = try await store.perform(.openSession(timeoutMilliseconds: 30_000), under: header)
    }

    func reply(to operation: TupleSpace.Operation) async throws(Failure) -> Reply {
        lastSequence += 1
        let header = CommandHeader(session: id, sequence: lastSequence, acknowledged: answered.sorted())
        answered = []
        defer { answered.append(header.sequence) }
        do {
            return try await store.perform(operation, under: header).reply
        } catch {
            if error.code.mayAcknowledgeNothing { answered += header.acknowledged }
            guard error.code == .outcomeUnknown, Task.isCancelled else { throw error }
        }
        // The command goes on waiting. A task that is not cancelled must end it, and ask for its reply.
        let ending = Task { () async -> Result<Reply, Failure> in
            do throws(Failure) {
                _ = try await reply(to: .cancel(sequence: header.sequence))
                return .success(try await store.perform(operation, under: header).reply)
            } catch {
                return .failure(error)
            }
        }
        return try await ending.value.get()
    }

    func end() async throws(Failure) {
        do {
            _ = try await store.perform(.endSession, under: .passing(in: id))
        } catch {
            guard error.code == .sessionExpired else { throw error }
        }
    }
}
