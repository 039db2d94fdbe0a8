import Foundation
import HTTPServer
import HTTPMessages
import Semaphores
import Sodium
import TupleJSON
import TupleSpace

/// The tuplespace for programs. `docs/programming/http.md` describes the requests and responses of each route.
package struct TupleRoutes: Sendable {
    let shared: any SharedTupleStore
    /// The store with the caller's rights.
    package var store: any TupleStore
    let cluster: any ClusterView
    package let openRequests: OpenRequests
    let positions: LatestPosition
    /// The time between two heartbeats on an event stream.
    package let heartbeat: Duration
    /// Responses with at most this many tuples do not wait for `largeReads`.
    private static let smallReadCount = 100
    /// Responses with many tuples get half of the processors, so that the others are free for writes. A read that takes more than 100 ms
    /// waits for the cluster, and keeps nobody waiting. The limits on requests bound the queue.
    private let largeReads = FairSemaphore(
        permits: max(1, ProcessInfo.processInfo.activeProcessorCount / 2), queueLimit: nil,
        longestHold: .milliseconds(100))
    /// A space whose tuples no caller may use while the condition holds.
    package var sealed: (space: String, applies: @Sendable () async throws -> Bool)?
    /// Whether a request may see the cluster's servers and problems.
    package var seesCluster: @Sendable (RequestContext) async throws -> Bool = { _ in false }

    package init(
        store: any SharedTupleStore, cluster: any ClusterView, openRequests: OpenRequests, positions: LatestPosition,
        heartbeat: Duration
    ) {
        shared = store
        self.store = store
        self.cluster = cluster
        self.openRequests = openRequests
        self.positions = positions
        self.heartbeat = heartbeat
    }

    package var routes: Routes {
        var routes = Routes(.program)
        let space = "/v1/spaces/:space"
        addForCallers(to: &routes, at: space)
        addSessions(to: &routes)
        addQueues(to: &routes)
        routes.on(.get, "/v1/cluster") { context in
            _ = try context.query()
            let status = await cluster.snapshot()
            return .json(try await seesCluster(context) ? ClusterJSON.json(status) : ClusterJSON.greeting(status))
        }
        routes.on(.get, "/openapi.json", .information) { context in
            _ = try context.query()
            return .json(Resource.bytes("openapi.json"))
        }
        return routes
    }

    /// Adds the routes whose responses depend on the caller's rights.
    private func addForCallers(to routes: inout Routes, at space: String) {
        func on(
            _ method: HTTPRequest.Method, _ pattern: String, by threads: Routes.Threads? = nil,
            _ handler: @escaping @Sendable (TupleRoutes, RequestContext) async throws -> Response
        ) {
            let usesTuples = pattern.hasPrefix(space) && !pattern.hasSuffix("/policy")
            routes.on(method, pattern, by: threads) { context in
                try await acting(for: context) {
                    if usesTuples { try await checkIsNotSealed(context.parameter("space")) }
                    return try await handler(try $0.inSession(context), context)
                }
            }
        }
        on(.post, "\(space)/tuples") { try await $0.write($1) }
        on(.post, "\(space)/read") { try await $0.read($1) }
        on(.post, "\(space)/take") { try await $0.take($1) }
        on(.post, "\(space)/read-all", by: .readers) { try await $0.readAll($1) }
        on(.post, "\(space)/take-all") { try await $0.takeAll($1) }
        on(.delete, "\(space)/tuples/:id") { try await $0.delete($1) }
        on(.put, "\(space)/tuples/:id") { try await $0.replace($1) }
        on(.post, "\(space)/tuples/:id/renew") { try await $0.renew($1) }
        on(.post, "\(space)/count", by: .readers) { try await $0.count($1) }
        on(.post, "\(space)/hidden") { try await $0.hidden($1) }
        on(.get, "\(space)/counts") { try await $0.counts($1) }
        on(.get, "\(space)/tuples/:id") { try await $0.locate($1) }
        on(.post, "/v1/statements") { try await $0.statement($1) }
        on(.get, "\(space)/events", by: .shared) { try await $0.events($1) }
        on(.post, "/v1/reservations/:id/complete") { try await $0.complete($1) }
        on(.post, "/v1/reservations/:id/release") { try await $0.release($1) }
        on(.post, "/v1/reservations/:id/extend") { try await $0.extend($1) }
        on(.get, "/v1/spaces") { try await $0.spaces($1) }
        for (pattern, isOwn) in [("\(space)/policy", true), ("/v1/policy", false)] {
            on(.get, pattern) { try await $0.policy(of: isOwn ? $1.parameter("space") : nil, $1) }
            on(.put, pattern) { try await $0.setPolicy(of: isOwn ? $1.parameter("space") : nil, $1) }
            on(.delete, pattern) { try await $0.removePolicy(of: isOwn ? $1.parameter("space") : nil, $1) }
        }
    }

    /// Calls the closure with routes that have the caller's rights. A forbidden request without a token is answered with 401, not 403.
    func acting(
        for context: RequestContext, _ body: (TupleRoutes) async throws -> Response
    ) async throws -> Response {
        let credential = try context.credential()
        var routes = self
        routes.store = shared.acting(as: credential)
        do {
            return try await body(routes)
        } catch let failure as Failure where failure.code == .notAllowed && credential == .anonymous {
            throw APIError.unauthorized(failure.code.rawValue, failure.message)
        }
    }

    // MARK: Changing

    private func write(_ context: RequestContext) async throws -> Response {
        _ = try context.query()
        let body = try await jsonBody(context)
        var fields = try RequestFields(body)
        let tuple = try fields.tuple()
        let lease = try fields.lease()
        try fields.finish(allowing: "tuple, lease")
        let result = try await store.write(
            tuple, to: context.parameter("space"), lease: lease, key: try Self.idempotencyKey(context, body: body))
        return respond(Self.json(result), status: .created, position: result.position)
    }

    /// Takes the tuple with this id for good.
    private func delete(_ context: RequestContext) async throws -> Response {
        _ = try context.query()
        let key = try Self.idempotencyKey(context, body: [])
        let result = try await store.take(try tupleID(context), from: context.parameter("space"), key: key)
        guard let stored = result.tuple else { throw noTuple(result.position) }
        return respond(TupleJSON.json(stored), position: result.position)
    }

    private func replace(_ context: RequestContext) async throws -> Response {
        _ = try context.query()
        let id = try tupleID(context)
        let body = try await jsonBody(context)
        var fields = try RequestFields(body)
        let tuple = try fields.tuple()
        try fields.finish(allowing: "tuple")
        let key = try Self.idempotencyKey(context, body: body)
        guard let result = try await store.replace(id, in: context.parameter("space"), with: tuple, key: key) else {
            throw noTuple(nil)
        }
        return respond(Self.json(result), position: result.position)
    }

    private func renew(_ context: RequestContext) async throws -> Response {
        _ = try context.query()
        let id = try tupleID(context)
        let body = try await jsonBody(context)
        var fields = try RequestFields(body)
        let lease = try fields.newLease()
        try fields.finish(allowing: "lease")
        let key = try Self.idempotencyKey(context, body: body)
        let result = try await store.renew(id, in: context.parameter("space"), lease: lease, key: key)
        guard result.isPresent else { throw noTuple(result.position) }
        return respond(.object([.init("id", .string(id.description))]), position: result.position)
    }

    private func statement(_ context: RequestContext) async throws -> Response {
        _ = try context.query()
        let body = try await jsonBody(context)
        var fields = try RequestFields(body)
        let transaction = try fields.statement()
        try fields.finish(allowing: "alternatives, timeout")
        try await checkIsNotSealed(transaction)
        if transaction.holds, !(store is CommandInSession) {
            throw APIError.malformed(
                "a guard holds a tuple for a session: name yours in Starling-Session, or use 'take'")
        }
        let key = try Self.idempotencyKey(context, body: body)
        let result = try await waiting(context, transaction.timeout) { [store] in
            try await store.run(transaction, key: key)
        }
        guard let done = result.done else { throw noMatch(transaction.timeout, position: result.position) }
        return respond(TransactionJSON.json(done.alternative, done.results), position: result.position)
    }

    private func takeAll(_ context: RequestContext) async throws -> Response {
        _ = try context.query()
        let body = try await jsonBody(context)
        var fields = try RequestFields(body)
        let template = try fields.template()
        let page = try fields.page()
        try fields.finish(allowing: "template, limit, order, after, before")
        let key = try Self.idempotencyKey(context, body: body)
        let result = try await store.takeAll(template, from: context.parameter("space"), page: page, key: key)
        return respond(Self.json(result.tuples, more: result.more), position: result.position)
    }

    private func take(_ context: RequestContext) async throws -> Response {
        _ = try context.query()
        let body = try await jsonBody(context)
        var fields = try RequestFields(body)
        let template = try fields.template()
        let timeout = try fields.timeout()
        let reservation = try fields.reservation()
        try fields.finish(allowing: "template, timeout, reservation")
        let key = try Self.idempotencyKey(context, body: body)
        if let reservation { return try await reserve(context, template, timeout, for: reservation, key: key) }
        let space = context.parameter("space")
        let held = try await waiting(context, timeout) { [store] in
            let held = try await store.take(template, from: space, timeout: timeout, key: key)
            guard Task.isCancelled, let held else { return held }
            await held.release()
            throw CancellationError()
        }
        guard let held else { throw noMatch(timeout) }
        let response = respond(TupleJSON.json(held.stored), position: held.position)
        // The tuple belongs to the client once its machine has acknowledged the response. If the response is lost, the
        // tuple goes back.
        context.connection.expectReply(
            delivered: { Task { await held.acknowledge() } }, lost: { Task { await held.release() } })
        return response
    }

    // MARK: Reading

    private func read(_ context: RequestContext) async throws -> Response {
        let consistency = try consistency(context)
        var fields = try RequestFields(try await jsonBody(context))
        let template = try fields.template()
        let timeout = try fields.timeout()
        try fields.finish(allowing: "template, timeout")
        let space = context.parameter("space")
        let result = try await waiting(context, timeout) { [store] in
            try await store.read(template, from: space, timeout: timeout, consistency: consistency)
        }
        positions.advance(to: result.position)
        guard let stored = result.tuple else { throw noMatch(timeout, position: result.position) }
        return respond(TupleJSON.json(stored), position: result.position)
    }

    private func readAll(_ context: RequestContext) async throws -> Response {
        let consistency = try consistency(context)
        var fields = try RequestFields(try await jsonBody(context))
        let template = try fields.template()
        let page = try fields.page()
        try fields.finish(allowing: "template, limit, order, after, before")
        func answer() async throws -> Response {
            let result = try await store.readAll(
                template, from: context.parameter("space"), page: page, consistency: consistency)
            return respond(
                Self.json(result.tuples, more: result.next != nil, next: result.next), position: result.position)
        }
        return page.limit > Self.smallReadCount ? try await largeReads.run(answer) : try await answer()
    }

    private func count(_ context: RequestContext) async throws -> Response {
        let consistency = try consistency(context)
        var fields = try RequestFields(try await jsonBody(context))
        let template = try fields.template()
        try fields.finish(allowing: "template")
        let result = try await store.count(template, in: context.parameter("space"), consistency: consistency)
        let count = TupleJSON.json(.int(Int64(clamping: result.count)))
        return respond(.object([.init("count", count)]), position: result.position)
    }

    // MARK: Shared parts

    /// Runs a request that may wait. It counts against the limit of waiting requests, and is cancelled if the client hangs up or the server stops.
    func waiting<T: Sendable>(
        _ context: RequestContext, _ timeout: Timeout, _ body: @escaping @Sendable () async throws -> T
    ) async throws -> T {
        if timeout == .none { return try await body() }
        return try await openRequests.enter(.wait, for: context.caller.name).run(on: context.connection, body)
    }

    func jsonBody(_ context: RequestContext) async throws -> [UInt8] {
        guard context.mediaType == "application/json" else {
            throw APIError(
                .unsupportedMediaType, "unsupported-media-type",
                "the body must be JSON; send Content-Type: application/json")
        }
        return try await context.body(upTo: GatewayLimits.bodyBytes)
    }

    func respond(_ json: JSON, status: HTTPStatus = .ok, position: Position) -> Response {
        positions.advance(to: position)
        var response = Response.json(json, status: status)
        response.headers[.starlingPosition] = position.description
        return response
    }

    private static func json(_ result: WriteResult) -> JSON {
        .object([
            .init("id", .string(result.id.description)), .init("position", .string(result.position.description)),
        ])
    }

    /// - Parameter next: the id after which the next page begins. Nil for taken tuples, which are gone.
    private static func json(_ tuples: [StoredTuple], more: Bool, next: TupleID? = nil) -> JSON {
        .object(
            [.init("tuples", .array(tuples.map(TupleJSON.json))), .init("more", .bool(more))]
                + (next.map { [.init("next", .string($0.description))] } ?? []))
    }

    func tupleID(_ context: RequestContext) throws(APIError) -> TupleID {
        let text = context.parameter("id")
        guard let id = UInt64(text), String(id) == text else {
            throw .malformed("a tuple's id is a decimal number, not '\(text.prefix(64))'")
        }
        return TupleID(id)
    }

    private func noTuple(_ position: Position?) -> APIError {
        let headers: HTTPFields = position.map { [.starlingPosition: $0.description] } ?? [:]
        return APIError(.notFound, "no-match", "there is no such tuple, or somebody holds it", headers: headers)
    }

    func noMatch(_ timeout: Timeout, position: Position? = nil) -> APIError {
        // The server made the request stop waiting, so the timeout has not passed.
        if timeout != .none, openRequests.isStopping { return OpenRequests.stopping }
        let when = timeout == .none ? "" : " before the time-out"
        let headers: HTTPFields = position.map { [.starlingPosition: $0.description] } ?? [:]
        return APIError(.notFound, "no-match", "no tuple matched\(when)", headers: headers)
    }

    func consistency(_ context: RequestContext) throws(APIError) -> Consistency {
        switch try context.query(allowing: "consistency")["consistency"] {
        case nil, "linearizable": return .linearizable
        case "local": return .local
        case "sequential":
            guard let position = context.request.headers[.starlingPosition].flatMap(Position.init) else {
                throw .malformed("sequential reads need a Starling-Position header, such as an earlier reply carried")
            }
            return .sequential(position)
        case let other?:
            throw .malformed("consistency is linearizable, sequential or local, not '\(other.prefix(64))'")
        }
    }

    /// The digest covers the whole request, so that the store notices a different request under the same key.
    static func idempotencyKey(_ context: RequestContext, body: [UInt8]) throws(APIError) -> IdempotencyKey? {
        guard let key = context.request.headers[.idempotencyKey] else { return nil }
        guard (1...Limits.idempotencyKeyBytes).contains(key.utf8.count) else {
            throw .malformed("an Idempotency-Key has 1 to \(Limits.idempotencyKeyBytes) bytes, not \(key.utf8.count)")
        }
        var hash = SHA256()
        hash.update(Array("\(context.request.method.rawValue) \(context.path)\n".utf8))
        hash.update(body)
        return IdempotencyKey(key: key, digest: hash.finalize())
    }
}
