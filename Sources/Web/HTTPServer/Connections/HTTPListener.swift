import Glibc
import HTTPMessages
import ServerLogging
import NIOCore
import NIOHTTP1
import NIOPosix
import ServiceLifecycle

/// The reason why HTTP cannot be served at a port.
package enum GatewayError: Error, Equatable, CustomStringConvertible {
    case portInUse(host: String, port: Int)
    case cannotBind(host: String, port: Int, reason: String)
    /// The sentence names the file, and says what is wrong with it.
    case certificate(String)

    package var description: String {
        switch self {
        case .portInUse(let host, let port): "port \(port) of \(host) is in use by another program"
        case .certificate(let sentence): sentence
        case .cannotBind(let host, let port, let reason): "cannot listen on port \(port) of \(host): \(reason)"
        }
    }
}

/// A port at which HTTP is answered, with the limits for every connection.
package struct HTTPListener: Sendable {
    package typealias Responder = @Sendable (Request, Connection) async throws -> Response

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

    /// Serves until the task is cancelled, then lets requests in progress end and returns.
    /// - Parameter onReady: called once with the port on which it listens.
    /// - Throws: `GatewayError` if it cannot listen.
    package func run(onReady: @escaping @Sendable (_ port: Int) async -> Void) async throws {
        let socket = try socket ?? ListeningSocket(host: host, port: port)
        var configuration = ServiceGroupConfiguration(
            services: [service(at: socket, onReady: onReady)], logger: quietLogger)
        configuration.maximumGracefulShutdownDuration = stopTimeout
        let group = ServiceGroup(configuration: configuration)
        let running = Task { try await group.run() }
        try await withTaskCancellationHandler {
            try await running.value
        } onCancel: {
            openRequests.stop()
            Task { await group.triggerGracefulShutdown() }
        }
    }

    /// Hides Hummingbird's notices about its own start and stop, which are not for our users.
    private var quietLogger: Logger {
        var quiet = logger
        quiet.logLevel = max(logger.logLevel, .warning)
        return quiet
    }

    private func service(at socket: ListeningSocket, onReady: @escaping @Sendable (Int) async -> Void) -> any Service {
        let plain = HTTP1Channel(
            responder: answer,
            configuration: .init(
                additionalChannelHandlers: [
                    ConnectionWatch(), BrowserWatch(connections), ClientWatch(connections), UnreadBody(),
                ],
                idleTimeout: .seconds(Int64(GatewayLimits.idleSeconds)),
                httpDecoderConfiguration: .init(
                    maxHeaderFieldSize: GatewayLimits.headerFieldBytes,
                    maxHeaderListSize: GatewayLimits.headerListBytes, maxHeaderFieldCount: GatewayLimits.headerFields)))
        let check = SchemeCheck(hasCertificate: certificate != nil, connections, logger)
        func accepting(_ child: some ServerChildChannel) -> any Service {
            AcceptedConnections(
                at: socket, connections, CheckedChannel(base: child, check: check), logger: quietLogger,
                onReady: onReady)
        }
        return if let certificate { accepting(certificate.secure(plain)) } else { accepting(plain) }
    }

    @Sendable private func answer(
        _ request: Request, _ writer: consuming ResponseWriter, _ channel: any Channel
    ) async throws {
        let connection = Connection(channel: channel, open: connections.connection(of: channel), among: connections)
        defer { connection.note(client: nil) }
        let isPlain = certificate != nil && !connection.isEncrypted
        var response = try await (isPlain ? plainResponder : responder)(request, connection)
        response.headers[.date] = DateField.now
        response.headers[.server] = "Starling"
        // Nothing more can be read on this connection if the client offered another protocol and we refused it. The connection also ends if the
        // server stops, if the client's address has too many, or if the client should have used TLS.
        let isLast =
            (request.headers[.upgrade] != nil || openRequests.isStopping || connection.isExtra || isPlain)
            && response.status != .switchingProtocols
        if isLast { response.headers[.connection] = "close" }
        do {
            try await writer.write(response: response.head, body: response.body)
        } catch let error as HTTPParserError {
            // Hummingbird would answer the original error with a second response.
            throw BrokenRequest(error: error)
        }
        if isLast { channel.close(mode: .output, promise: nil) }
    }

    /// The rest of a request could not be read while its response was being written.
    private struct BrokenRequest: Error {
        let error: HTTPParserError
    }
}
