import HTTPServer
import HTTPMessages
import Sodium
import TupleJSON
import TupleSpace

extension TupleRoutes {
    /// The session's timeout in milliseconds if the client sets none.
    private static let defaultTimeout: UInt64 = 60_000

    /// The routes for a request that may be in a session. Their store sends the command under the request's number in that session.
    func inSession(_ context: RequestContext) throws(APIError) -> TupleRoutes {
        guard let header = try context.slotInSession() else { return self }
        var routes = self
        routes.store = CommandInSession(store: store, header: header)
        return routes
    }

    func addSessions(to routes: inout Routes) {
        func on(
            _ method: HTTPRequest.Method, _ pattern: String,
            _ handler: @escaping @Sendable (TupleRoutes, RequestContext) async throws -> Response
        ) {
            routes.on(method, "/v1/sessions" + pattern) { context in
                try await acting(for: context) { try await handler($0, context) }
            }
        }
        on(.post, "") { try await $0.openSession($1) }
        on(.delete, "/:id") { try await $0.endSession($1) }
        on(.post, "/:id/keep-alive") { try await $0.keepAlive($1) }
        on(.post, "/:id/acknowledge") { try await $0.acknowledge($1) }
        on(.post, "/:id/release") { try await $0.release(inSession: $1) }
        on(.post, "/:id/cancel") { try await $0.cancel($1) }
        on(.put, "/:id/failure") { try await $0.setFailureTuples($1) }
    }

    // MARK: - The session itself

    func openSession(_ context: RequestContext) async throws -> Response {
        _ = try context.query()
        for name in [HTTPField.Name.starlingSession, .starlingSequence, .starlingAcknowledged] {
            try context.refuse(name, "\(name) applies only to an open session: omit it")
        }
        let body = try await jsonBody(context)
        var fields = try RequestFields(body)
        let timeout = try fields.sessionTimeout() ?? Self.defaultTimeout
        let failureTuples = try fields.failureTuples() ?? []
        try fields.finish(allowing: "timeout, failure")
        let id = Self.newSession(try Self.idempotencyKey(context, body: body), context)
        let header = CommandHeader(session: id, sequence: 0)
        try Operation.leave(failureTuples).validate()
        var position = try await store.perform(.openSession(timeoutMilliseconds: timeout), under: header).position
        if !failureTuples.isEmpty { position = try await leave(failureTuples, under: header) }
        let seconds = JSON.double(Double(timeout) / 1_000)
        return respond(
            .object([
                .init("session", .string(String(id.rawValue))),
                .init("timeout", seconds.integer.map(JSON.int) ?? seconds),
            ]), status: .created, position: position)
    }

    /// Sets the failure tuples of a new session. This command has the number 0, like the opening, because it comes only once, right after it.
    private func leave(
        _ failureTuples: [FailureTuple], under header: CommandHeader
    ) async throws(Failure) -> Position {
        do {
            return try await store.perform(.leave(failureTuples), under: header).position
        } catch {
            switch error.code {
            // The client sent the request again after it had received the first response.
            case .alreadyAcknowledged: return positions.value(atLeast: nil)
            // The client can send the request again.
            case .outcomeUnknown, .busy, .noLeader, .diskFull: break
            default: _ = try? await store.perform(.endSession, under: .passing(in: header.session))
            }
            throw error
        }
    }

    /// The same idempotency key always gives the same id, so that a repeated request opens no second session.
    private static func newSession(_ key: IdempotencyKey?, _ context: RequestContext) -> SessionID {
        // Ids have at most 18 digits, so that signed 64-bit integers can hold them.
        let ids: ClosedRange<UInt64> = 1...999_999_999_999_999_999
        guard let key else { return SessionID(.random(in: ids)) }
        var hash = SHA256()
        // The hash covers the token, because two users who choose the same key do not mean the same session.
        for part in [context.request.headers[.authorization] ?? "", key.key] {
            hash.update(Array("\(part.utf8.count) \(part)".utf8))
        }
        hash.update(key.digest)
        let number = hash.finalize().prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        return SessionID(number % ids.upperBound + 1)
    }

    func keepAlive(_ context: RequestContext) async throws -> Response {
        try await pass(.acknowledge, context)
    }

    func endSession(_ context: RequestContext) async throws -> Response {
        try await pass(.endSession, context)
    }

    private func pass(_ operation: Operation, _ context: RequestContext) async throws -> Response {
        _ = try context.query()
        let session = try context.sessionInPath()
        return try await answer(session, operation, under: context.passing(in: session))
    }

    // MARK: - Takes and failure tuples

    func acknowledge(_ context: RequestContext) async throws -> Response {
        _ = try context.query()
        let session = try context.sessionInPath()
        var fields = try RequestFields(try await jsonBody(context))
        let sequences = try fields.sequences()
        try fields.finish(allowing: "sequences")
        return try await answer(session, .acknowledge, under: context.passing(in: session, acknowledged: sequences))
    }

    func release(inSession context: RequestContext) async throws -> Response {
        try await actOnSequence(context, allowing: "sequence, delay") { sequence, fields in
            let delay = try fields.delay()
            return delay == 0 ? .release(sequence: sequence) : .releaseLater(sequence: sequence, milliseconds: delay)
        }
    }

    func cancel(_ context: RequestContext) async throws -> Response {
        try await actOnSequence(context, allowing: "sequence") { sequence, _ in .cancel(sequence: sequence) }
    }

    private func actOnSequence(
        _ context: RequestContext, allowing names: String,
        _ operation: (UInt64, inout RequestFields) throws -> Operation
    ) async throws -> Response {
        _ = try context.query()
        let session = try context.sessionInPath()
        let header = try context.numbered(in: session)
        var fields = try RequestFields(try await jsonBody(context))
        let operation = try operation(try fields.sequence(), &fields)
        try fields.finish(allowing: names)
        return try await answer(session, operation, under: header)
    }

    /// Replaces the session's failure tuples.
    func setFailureTuples(_ context: RequestContext) async throws -> Response {
        _ = try context.query()
        let session = try context.sessionInPath()
        let header = try context.numbered(in: session)
        var fields = try RequestFields(try await jsonBody(context))
        guard let failureTuples = try fields.failureTuples() else { throw APIError.malformed("'failure' is missing") }
        try fields.finish(allowing: "failure")
        return try await answer(session, .leave(failureTuples), under: header)
    }

    private func answer(
        _ session: SessionID, _ operation: Operation, under header: CommandHeader
    ) async throws -> Response {
        let result = try await CommandInSession(store: store, header: header).perform(operation, under: header)
        return respond(.object([.init("session", .string(String(session.rawValue)))]), position: result.position)
    }
}
