import HTTPMessages
import ServerLogging
import StarlingSockets
import Synchronization

/// A port at which HTTP is answered, with the limits for every connection.
package struct HTTPListener: Sendable {
    package typealias Responder = @Sendable (Request, Connection) async throws -> Response

    private final class Running: Sendable {
        let port = Mutex<ServedPort?>(nil)
    }

    private let running = Running()
    package let host: String
    /// The port, or 0 for any free one.
    package let port: Int
    /// A socket that already listens. If nil, `run` opens the port.
    package let socket: ListeningSocket?
    /// The open connections, which all listeners of one server share.
    package let connections: OpenConnections
    /// How long open requests may take to end once the listener stops.
    package let stopTimeout: Duration
    package let responder: Responder
    /// If nil, the port is not encrypted.
    package let certificate: WebCertificate?
    /// Answers clients that do not use TLS although there is a certificate.
    package let plainResponder: Responder
    package let openRequests: OpenRequests
    package let logger: Logger
    /// Whether handlers run on the threads that read the connections, on half of them. That saves two changes of threads for each request, but a
    /// handler that computes or blocks delays all connections of its thread.
    package var runsHandlersOnLoops = false

    package init(
        host: String, port: Int, socket: ListeningSocket? = nil, connections: OpenConnections,
        stopTimeout: Duration,
        responder: @escaping Responder, certificate: WebCertificate? = nil,
        plainResponder: Responder? = nil, openRequests: OpenRequests, logger: Logger
    ) {
        self.host = host
        self.port = port
        self.socket = socket
        self.connections = connections
        self.stopTimeout = stopTimeout
        self.responder = responder
        self.certificate = certificate
        self.plainResponder = plainResponder ?? { _, _ in PlainPort.refusal(nil) }
        self.openRequests = openRequests
        self.logger = logger
    }

    /// Calls `done` once each thread that serves connections has had a turn.
    package static func passThroughLoops(_ done: @escaping @Sendable () -> Void) {
        @Sendable func pass(_ loops: ArraySlice<ServerLoop>) {
            guard let first = loops.first else { return done() }
            first.events.execute { pass(loops.dropFirst()) }
        }
        // Without loops, `run` fails.
        pass(((try? ServerLoop.all.get()) ?? [])[...])
    }

    /// Returns when no upload or download moves any more, or after `GatewayLimits.stopTransferSeconds`, and ends those that have stalled.
    /// The listener serves everybody meanwhile. Call this before a planned stop.
    package func finishTransfers() async {
        openRequests.announceStop()
        await running.port.withLock { $0 }?.finishTransfers()
    }

    /// Serves until the task is cancelled, then lets requests in progress end and returns.
    /// - Parameter onReady: called once with the port on which it listens.
    /// - Throws: `GatewayError` if it cannot listen.
    package func run(onReady: @escaping @Sendable (_ port: Int) async -> Void) async throws {
        var loops: [ServerLoop]
        do {
            loops = try ServerLoop.all.get()
        } catch {
            throw GatewayError.cannotBind(host: host, port: port, reason: "\(error)")
        }
        if runsHandlersOnLoops { loops.removeLast(loops.count / 2) }
        let socket = try socket ?? ListeningSocket(host: host, port: port)
        let served = ServedPort(self, at: socket, on: loops)
        running.port.withLock { $0 = served }
        defer { running.port.withLock { $0 = nil } }
        let accepting = served.open()
        let (cancellation, cancel) = AsyncStream<Never>.makeStream()
        await withTaskCancellationHandler {
            await onReady(Int(socket.address.port))
            for await _ in cancellation {}
        } onCancel: {
            openRequests.stop()
            cancel.finish()
        }
        await served.close(accepting)
    }
}
