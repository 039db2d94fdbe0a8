import HTTPMessages
import ServerLogging
import StarlingSockets
import Synchronization
import Timeouts
import WebBasics

/// A listener while it runs: accepts connections, starts their handlers, and ends them when the server stops.
final class ServedPort: Sendable {
    /// How long a stopping server still answers clients that have just connected or are about to ask. A handshake on a busy machine takes a while.
    private static let grace = Duration.seconds(1)

    private struct State {
        /// A connection stays here until its socket has closed and its handler has returned.
        var connections: [ObjectIdentifier: HTTPConnection] = [:]
        var accepted = 0
        var onEmpty: CheckedContinuation<Void, Never>?
        var hasReportedTLS = false
    }

    let listener: HTTPListener
    private let socket: ListeningSocket
    private let loops: [ServerLoop]
    private let state = Mutex(State())

    /// - Parameter loops: at least one.
    init(_ listener: HTTPListener, at socket: ListeningSocket, on loops: [ServerLoop]) {
        self.listener = listener
        self.socket = socket
        self.loops = loops
    }

    // MARK: - Connections

    func open() -> TCPListener {
        TCPListener(socket, on: loops[0].events, limit: listener.connections.limit) { [self] result in
            switch result {
            case .success(let accepted): serve(accepted)
            case .failure(let error):
                listener.logger.warning("new connections wait at port \(socket.address.port): \(error)")
            }
        } onRecovery: { [self] in
            listener.logger.notice("port \(socket.address.port) accepts new connections again")
        }
    }

    private func serve(_ accepted: AcceptedSocket) {
        let peer = accepted.peer.flatMap { IPAddress(bytes: $0.bytes) }
        let connection = state.withLock { state in
            state.accepted &+= 1
            let connection = HTTPConnection(from: peer, at: self, on: loops[state.accepted % loops.count])
            state.connections[ObjectIdentifier(connection)] = connection
            return connection
        }
        connection.post { $0.open(accepted) }
    }

    func remove(_ connection: HTTPConnection) {
        state.withLock { state in
            state.connections[ObjectIdentifier(connection)] = nil
            return state.connections.isEmpty ? state.onEmpty.take() : nil
        }?.resume()
    }

    /// See `HTTPListener.finishTransfers()`.
    func finishTransfers() async {
        var watch = TransferWatch<ObjectIdentifier>(at: .now)
        var open = await transfers()
        guard !open.isEmpty else { return }
        listener.logger.notice(
            "the stop waits up to \(GatewayLimits.stopTransferSeconds) s for uploads and downloads: \(open.count)")
        while watch.mustWait(for: open, at: .now) {
            // The kernel reports no acknowledgements, so it must be asked.
            guard await Task.pause(for: .milliseconds(200)) else { return }
            open = await transfers()
        }
        if !open.isEmpty { listener.logger.notice("the stop goes on despite unfinished transfers: \(open.count)") }
        // Otherwise `close` would wait for these a second time.
        let stalled = watch.stalled(at: .now)
        for connection in connections where stalled.contains(ObjectIdentifier(connection)) {
            connection.post { $0.cancel() }
        }
    }

    private func transfers() async -> [ObjectIdentifier: Transfer] {
        await withTaskGroup(of: (ObjectIdentifier, Transfer?).self) { group in
            for connection in connections {
                group.addTask { (ObjectIdentifier(connection), await connection.transfer) }
            }
            var found: [ObjectIdentifier: Transfer] = [:]
            for await (id, transfer) in group { found[id] = transfer }
            return found
        }
    }

    /// Closes the port, and returns when all connections have ended.
    func close(_ accepting: TCPListener) async {
        await withCheckedContinuation { done in accepting.close { done.resume() } }
        let stopping = Task {
            try await Task.sleep(for: min(Self.grace, listener.stopTimeout))
            for connection in connections { connection.post { $0.stop() } }
            try await Task.sleep(for: listener.stopTimeout - Self.grace)
            for connection in connections { connection.post { $0.cancel() } }
        }
        defer { stopping.cancel() }
        await withCheckedContinuation { done in
            state.withLock { state in
                if state.connections.isEmpty { done.resume() } else { state.onEmpty = done }
            }
        }
    }

    private var connections: [HTTPConnection] { state.withLock { Array($0.connections.values) } }

    // MARK: - Handlers

    /// - Parameter body: nil if the handler must fetch it from the connection.
    func startHandler(
        _ head: HTTPRequest, body: [UInt8]?, on connection: Connection, executor: LoopTasks?
    ) -> Task<Void, Never> {
        let handle: @Sendable () async -> Void = { [self] in
            let body = body.map(RequestBody.init(bytes:)) ?? RequestBody(source: connection.line.read)
            let last = (try? await answer(Request(head: head, body: body), on: connection)) ?? .abort
            connection.note(client: nil)
            connection.line.send(.last(last))
        }
        // A task with a preference takes a lock at each `await`, even if the preference is nil.
        guard let executor else { return Task(operation: handle) }
        return Task(executorPreference: executor, operation: handle)
    }

    /// Returns the input that completes the response.
    private func answer(_ request: Request, on connection: Connection) async throws -> HTTPConnectionState.Input {
        let isPlain = listener.certificate != nil && !connection.isEncrypted
        var response = try await (isPlain ? listener.plainResponder : listener.responder)(request, connection)
        // The connection ends if the server stops, if the client's address has too many, or if the client should have used TLS.
        if listener.openRequests.isStopping || connection.isExtra || isPlain { response.headers[.connection] = "close" }
        guard case .parts(let produce) = response.body.content else { return .respond(response) }
        connection.line.send(.input(.respond(response)))
        if request.method != .head { try await produce(connection.line) }
        return .endResponse
    }

    // MARK: - The log

    /// Reports only the first client, because strangers try TLS at every port that they can reach.
    func reportTLSWithoutCertificate() {
        guard !state.withLock({ exchange(&$0.hasReportedTLS, with: true) }) else { return }
        listener.logger.notice(
            "a client used https:// at port \(socket.address.port), which has no certificate: only http:// works there")
    }
}
