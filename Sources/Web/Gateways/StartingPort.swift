import HTTPServer
import StarlingSockets
import HTTPMessages
import ServerLogging
import Synchronization

/// The HTTP port of a server that waits for the others or reads its data. It is alive, so that no orchestrator restarts it, but not ready.
package final class StartingPort: Sendable {
    private let reason = Mutex("this server looks for the others")
    private let serving = Mutex<Task<Void, any Error>?>(nil)

    package init() {}

    package var isOpen: Bool { serving.withLock { $0 != nil } }

    /// Sets the reason that `/readyz` shows.
    package func report(_ text: String) { reason.withLock { $0 = text } }

    /// Returns once the port answers.
    package func open(host: String, port: Int, certificate: WebCertificateFiles?, logger: Logger) async throws {
        let listener = HTTPListener(
            host: host, port: port, socket: try ListeningSocket(host: host, port: port),
            connections: OpenConnections(limit: 256), stopTimeout: .seconds(1),
            responder: { [self] request, _ in response(to: request) },
            certificate: try certificate.map { try WebCertificate($0, logger: logger) }, openRequests: OpenRequests(),
            logger: logger)
        let (openings, opening) = AsyncStream<Void>.makeStream()
        let task = Task {
            defer { opening.finish() }
            try await listener.run { _ in opening.finish() }
        }
        serving.withLock { $0 = task }
        for await _ in openings {}
    }

    /// Returns once the port is free.
    package func close() async {
        let task = serving.withLock { $0.take() }
        task?.cancel()
        _ = await task?.result
    }

    private func response(to request: Request) -> Response {
        switch request.uri.path {
        case "/livez": .text("ok\n")
        case "/readyz", "/writez", "/stopz":
            .text("[-]started failed: \(reason.withLock { $0 })\nnot ok\n", status: .serviceUnavailable)
        default: Self.unavailable
        }
    }

    static var unavailable: Response {
        var response = Response.text("This server is starting. Try again in a moment.\n", status: .serviceUnavailable)
        response.headers[.retryAfter] = "1"
        return response
    }
}
