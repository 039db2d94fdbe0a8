import TupleSpace

/// Shows each verb of a queue to a closure, which may refuse it.
struct VerbScreeningStore: TupleStoreWrapper {
    let base: any TupleStore
    let refusal: @Sendable (JobVerb) -> Failure?

    /// The refusal of a server of 0.3.0.
    static func unknown(_ verb: JobVerb) -> Failure {
        Failure(.malformed, verb.isQuery ? "unknown query" : "unknown operation")
    }

    func perform(_ operation: TupleSpace.Operation, key: IdempotencyKey?) async throws(Failure) -> (
        reply: Reply, position: Position
    ) {
        if case .job(let request) = operation, let failure = refusal(request.verb) { throw failure }
        return try await base.perform(operation, key: key)
    }

    func perform(_ operation: TupleSpace.Operation, under header: CommandHeader) async throws(Failure) -> (
        reply: Reply, position: Position
    ) {
        if case .job(let request) = operation, let failure = refusal(request.verb) { throw failure }
        return try await base.perform(operation, under: header)
    }

    func ask(_ query: Query, consistency: Consistency) async throws(Failure) -> (reply: Reply, position: Position) {
        if case .job(let request) = query, let failure = refusal(request.verb) { throw failure }
        return try await base.ask(query, consistency: consistency)
    }
}
