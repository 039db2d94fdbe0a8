import TupleSpace

/// The store for one request in a session. A change is a command under the request's own number, so it is done once,
/// however often and to whichever server the request is sent. A taken tuple belongs to the session until the client
/// acknowledges or releases it. So `acknowledge` and `release`, which routes call after a response, do nothing here.
struct CommandInSession: TupleStore {
    let store: any TupleStore
    let header: CommandHeader

    func perform(
        _ operation: Operation, under header: CommandHeader
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        let result = try await store.perform(operation, under: header)
        guard operation.mayBeAnswered(by: result.reply) else { throw Self.otherRequest(header.sequence) }
        return result
    }

    func perform(
        _ operation: Operation, key: IdempotencyKey?
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        try await perform(operation, under: header)
    }

    func take(
        _ template: Template, from space: String, timeout: Timeout, key: IdempotencyKey?
    ) async throws(Failure) -> HeldTuple? {
        let (reply, _) = try await perform(
            .take(space: space, template: template, timeout: timeout, holds: true), under: header)
        guard case .found(let stored, let position) = reply else { return nil }
        return HeldTuple(stored: stored, position: position, acknowledge: {}, release: {})
    }

    private static func otherRequest(_ sequence: UInt64) -> Failure {
        Failure(
            .idempotencyMismatch,
            "another request already used the number \(sequence): each request in a session needs its own number"
        )
    }

    // MARK: - Operations that change nothing

    private static let reads = Failure(
        .malformed, "a read does not use a session: omit Starling-Session")

    func read(
        _ template: Template, from space: String, timeout: Timeout, consistency: Consistency
    ) async throws(Failure) -> (tuple: StoredTuple?, position: Position) { throw Self.reads }

    func ask(
        _ query: Query, consistency: Consistency
    ) async throws(Failure) -> (reply: Reply, position: Position) { throw Self.reads }

    func events(
        matching template: Template?, in space: String, after position: Position?
    ) async throws(Failure) -> EventStream { throw Self.reads }
}
