import HTTPMessages
import ServerLogging
import StarlingSockets
import Synchronization

@testable import HTTPServer
@testable import TestGateway

/// Runs a listener with one responder and no routes, and stops it after the test.
func withListener(
    stopTimeout: Duration = .seconds(60), responder: @escaping HTTPListener.Responder,
    _ test: (RawClient) async throws -> Void
) async throws {
    let socket = try ListeningSocket(host: "127.0.0.1", port: 0)
    let listener = HTTPListener(
        host: "127.0.0.1", port: 0, socket: socket, connections: OpenConnections(limit: 1_000),
        stopTimeout: stopTimeout, responder: responder, openRequests: OpenRequests(), logger: .silent)
    let running = Task { try await listener.run { _ in } }
    defer { running.cancel() }
    try await test(RawClient(port: Int(socket.address.port)))
    running.cancel()
    try await running.value
}

/// Words by which a handler and its test tell each other how far they are.
final class Notes: Sendable {
    private let counts = Mutex<[String: Int]>([:])

    func add(_ word: String) { counts.withLock { $0[word, default: 0] += 1 } }
    func count(_ word: String) -> Int { counts.withLock { $0[word] ?? 0 } }

    func wait(for word: String, times: Int = 1) async throws {
        try await eventually("\(word), \(times) times") { count(word) >= times }
    }
}
