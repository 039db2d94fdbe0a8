import WebBasics

/// A handler's view of the connection of its request. Usable from any task.
package struct Connection: Sendable {
    let line: HandlerLine
    /// The address at the connection's other end, which may be a proxy's.
    let peer: IPAddress?
    /// Whether the client uses TLS with this server.
    let isEncrypted: Bool
    private let open: OpenConnection?
    private let connections: OpenConnections?

    init(
        line: HandlerLine = HandlerLine(connection: nil, number: 0), peer: IPAddress? = nil, isEncrypted: Bool = false,
        open: OpenConnection? = nil, among connections: OpenConnections? = nil
    ) {
        self.line = line
        self.peer = peer
        self.isEncrypted = isEncrypted
        self.open = open
        self.connections = connections
    }

    /// Whether the client's address has its full share of connections without this one. Then no request may stay open on it.
    var isExtra: Bool { open?.isExtra ?? false }

    /// Whether the client is no trusted proxy, and no browser's request with this id has arrived at this server.
    func lacksRequest(_ id: String) -> Bool {
        open?.isProxy == false && connections?.arrivals.lacks(id, at: .now) == true
    }

    /// Notes the client for whom a proxy sends a request; nil once the request is answered.
    func note(client: IPAddress?) {
        if let open { connections?.note(open, bears: client) }
    }

    /// Notes the bytes of the events that wait to be written. This may end the connection.
    package func note(backlog bytes: Int) {
        if let open { connections?.noteBacklog(bytes, open) }
    }

    /// The task's result. The task is cancelled when the client hangs up or the caller is cancelled.
    package func whileConnected<T: Sendable>(_ task: Task<T, any Error>) async throws -> T {
        line.send(.watch { task.cancel() })
        return try await withTaskCancellationHandler {
            try await task.value
        } onCancel: {
            task.cancel()
        }
    }

    /// Calls exactly one of the closures once it is known whether the response has arrived. Call this last before you return the response.
    /// The closures run on the connection's thread, and must not block it.
    package func expectReply(delivered: @escaping @Sendable () -> Void, lost: @escaping @Sendable () -> Void) {
        line.send(.input(.expect(ExpectedReply(delivered: delivered, lost: lost))))
    }

    /// Ends the connection without a response, or without the rest of it.
    package func close() { line.send(.input(.abort)) }
}
