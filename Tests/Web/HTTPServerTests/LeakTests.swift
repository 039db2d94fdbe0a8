import CMemory
import Foundation
import HTTPMessages
import Testing

@testable import HTTPServer
@testable import TestGateway

/// Tests/Leaks does the same with a whole server, with TLS, and with many more connections.
@Suite("Connections that have ended")
struct LeakTests {
    private static let count = 50
    /// Each request leaves its connection at another stage.
    private static let requests = [
        "", "GET / HT", "POST /body HTTP/1.1\r\nHost: h\r\nContent-Length: 9\r\n\r\nhalf",
        "GET /wait HTTP/1.1\r\nHost: h\r\n\r\n", "GET /stream HTTP/1.1\r\nHost: h\r\n\r\n",
        "GET / HTTP/1.1\r\nHost: h\r\n\r\n", "nonsense\r\n\r\n",
    ]

    @Sendable private static func respond(_ request: Request, _ connection: Connection) async throws -> Response {
        @Sendable func waitForHangUp() async throws {
            // A cancelled `Task.sleep` would keep its memory until its time is over.
            let (nothing, source) = AsyncStream<Never>.makeStream()
            defer { source.finish() }
            try await connection.whileConnected(Task { for await _ in nothing {} })
        }
        switch request.uri.path {
        case "/body": _ = try await request.body.collect(upTo: 9)
        case "/wait": try await waitForHangUp()
        case "/stream": return Response(status: .ok, body: ResponseBody { _ in try await waitForHangUp() })
        default: break
        }
        return .text("ok\n")
    }

    private static func descriptors() throws -> Int {
        try FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd").count
    }

    /// A client that closes with an unread response resets its connection. The others send a FIN.
    private static func visitAllStages(_ client: RawClient) async throws {
        for request in requests {
            let open = try (0..<count).map { _ in try DeafClient(port: client.port, sending: request) }
            try await client.settle()
            for deaf in open { deaf.close() }
        }
        try await client.settle()
    }

    @Test("leave neither descriptors nor memory behind, at whatever stage they end")
    func nothingStays() async {
        // No other test may allocate in the process meanwhile.
        await #expect(processExitsWith: .success) {
            try await withListener(responder: Self.respond) { client in
                // Each loop opens a spare descriptor with its first connection.
                for _ in try ServerLoop.all.get() { _ = try await client.get("/") }
                try await client.settle()
                let descriptors = try Self.descriptors()
                var before: Int?
                // Tables and the allocator's caches grow at first. A leak grows in every round.
                try await eventually("a round that leaves less than 16 bytes for each connection of a stage") {
                    try await Self.visitAllStages(client)
                    try await eventually("closed descriptors") { try Self.descriptors() <= descriptors }
                    let used = mallinfo2().uordblks
                    return exchange(&before, with: used).map { used - $0 < 16 * Self.count } ?? false
                }
            }
        }
    }
}
