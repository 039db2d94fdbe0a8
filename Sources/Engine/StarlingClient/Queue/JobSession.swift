import TupleSpace

/// The session in which a worker holds one job at a time. The command that stores a job's result also ends this job, and no other.
protocol JobSession: Sendable {
    func hold(
        _ transaction: Transaction, finishing earlier: HeldTransaction?
    ) async throws(Failure) -> HeldTransaction?
    /// Returns when the session is over. All tuples that it held have then returned.
    func untilOver() async
    func end() async throws(Failure)
}

extension TupleSession: JobSession {}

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
    private let id = SessionID(.random(in: 1...UInt64.max))
    private var lastSequence: UInt64 = 0
    private let (over, ending) = AsyncStream.makeStream(of: Never.self)

    init(of store: any TupleStore) async throws(Failure) {
        self.store = store
        let header = CommandHeader(session: id, sequence: 0)
        _ = try await store.perform(.openSession(timeoutMilliseconds: 30_000), under: header)
    }

    func hold(
        _ transaction: Transaction, finishing earlier: HeldTransaction?
    ) async throws(Failure) -> HeldTransaction? {
        lastSequence += 1
        let sequence = lastSequence
        let header = CommandHeader(
            session: id, sequence: sequence, acknowledged: earlier.map { [$0.sequence] } ?? [])
        let (reply, position) = try await perform(.statement(transaction), under: header)
        guard case .statement(let alternative, let results) = reply else { return nil }
        return HeldTransaction(
            alternative: alternative, results: results, position: position, sequence: sequence
        ) { delay throws(Failure) in
            try await self.release(sequence, after: delay)
        }
    }

    /// Performs a command. If the task is cancelled, a waiting command has to be ended by another one, because it would go on.
    private func perform(
        _ operation: TupleSpace.Operation, under header: CommandHeader
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        let store = store
        let performing = Task { () async -> Result<(reply: Reply, position: Position), Failure> in
            do throws(Failure) {
                return .success(try await store.perform(operation, under: header))
            } catch {
                return .failure(error)
            }
        }
        let result = await withTaskCancellationHandler {
            await performing.value
        } onCancel: {
            Task { await self.cancel(header.sequence) }
        }
        return try result.get()
    }

    private func cancel(_ sequence: UInt64) async {
        lastSequence += 1
        let header = CommandHeader(session: id, sequence: lastSequence)
        _ = try? await store.perform(.cancel(sequence: sequence), under: header)
    }

    private func release(_ sequence: UInt64, after delay: UInt64) async throws(Failure) {
        lastSequence += 1
        _ = try await store.perform(
            .releaseLater(sequence: sequence, milliseconds: delay),
            under: CommandHeader(session: id, sequence: lastSequence))
    }

    func untilOver() async { for await _ in over {} }

    func end() async throws(Failure) {
        ending.finish()
        _ = try await store.perform(.endSession, under: .passing(in: id))
    }
}
