import HTTPServer
import HTTPMessages
import TupleJSON
import TupleSpace

extension TupleRoutes {
    func complete(_ context: RequestContext) async throws -> Response {
        let (id, key) = try begin(context)
        return try answer(id, try await store.complete(id, key: key))
    }

    func release(_ context: RequestContext) async throws -> Response {
        let (id, key) = try begin(context)
        return try answer(id, try await store.release(id, key: key))
    }

    func extend(_ context: RequestContext) async throws -> Response {
        _ = try context.query()
        let id = try reservationID(context)
        let body = try await jsonBody(context)
        var fields = try RequestFields(body)
        guard let milliseconds = try fields.reservation() else {
            throw APIError.malformed("'reservation' is missing: a number of seconds from now on")
        }
        try fields.finish(allowing: "reservation")
        let key = try Self.idempotencyKey(context, body: body)
        return try answer(id, try await store.extend(id, milliseconds: milliseconds, key: key))
    }

    /// Takes a tuple under a reservation. The client then completes, releases or extends the reservation by its id.
    func reserve(
        _ context: RequestContext, _ template: Template, _ timeout: Timeout, for milliseconds: UInt64,
        key: IdempotencyKey?
    ) async throws -> Response {
        let space = context.parameter("space")
        let result = try await waiting(context, timeout) { [store] in
            try await store.reserve(template, from: space, timeout: timeout, for: milliseconds, key: key)
        }
        guard let reserved = result.reserved else { throw noMatch(timeout, position: result.position) }
        let response = respond(
            .object([
                .init("id", .string(reserved.stored.id.description)),
                .init("tuple", TupleJSON.json(reserved.stored.tuple)),
                .init("reservation", .string(reserved.reservation.description)),
            ]), position: result.position)
        // Without an idempotency key, the client cannot ask again for a lost response and learn the reservation's id.
        // So release the tuple.
        if key == nil {
            context.connection.expectReply(
                delivered: {}, lost: { [store] in Task { try? await store.release(reserved.reservation) } })
        }
        return response
    }

    /// Reads a request that has no body.
    private func begin(_ context: RequestContext) throws -> (ReservationID, IdempotencyKey?) {
        _ = try context.query()
        return (try reservationID(context), try Self.idempotencyKey(context, body: []))
    }

    private func reservationID(_ context: RequestContext) throws(APIError) -> ReservationID {
        let text = context.parameter("id")
        guard let id = UInt64(text), String(id) == text else {
            throw .malformed("a reservation's id is a decimal number, not '\(text.prefix(64))'")
        }
        return ReservationID(id)
    }

    private func answer(_ id: ReservationID, _ result: (isPresent: Bool, position: Position)) throws -> Response {
        guard result.isPresent else {
            throw APIError(
                .notFound, "no-match", "there is no such reservation, or it has expired",
                headers: [.starlingPosition: result.position.description])
        }
        return respond(.object([.init("reservation", .string(id.description))]), position: result.position)
    }
}
