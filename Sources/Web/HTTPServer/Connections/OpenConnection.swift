import Synchronization

/// The state of one connection that others need to know. Usable from any thread. `HTTPConnection` updates it.
final class OpenConnection: Sendable {
    enum Phase: Equatable {
        /// The server answers a request, and does not wait for the client.
        case served
        /// There is no request.
        case idle(since: ConnectionTime)
        /// The server waits for the client, which has begun to send a request or to read a response.
        case awaited(since: ConnectionTime)
    }

    /// The bytes that a connection keeps in memory.
    struct Buffers {
        /// Responses that the socket has not taken.
        var unsent = 0
        /// Events that wait behind them.
        var backlog = 0
        /// The current request's head, and input that no handler has read.
        var input = 0

        var bytes: Int { unsent + backlog + input }
    }

    /// Ends the connection, from any thread.
    let close: @Sendable () -> Void
    /// Whether the peer is a trusted proxy.
    let isProxy: Bool
    private struct State {
        var phase = Phase.idle(since: .now)
        var address: String?
        var buffers = Buffers()
        var isExtra = false
    }

    private let state = Mutex(State())

    init(isProxy: Bool, close: @escaping @Sendable () -> Void) {
        self.isProxy = isProxy
        self.close = close
    }

    var id: ObjectIdentifier { ObjectIdentifier(self) }

    var phase: Phase {
        get { state.withLock { $0.phase } }
        set { state.withLock { $0.phase = newValue } }
    }

    /// The network of the client; nil for a proxy's connection without a request. `OpenConnections` sets it.
    var address: String? {
        get { state.withLock { $0.address } }
        set { state.withLock { $0.address = newValue } }
    }

    /// `OpenConnections` sets these.
    var buffers: Buffers {
        get { state.withLock { $0.buffers } }
        set { state.withLock { $0.buffers = newValue } }
    }

    /// Whether the client's address has its full share of connections without this one. Then this one serves a single request, which may not wait.
    var isExtra: Bool {
        get { state.withLock { $0.isExtra } }
        set { state.withLock { $0.isExtra = newValue } }
    }
}

extension OpenConnection.Phase {
    /// A client that has just connected or been answered may send a request at any moment. After this time, its connection counts as idle.
    private static let pause = Duration.seconds(5)

    /// The order in which connections can end, the smallest first: those that are idle for a while, then those that keep the server waiting, then
    /// those that were active a moment ago. Nil for a connection that must stay.
    func dispensability(at now: ConnectionTime) -> (Int, ConnectionTime)? {
        switch self {
        case .idle(let since): (now - since > Self.pause ? 0 : 2, since)
        case .awaited(let since): (1, since)
        case .served: nil
        }
    }
}
