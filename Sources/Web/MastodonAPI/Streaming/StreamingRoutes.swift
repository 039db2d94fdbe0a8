import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import StarlingCollections

/// Sends news as it happens, by server-sent events or by WebSocket.
struct StreamingRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        routes.table.on(.get, "/api/v1/streaming/health", .discovery, by: .shared) { _ in .text("OK") }
        routes.on(.get, "/api/v1/streaming", by: .shared) { call in
            guard call.context.asksForWebSocket else {
                throw APIError(
                    .badRequest, "malformed", "Unknown channel requested: connect by WebSocket, or to streaming/user")
            }
            return try await webSocket(call, call.parameters["stream"])
        }
        for path in [
            "user", "user/notification", "public", "public/local", "public/remote", "hashtag", "hashtag/local",
            "list", "direct",
        ] {
            routes.on(.get, "/api/v1/streaming/\(path)", by: .shared) { call in
                let onlyMedia = path.hasPrefix("public") && call.parameters.flag("only_media")
                let name = path.replacing("/", with: ":") + (onlyMedia ? ":media" : "")
                if call.context.asksForWebSocket { return try await webSocket(call, name) }
                return serverSentEvents(
                    call,
                    try StreamName(
                        name, tag: call.parameters["tag"], list: call.parameters["list"], for: call, relationships))
            }
        }
    }

    private func serverSentEvents(_ call: Call, _ stream: StreamName) -> Response {
        var response = Response(
            status: .ok,
            headers: [.contentType: "text/event-stream", .cacheControl: "no-store", .proxyBuffering: "no"])
        guard call.context.request.method != .head else { return response }
        response.body = ResponseBody { writer in
            let ticket = try openRequests.enter(.stream, for: call.context.caller.name)
            let outlet = StreamOutlet(
                connection: call.context.connection, access: await StreamAccess(of: call.user, to: parts.microblog))
            // A line for a comment ends with one newline. Two would end an event, which some clients then fail to read.
            let thump = Array(":thump\n".utf8)
            outlet.send(thump)
            let client = StreamClient(of: call)
            let place = streams.table.add(
                .init(client: client, outlet: outlet), to: .init(stream: stream, reader: call.reader))
            defer { streams.table.remove(place) }
            let beating = Task {
                _ = try? await ticket.run(on: call.context.connection) { () async throws -> Void in
                    while true {
                        // Heartbeats show clients and proxies that the stream is open.
                        try await Task.sleep(for: self.heartbeat)
                        outlet.sendAhead(thump)
                    }
                }
                outlet.finish()
            }
            defer { beating.cancel() }
            let making = Task { await PersonalEvents(parts: parts).run(for: outlet, in: call.context) }
            defer { making.cancel() }
            try await outlet.drain { try await writer.write($0) }
        }
        return response
    }

    /// - Parameter name: the first stream, or nil if the client names its streams later.
    private func webSocket(_ call: Call, _ name: String?) async throws -> Response {
        let ticket = try openRequests.enter(.stream, for: call.context.caller.name)
        let access = await StreamAccess(of: call.user, to: parts.microblog)
        return try call.context.webSocket { socket in
            let session = StreamSession(parts: parts, call: call, socket: socket, access: access)
            // It is outside the group, because the end of the connection must not wait for a commit.
            let making = Task { await session.makePersonalEvents() }
            defer { making.cancel() }
            _ = try? await ticket.run(on: call.context.connection) {
                await withThrowingTaskGroup(of: Void.self) { group in
                    group.addTask { await session.listen(beginningWith: name) }
                    group.addTask { try await session.write() }
                    group.addTask {
                        while true {
                            // Pings are the heartbeats here.
                            try await Task.sleep(for: self.heartbeat)
                            guard access.holds else { return }
                            socket.ping()
                        }
                    }
                    // The first task that ends also ends the others.
                    _ = try? await group.next()
                    socket.close(isStopping: self.openRequests.leadsListenersAway)
                    group.cancelAll()
                }
            }
        }
    }
}
