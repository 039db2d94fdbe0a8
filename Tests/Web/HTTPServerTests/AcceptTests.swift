import HTTPMessages
import ServerLogging
import StarlingSockets
import Testing

@testable import HTTPServer
@testable import TestGateway

@Suite("Accepting connections", .timeLimit(.minutes(5)))
struct AcceptTests {
    /// Opens a port at which `count` connections wait.
    private func port(withWaiting count: Int) async throws -> (ListeningSocket, [RawConnection]) {
        let socket = try ListeningSocket(host: "127.0.0.1", port: 0)
        var waiting: [RawConnection] = []
        for _ in 0..<count { waiting.append(try await RawConnection.open(port: Int(socket.address.port))) }
        return (socket, waiting)
    }

    @Test("all waiting connections are accepted in one turn of the event loop, because a busy server's turns are long")
    func allAtOnce() async throws {
        let (socket, waiting) = try await port(withWaiting: 120)
        let loop = try ServerLoop.all.get()[0].events
        let (events, source) = AsyncStream.makeStream(of: String.self)
        let listener = TCPListener(socket, on: loop) { _ in
            source.yield("accepted")
            loop.execute { source.yield("next turn") }
        }
        for await event in events.prefix(120) { #expect(event == "accepted") }
        listener.close()
        for connection in waiting { try await connection.close() }
    }

    @Test("no more connections are accepted than the limit allows, and the others follow when these end")
    func limit() async throws {
        let (socket, waiting) = try await port(withWaiting: 30)
        let connections = OpenConnections(limit: 10, share: 10)
        let listener = HTTPListener(
            host: "127.0.0.1", port: 0, socket: socket, connections: connections, stopTimeout: .seconds(1),
            responder: { _, _ in .text("ok\n") }, openRequests: OpenRequests(), logger: .silent)
        for connection in waiting { try await connection.send(RawClient.head("GET", "/", headers: [:], body: nil)) }
        let running = Task { try await listener.run { _ in } }
        for first in [0, 10, 20] {
            for connection in waiting[first..<first + 10] { #expect(await connection.read(until: "ok\n") != nil) }
            try await RawClient(port: 0).settle()
            #expect(connections.count == 10)
            for connection in waiting[first..<first + 10] { try await connection.close() }
        }
        running.cancel()
        try await running.value
    }
}
