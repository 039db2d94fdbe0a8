import HTTPMessages
import NIOCore
import NIOEmbedded
import NIOHTTPTypes
import Testing

@testable import Gateways
@testable import HTTPServer
@testable import TestGateway

@Suite("Slow clients")
struct SlowClientTests {
    @Test("one that sends or reads a little now and then is too slow, and a phone with a bad line is not")
    func speed() {
        var speed = MinimumSpeed()
        let half = TimeAmount.nanoseconds(speed.period.nanoseconds / 2)
        let phone = [0, speed.bytes].map { speed.isMissed(after: half, moving: $0) }
        #expect(phone == [false, false], "nothing for a minute, and then it goes on")
        let holder = [10, 10].map { speed.isMissed(after: half, moving: $0) }
        #expect(holder == [false, true])
    }

    private final class Errors: ChannelInboundHandler {
        typealias InboundIn = HTTPRequestPart
        var seen: [any Error] = []
        func errorCaught(context: ChannelHandlerContext, error: any Error) { seen.append(error) }
    }

    private func send(_ part: HTTPRequestPart, to channel: EmbeddedChannel, after time: TimeAmount) throws {
        channel.read()
        channel.embeddedEventLoop.advanceTime(by: time)
        try channel.writeInbound(part)
    }

    @Test("a body that comes a byte at a time is not waited for for ever")
    func slowBody() throws {
        let errors = Errors()
        let channel = EmbeddedChannel()
        try channel.pipeline.syncOperations.addHandlers([ClientWatch(OpenConnections(limit: 10)), errors])
        try channel.connect(to: SocketAddress(ipAddress: "192.0.2.1", port: 1)).wait()
        try send(
            .head(HTTPRequest(method: .post, scheme: "http", authority: "a", path: "/")), to: channel, after: .zero)
        for _ in 0..<11 { try send(.body(ByteBuffer(string: "a")), to: channel, after: .seconds(10)) }
        #expect(errors.seen.isEmpty && channel.isActive)
        try send(.body(ByteBuffer(string: "a")), to: channel, after: .seconds(10))
        #expect(errors.seen.count == 1 && errors.seen.first is ClientWatch.SlowBody)
        channel.embeddedEventLoop.advanceTime(by: .seconds(5))
        #expect(!channel.isActive)
    }

    @Test("time in which the server does not read counts for nobody")
    func busyServer() throws {
        let errors = Errors()
        let channel = EmbeddedChannel()
        try channel.pipeline.syncOperations.addHandlers([ClientWatch(OpenConnections(limit: 10)), errors])
        try channel.connect(to: SocketAddress(ipAddress: "192.0.2.1", port: 1)).wait()
        try send(
            .head(HTTPRequest(method: .post, scheme: "http", authority: "a", path: "/")), to: channel, after: .zero)
        for _ in 0..<20 {
            channel.embeddedEventLoop.advanceTime(by: .seconds(100))
            try send(.body(ByteBuffer(string: "a")), to: channel, after: .seconds(1))
        }
        #expect(errors.seen.isEmpty && channel.isActive)
    }

    @Test("a client that waits until it may send its body is not slow")
    func waitsForServer() throws {
        let errors = Errors()
        let channel = EmbeddedChannel()
        try channel.pipeline.syncOperations.addHandlers([ClientWatch(OpenConnections(limit: 10)), errors])
        try channel.connect(to: SocketAddress(ipAddress: "192.0.2.1", port: 1)).wait()
        try send(
            .head(HTTPRequest(method: .post, scheme: "http", authority: "a", path: "/")), to: channel, after: .zero)
        channel.read()
        channel.embeddedEventLoop.advanceTime(by: .seconds(200))
        try channel.writeOutbound(HTTPResponsePart.head(HTTPResponse(status: .continue)))
        try send(.body(ByteBuffer(string: "a")), to: channel, after: .seconds(1))
        #expect(errors.seen.isEmpty)
    }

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
