import Testing

@testable import Gateways
@testable import HTTPServer
@testable import TestGateway

@Suite("Slow clients")
struct SlowClientTests {
    @Test("many slow form uploads from one address do not block its other requests")
    func slowForms() async throws {
        try await withServer(configured: { $0.connections = 16 }) { client in
            var slow: [RawConnection] = []
            for _ in 0..<30 {
                let connection = try await client.connect()
                try await connection.send(
                    RawClient.head(
                        "POST", "/login", headers: ["Content-Length": "1000"], body: nil) + "name=")
                slow.append(connection)
            }
            #expect(try await client.get("/livez").status == 200)
            #expect(try await client.get("/").status == 200)
            for connection in slow { try? await connection.close() }
        }
    }
}
