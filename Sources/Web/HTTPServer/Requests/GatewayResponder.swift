import HTTPMessages
import HexCoding
import ServerLogging
import Synchronization
import TupleJSON
import TupleSpace
import WebBasics

/// Turns a request into its response: finds the handler, turns errors into responses, and sets the headers that all
/// responses have.
package final class GatewayResponder: Sendable {
    package let routes: Routes
    package let metrics: HTTPMetrics
    package let positions: LatestPosition
    package let logger: Logger
    package let originResolver: OriginResolver
    /// Throws if a request must not reach any handler.
    package let entrance: @Sendable (RequestContext) async throws -> Void
    /// Identifies callers, and throws if they have sent too many requests. If nil, nobody is counted.
    package let admission: (@Sendable (RequestContext) async throws -> Caller)?
    /// Limits the log lines about refused requests. If nil, there is no limit.
    package let limits: RequestLimits?
    /// The threads that make responses for readers. If nil, all responses are made on the same threads.
    package let readThreads: ReadThreads?
    /// Makes the page that shows an error to a person.
    package let errorPage: @Sendable (APIError, RequestContext) async -> Response
    /// Parsing a long body or query takes milliseconds, and other writes and health checks must not wait behind thousands of them.
    private let longRequests: ReadThreads?
    private let memory: RequestMemory
    private let proxyWarning = ProxyWarning()

    package init(
        routes: Routes, metrics: HTTPMetrics = HTTPMetrics(), positions: LatestPosition = LatestPosition(),
        logger: Logger, originResolver: OriginResolver = OriginResolver(),
        admission: (@Sendable (RequestContext) async throws -> Caller)? = nil, limits: RequestLimits? = nil,
        readThreads: ReadThreads? = nil, memory: RequestMemory = RequestMemory(),
        entrance: @escaping @Sendable (RequestContext) async throws -> Void,
        errorPage: @escaping @Sendable (APIError, RequestContext) async -> Response
    ) {
        self.routes = routes
        self.metrics = metrics
        self.positions = positions
        self.logger = logger
        self.originResolver = originResolver
        self.readThreads = readThreads
        self.memory = memory
        longRequests = readThreads.map {
            ReadThreads(
                threads: $0.threads,
                refusal: .busy(
                    "\(GatewayLimits.waitingReads) long requests from one address may be pending at this server"))
        }
        self.admission = admission
        self.limits = limits
        self.entrance = entrance
        self.errorPage = errorPage
    }

    package func respond(to request: Request, on connection: Connection) async throws -> Response {
        let started = ContinuousClock.now
        let id = RequestID.of(request)
        let peer = connection.peer
        let readsSite = !request.head.asksForLiveness
        var originResolver = originResolver
        if !readsSite { originResolver.knownAddresses = { [] } }
        let origin = originResolver.origin(request.head, from: peer)
        proxyWarning.check(request.headers, from: peer, originResolver.proxies, at: started, logger)
        connection.note(client: origin.client)
        var context = RequestContext(request, on: connection, origin, readThreads: readThreads)
        let match = routes.match(request.method, context.path)
        context.options = match.options
        let isForPrograms = match.options.isForPrograms
        let sharing = match.options.otherSites.headers(for: request.head)
        var route = "none"
        var response: Response
        do {
            if readsSite { try await entrance(context) }
            if request.method == .options, sharing != nil {
                response = Self.permission(for: request)
            } else if let longRequests, Self.isLong(request.head) {
                response = try await longRequests.run(for: origin.network) {
                    try await answer(&context, match, route: &route)
                }
            } else {
                response = try await answer(&context, match, route: &route)
            }
        } catch let instead as ResponseInstead {
            response = instead.response
        } catch {
            let apiError = Self.apiError(error, id, logger)
            if Self.isRefusal(apiError.status) { context.refusal.note(apiError.message) }
            response = isForPrograms ? apiError.response : await page(of: apiError, context)
            if apiError.code == Failure.Code.positionGone.rawValue, isForPrograms {
                // The position that the client sent is gone, so do not return it.
                response.headers[.starlingPosition] = positions.value(atLeast: nil).description
            }
        }
        if Self.isRefusal(response.status) { context.refusal.note("the answer is \(response.status.code)") }
        context.refusal.log(context, route, id, limits, logger)
        if !response.headers.contains(.starlingPosition), isForPrograms {
            response.headers[.starlingPosition] =
                positions.value(atLeast: request.headers[.starlingPosition]).description
        }
        if let sharing { response.headers.append(contentsOf: sharing) }
        if match.options.isCompressed { response = try await packed(response, context) }
        if origin.demandsTLS { response.headers[.strictTransportSecurity] = "max-age=31536000" }
        response.headers[.contentTypeOptions] = "nosniff"
        response.headers[.requestID] = id
        let duration = ContinuousClock.now - started
        note(request, id, route, response.status, duration, logger)
        metrics.record(
            method: request.method.rawValue, route: route, status: response.status.code, seconds: duration / .seconds(1)
        )
        return response
    }

    private static func isLong(_ head: HTTPRequest) -> Bool {
        let limit = GatewayLimits.shortRequestBytes
        if head.path.utf8.count > limit.target { return true }
        guard let length = head.headerFields[.contentLength] else {
            return head.headerFields.contains(.transferEncoding)
        }
        return Int(length) ?? .max > limit.body
    }

    /// Logs every request at level debug, and unexpected errors at level error. A server that has no leader or is busy logs this itself.
    private func note(
        _ request: Request, _ id: String, _ route: String, _ status: HTTPStatus, _ duration: Duration,
        _ logger: Logger
    ) {
        logger.log(
            level: status.code == 500 ? .error : .debug, "HTTP request",
            metadata: [
                "request_id": "\(id)", "method": "\(request.method.rawValue)", "route": "\(route)",
                "status": "\(status.code)",
                "milliseconds": "\(Double(Int64(duration / .microseconds(1))) / 1_000)",
            ])
    }

    /// Whether the client may not do this, which people who run the site want to see in the log. Other errors and limits are not refusals.
    private static func isRefusal(_ status: HTTPStatus) -> Bool {
        [.unauthorized, .forbidden, .misdirectedRequest].contains(status)
    }

    /// Responds to a CORS preflight request, in which the browser names the headers that a page of another site wants
    /// to send. All headers are allowed, as in Mastodon.
    private static func permission(for request: Request) -> Response {
        let asked = request.headers[.accessControlRequestHeaders]
        return Response(
            status: .noContent,
            headers: [.accessControlAllowHeaders: asked ?? "Authorization, Content-Type, Idempotency-Key"])
    }

    private func answer(
        _ context: inout RequestContext, _ match: Routes.Match, route pattern: inout String
    ) async throws -> Response {
        switch match {
        case .found(let route, let parameters):
            pattern = route.pattern
            let text = context.request.uri.query ?? ""
            // The connection counts the query, too, but a handler outlives a connection that is closed.
            let queryMemory = text.utf8.count > 256 ? memory.reservation(for: context.origin.network) : nil
            defer { withExtendedLifetime(queryMemory) {} }
            try queryMemory?.add(body: Array(text.utf8))
            try context.setQuery(text)
            context.pattern = route.pattern
            context.parameters = parameters
            if let admission, !context.request.head.asksForLiveness { context.caller = try await admission(context) }
            context.memory = memory.reservation(for: context.payer)
            defer { context.memory = nil }
            return try await route.handler(context)
        case .methodNotAllowed(let allowed, _):
            let names = allowed.map(\.rawValue).joined(separator: ", ")
            throw APIError(
                .methodNotAllowed, "method-not-allowed",
                "this route takes \(names), not \(context.request.method.rawValue)", headers: [.allow: names])
        case .notFound:
            throw APIError(.notFound, "not-found", "there is nothing at this address")
        case .malformed:
            throw APIError.malformed("the path is not percent-encoded UTF-8")
        }
    }

    private func packed(_ response: Response, _ context: RequestContext) async throws -> Response {
        var response = response
        Compression.addCacheHeaders(to: &response)
        guard context.takesPacked, Compression.isDue(response) else { return response }
        // The short response to a write must not wait for readers.
        let isUrgent = context.request.method != .get && response.body.contentLength ?? 0 <= 16 << 10
        guard let readThreads, !isUrgent, response.body.packed == nil else {
            return try await Compression.packed(response)
        }
        return try await readThreads.runAdmitted(for: context.payer) { [response] in
            try await Compression.packed(response)
        }
    }

    private func page(of error: APIError, _ context: RequestContext) async -> Response {
        var response = Response.text(error.message + "\n", status: error.status)
        // A page under an unknown host name must learn nothing of the cluster. If too many readers wait, the plain sentence is enough.
        if error.status != .misdirectedRequest,
            let page = try? await context.amongReaders({ await errorPage(error, $0) })
        {
            response = page
        }
        for field in error.headers { response.headers[field.name] = field.value }
        return response
    }

    private static func apiError(_ error: any Error, _ id: String, _ logger: Logger) -> APIError {
        switch error {
        case let error as APIError: return error
        case let failure as Failure: return APIError(failure)
        case let error as any ConvertibleToAPIError: return error.apiError
        case let error as MalformedJSON: return .malformed(error.description)
        // The client hung up, so nobody reads this response.
        case is CancellationError: return .busy("the request was cancelled")
        default:
            logger.error("A request failed unexpectedly", metadata: ["error": "\(error)", "request_id": "\(id)"])
            return APIError(
                .internalServerError, "internal", "an unexpected error; see the server's log for request \(id)")
        }
    }
}

extension HTTPField.Name {
    // The names are valid tokens, so none of these is nil.
    package static let starlingPosition = HTTPField.Name("Starling-Position")!
    package static let idempotencyKey = HTTPField.Name("Idempotency-Key")!
    package static let contentTypeOptions = HTTPField.Name("X-Content-Type-Options")!
    static let requestID = HTTPField.Name("X-Request-Id")!
    package static let referrerPolicy = HTTPField.Name("Referrer-Policy")!
    package static let lastEventID = HTTPField.Name("Last-Event-ID")!
    /// Tells nginx not to buffer an event stream.
    package static let proxyBuffering = HTTPField.Name("X-Accel-Buffering")!
    package static let clearSiteData = HTTPField.Name("Clear-Site-Data")!
    static let secFetchSite = HTTPField.Name("Sec-Fetch-Site")!
}

/// The id by which a request is found in logs: the client's own, or one that is made here. Every response carries it.
enum RequestID {
    /// Begins at a random number, so that another server, or this one after a restart, will hardly make the same ids.
    private static let made = Atomic<UInt64>(.random(in: 1 << 60..<1 << 63))

    static func of(_ request: Request) -> String {
        guard let given = request.headers[.requestID], isUsable(given) else {
            return Hex.encode(made.add(1, ordering: .relaxed).newValue)
        }
        return given
    }

    /// Accepts 1 to 64 letters, digits, `-`, `_` and `.`, because the id is written to our log.
    static func isUsable(_ text: String) -> Bool {
        (1...64).contains(text.utf8.count)
            && text.utf8.allSatisfy { byte in
                switch byte {
                case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                    UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "_"), UInt8(ascii: "."):
                    true
                default: false
                }
            }
    }
}
