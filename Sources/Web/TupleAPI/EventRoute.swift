import HTTPServer
import HTTPMessages
import TupleJSON
import TupleSpace

/// Server-sent events: the changes to matching tuples, from a position on. Each event's `id:` is its position, so a client that reconnects with
/// `Last-Event-ID` continues without gaps or repeats. A browser's EventSource does so by itself.
extension TupleRoutes {
    /// - Parameter forPage: whether heartbeats are frequent events named `beat`, which the script of a page can hear. Programs would take these for changes.
    /// - Parameter isWelcome: called before each write to ask whether the client may still listen.
    package func events(
        _ context: RequestContext, forPage: Bool = false,
        while isWelcome: @escaping @Sendable () async -> Bool = { true }
    ) async throws -> Response {
        let query = try context.query(allowing: "template", "from")
        let template = try query["template"].map(Self.template)
        // After a reconnection, the last event that the client saw counts, not the position where it first began.
        let position =
            try Self.position(context.request.headers[.lastEventID], "Last-Event-ID")
            ?? Self.position(query["from"], "from")
        var response = Response(
            status: .ok,
            headers: [
                .contentType: "text/event-stream", .cacheControl: "no-store", .proxyBuffering: "no",
                .contentTypeOptions: "nosniff",
            ])
        guard context.request.method != .head else { return response }

        let ticket = try openRequests.enter(.stream, for: context.caller.name)
        let stream = try await store.events(matching: template, in: context.parameter("space"), after: position)
        let pause = forPage ? heartbeat / GatewayLimits.pageBeats : heartbeat
        response.body = ResponseBody { writer in
            let queue = EventQueue(startingAt: position, heartbeat: forPage ? "event: beat\ndata:" : ": heartbeat")
            let pump = Task {
                do {
                    try await ticket.run(on: context.connection) {
                        try await context.amongStreams {
                            try await queue.pump(stream, heartbeat: pause, while: isWelcome)
                        }
                    }
                } catch { queue.fail(error) }
            }
            defer { pump.cancel() }
            try await queue.drain(into: writer)
        }
        return response
    }

    private static func template(_ text: String) throws -> Template {
        let json = try JSONParser.parse(Array(text.utf8))
        do {
            return try TemplateJSON.template(json)
        } catch {
            throw APIError(error, code: "invalid-template")
        }
    }

    private static func position(_ text: String?, _ name: String) throws(APIError) -> Position? {
        guard let text else { return nil }
        guard let position = Position(text) else {
            throw .malformed("\(name) is a position such as 12.0, not '\(text.prefix(64))'")
        }
        return position
    }
}
