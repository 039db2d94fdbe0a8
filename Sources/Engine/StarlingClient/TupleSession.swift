import ByteCoding
import TupleSpace

/// A session in the cluster. The cluster does each of its commands exactly once, and holds the tuples that it takes.
public final class TupleSession: TupleStore, Sendable {
    public let id: SessionID
    /// Keeps the client, and so the connection, alive.
    let client: StarlingClient
    private let store: RemoteStore

    init(id: SessionID, client: StarlingClient, store: RemoteStore) {
        self.id = id
        self.client = client
        self.store = store
    }

    /// Ends the session. Waiting takes throw `session-expired`, and held tuples return to their places. Ending it again does nothing.
    public func end() async throws(Failure) {
        var writer = ByteWriter()
        Operation.endSession.encode(into: &writer)
        let operation = writer.take()
        let requestID = client.inbox.makeID()
        let result = await withCheckedContinuation { continuation in
            let request = Request(
                id: requestID, body: .command(session: id, operation: operation), completion: .caller(continuation))
            if !client.inbox.put(.end(id, request)) { continuation.resume(returning: .failure(.closed)) }
        }
        do throws(Failure) {
            try RemoteStore.requireDone(try result.get())
        } catch {
            // The session has ended already, which is the wanted result.
            guard error.code == .sessionExpired else { throw error }
        }
    }

    /// Returns when the session is over, either because it was ended, or because the cluster has not heard from it for its timeout.
    /// All tuples that it held have then returned.
    public func untilOver() async {
        await withCheckedContinuation { if !client.inbox.put(.watch(id, $0)) { $0.resume() } }
    }

    /// Sets the last will of this session: tuples that the cluster writes when the session expires, because the process crashed or was
    /// disconnected for longer than the session's timeout. They are written right after the session's held tuples have returned.
    ///
    /// The last will can have `Limits.failureTuplesPerSession` tuples. It replaces an earlier one; an empty array deletes it.
    public func leave(_ failureTuples: [FailureTuple]) async throws(Failure) {
        let (reply, _) = try await store.perform(.leave(failureTuples), key: nil)
        guard case .done = reply else { throw .unexpected(reply) }
    }

    /// Runs a transaction whose guard may hold a tuple, as workers do to take jobs. A held tuple is hidden until it is finished or
    /// released, and returns when this session ends.
    ///
    /// Use a separate session for each worker. With `finishing`, the tuple of an earlier transaction is deleted in the same step, even if a
    /// step of this one fails. After `busy` or `no-leader` it is still held: repeat the call, or release it.
    /// - Returns: nil if no guard found anything in time. A cancelled task may still get a result: release its tuple.
    public func hold(
        _ transaction: Transaction, finishing earlier: HeldTransaction? = nil
    ) async throws(Failure) -> HeldTransaction? {
        try await store.hold(transaction, finishing: earlier)
    }

    public func write(
        _ tuple: Tuple, to space: String, key: IdempotencyKey? = nil
    ) async throws(Failure) -> WriteResult {
        try await store.write(tuple, to: space, key: key)
    }

    public func perform(
        _ operation: TupleSpace.Operation, key: IdempotencyKey? = nil
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        try await store.perform(operation, key: key)
    }

    public func perform(
        _ operation: TupleSpace.Operation, under header: CommandHeader
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        try await store.perform(operation, under: header)
    }

    public func take(
        _ template: Template, from space: String, timeout: Timeout = .none, key: IdempotencyKey? = nil
    ) async throws(Failure) -> HeldTuple? {
        try await store.take(template, from: space, timeout: timeout, key: key)
    }

    public func read(
        _ template: Template, from space: String, timeout: Timeout = .none, consistency: Consistency = .linearizable
    ) async throws(Failure) -> (tuple: StoredTuple?, position: Position) {
        try await store.read(template, from: space, timeout: timeout, consistency: consistency)
    }

    public func ask(
        _ query: Query, consistency: Consistency = .linearizable
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        try await store.ask(query, consistency: consistency)
    }

    public func events(
        matching template: Template?, in space: String, after position: Position? = nil
    ) async throws(Failure) -> EventStream {
        try await store.events(matching: template, in: space, after: position)
    }
}
