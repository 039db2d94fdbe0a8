import HTTPServer
import HTTPMessages
import TupleSpace

/// An XML-RPC interface to a space, for legacy clients. docs/programming/legacy-clients.md describes its methods.
struct Adaptor: Sendable {
    let space: any AdaptorSpace
    let openRequests: OpenRequests

    /// A call without its XML, because it may wait in memory for a long time.
    private enum Call {
        case write(Tuple)
        case take(Template, Timeout)
        case read(Template, Timeout)
        case readAll(Template)

        /// Returns nil if there is no such method with this number of arguments.
        init?(_ call: XMLRPCCall) throws(XMLRPCTuples.ConversionError) {
            let arguments = call.arguments
            switch (call.method, arguments.count) {
            case ("_out", 1): self = .write(try XMLRPCTuples.tuple(arguments[0]))
            case ("_in", 2):
                self = .take(try XMLRPCTuples.template(arguments[0]), try XMLRPCTuples.timeout(arguments[1]))
            case ("_rd", 2):
                self = .read(try XMLRPCTuples.template(arguments[0]), try XMLRPCTuples.timeout(arguments[1]))
            case ("_inp", 1): self = .take(try XMLRPCTuples.template(arguments[0]), .none)
            case ("_rdp", 1): self = .read(try XMLRPCTuples.template(arguments[0]), .none)
            case ("_rdall", 1), ("_rd_all", 1): self = .readAll(try XMLRPCTuples.template(arguments[0]))
            default: return nil
            }
        }
    }

    func add(to routes: inout Routes) {
        for path in ["/", "/RPC2"] { routes.on(.post, path) { try await answer($0) } }
    }

    private func answer(_ context: RequestContext) async throws -> Response {
        guard ["text/xml", "application/xml"].contains(context.mediaType) else {
            throw APIError(
                .unsupportedMediaType, "unsupported-media-type",
                "the body is an XML-RPC call; send Content-Type: text/xml")
        }
        let (method, call) = try Self.read(try await context.body(upTo: GatewayLimits.bodyBytes))
        do {
            guard let call = try call.get() else {
                return Self.response(
                    .fault(code: 1, "Method \(method.prefix(80)) missing or wrong number of parameters!"))
            }
            return try await perform(call, context)
        } catch is CancellationError {
            // The client disconnected, or the server is stopping.
            throw openRequests.isStopping ? OpenRequests.stopping : APIError.busy("the request was cancelled")
        } catch let error as APIError where error.status == .serviceUnavailable {
            throw error
        } catch {
            let reason = (error as? Failure)?.message ?? "\(error)"
            return Self.response(.fault(code: 2, "Uncaught exception \(reason) in method \(method)"))
        }
    }

    /// - Throws: 400 if the body is no call at all.
    private static func read(_ body: [UInt8]) throws(APIError) -> (String, Result<Call?, XMLRPCTuples.ConversionError>)
    {
        do throws(MalformedXML) {
            let call = try XMLRPCCall(body)
            return (call.method, Result { () throws(XMLRPCTuples.ConversionError) in try Call(call) })
        } catch {
            throw APIError.malformed(error.description)
        }
    }

    private func perform(_ call: Call, _ context: RequestContext) async throws -> Response {
        switch call {
        case .write(let tuple):
            try await space.write(tuple)
            return Self.response(.value(.null))
        case .take(let template, let timeout): return try await take(template, timeout, context)
        case .read(let template, let timeout):
            let tuple = try await waiting(context, timeout) { [space] in
                try await space.read(template, timeout: timeout)
            }
            return Self.response(.value(tuple.map(XMLRPCTuples.value) ?? .null))
        case .readAll(let template):
            return Self.response(.value(.array(try await space.readAll(template).map(XMLRPCTuples.value))))
        }
    }

    private func take(_ template: Template, _ timeout: Timeout, _ context: RequestContext) async throws -> Response {
        let held = try await waiting(context, timeout) { [space] in
            let held = try await space.take(template, timeout: timeout)
            guard Task.isCancelled, let held else { return held }
            await held.release()
            throw CancellationError()
        }
        guard let held else { return Self.response(.value(.null)) }
        let response = Self.response(.value(XMLRPCTuples.value(held.stored.tuple)))
        // The tuple belongs to the client once the client's machine has acknowledged the response. Otherwise, it goes
        // back.
        context.connection.expectReply(
            delivered: { Task { await held.acknowledge() } }, lost: { Task { await held.release() } })
        return response
    }

    /// Runs a call that may wait. It counts against the limit, and is cancelled if the client disconnects or the server stops.
    private func waiting<T: Sendable>(
        _ context: RequestContext, _ timeout: Timeout, _ body: @escaping @Sendable () async throws -> T
    ) async throws -> T {
        if timeout == .none { return try await body() }
        return try await openRequests.enter(.wait).run(on: context.connection, body)
    }

    private static func response(_ answer: XMLRPCResponse) -> Response {
        Response(
            status: .ok, headers: [.contentType: "text/xml; charset=utf-8"],
            body: .init(text: answer.document))
    }
}
