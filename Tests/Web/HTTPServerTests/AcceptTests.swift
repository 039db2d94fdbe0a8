import HTTPMessages
import ServerLogging
import NIOCore
import NIOPosix
import Synchronization
import Testing

@testable import HTTPServer
@testable import TestGateway

@Suite("Accepting connections", .timeLimit(.minutes(5)))
struct AcceptTests {
    /// Counts a listener's connections, and the turns of the event loop in which it accepts them.
    private final class TurnCounter: ChannelInboundHandler, Sendable {
        typealias InboundIn = Never
        let count = Atomic(0)
        let connections = Atomic(0)

        func channelReadComplete(context: ChannelHandlerContext) {
            count.add(1, ordering: .relaxed)
            context.fireChannelReadComplete()
        }
    }

    /// Hands each accepted connection to the test.
    private struct Child: ServerChildChannel {
        struct Value: ServerChildChannelValue { let channel: any Channel }

        let turns: TurnCounter
        let accepted: AsyncStream<any Channel>.Continuation

        func setup(channel: any Channel, logger: Logger) -> EventLoopFuture<Value> {
            if turns.connections.add(1, ordering: .relaxed).oldValue == 0 {
                _ = channel.parent?.pipeline.addHandler(turns, position: .first)
            }
            return channel.eventLoop.makeSucceededFuture(Value(channel: channel))
        }

        func handle(value: Value, logger: Logger) async { accepted.yield(value.channel) }
    }

    /// Starts a listener at a port where `waiting` connections already wait.
    private func withListener(
        limit: Int, waiting: Int, _ body: (AsyncStream<any Channel>, TurnCounter, RawClient) async throws -> Void
    ) async throws {
        let socket = try ListeningSocket(host: "127.0.0.1", port: 0)
        let client = RawClient(port: try #require(ListeningSocket.address(of: socket.descriptor)?.port))
        var connections: [RawConnection] = []
        for _ in 0..<waiting { connections.append(try await client.connect()) }
        let (accepted, source) = AsyncStream.makeStream(of: (any Channel).self)
        let turns = TurnCounter()
        let listener = AcceptedConnections(
            at: socket, OpenConnections(limit: limit), Child(turns: turns, accepted: source),
            logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }, onReady: { _ in })
        let running = Task { try await listener.run() }
        defer { running.cancel() }
        try await body(accepted, turns, client)
        for connection in connections { try? await connection.close() }
    }

    @Test("all waiting connections are accepted in one turn of the event loop, because a busy server's turns are long")
    func allAtOnce() async throws {
        try await withListener(limit: 1_000, waiting: 120) { accepted, turns, _ in
            for await channel in accepted.prefix(120) { channel.close(promise: nil) }
            let count = turns.count.load(ordering: .relaxed)
            #expect(count <= 1)
        }
    }

    @Test("no more connections are accepted than the limit allows, and the others follow when these end")
    func limit() async throws {
        try await withListener(limit: 10, waiting: 30) { accepted, turns, client in
            var all: [any Channel] = []
            for await channel in accepted {
                all.append(channel)
                guard all.count.isMultiple(of: 10) else { continue }
                try await client.settle()
                let count = turns.connections.load(ordering: .relaxed)
                #expect(count == all.count)
                for channel in all.suffix(10) { try await channel.close() }
                if all.count == 30 { break }
            }
        }
    }
}
