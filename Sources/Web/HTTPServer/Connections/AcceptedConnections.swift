import HTTPMessages
import ServerLogging
import NIOCore
import NIOPosix
import ServiceLifecycle

/// Accepts connections at a socket, and handles each in its own task.
///
/// Hummingbird's `Server` does this, too, but only at a port that it opens itself.
struct AcceptedConnections<Child: ServerChildChannel>: Service {
    let socket: ListeningSocket
    let child: Child
    let connections: OpenConnections
    let logger: Logger
    let onReady: @Sendable (_ port: Int) async -> Void

    init(
        at socket: ListeningSocket, _ connections: OpenConnections, _ child: Child, logger: Logger,
        onReady: @escaping @Sendable (Int) async -> Void
    ) {
        self.socket = socket
        self.connections = connections
        self.child = child
        self.logger = logger
        self.onReady = onReady
    }

    /// Runs until a graceful shutdown, and then until the connections have ended.
    func run() async throws {
        let listening = try await listen()
        await withGracefulShutdownHandler {
            await onReady(listening.channel.localAddress?.port ?? 0)
            await withDiscardingTaskGroup { group in
                do {
                    try await listening.executeThenClose { accepted in
                        for try await connection in accepted {
                            group.addTask { await child.handle(value: connection, logger: logger) }
                        }
                    }
                } catch {
                    logger.error("no connections are accepted any more: \(error)")
                }
            }
        } onGracefulShutdown: {
            Self.close(listening.channel)
            connections.endSoon()
        }
    }

    /// Stops accepting connections, and then closes the listener. NIO ends the process if a connection is set up after its listener has closed.
    private static func close(_ listener: any Channel) {
        let loops = Array(MultiThreadedEventLoopGroup.singleton.makeIterator())
        // Event loops perform their tasks in order. A new connection goes twice to its own loop and back, and each round waits for one such trip.
        // The third round is a reserve, in case NIO adds a trip.
        var isSetUp = listener.setOption(ChannelOptions.autoRead, value: false)
        for _ in 1...3 {
            isSetUp = isSetUp.flatMap {
                EventLoopFuture.andAllComplete(loops.map { $0.submit {} }, on: listener.eventLoop)
            }
        }
        isSetUp.whenComplete { _ in listener.close(promise: nil) }
    }

    private func listen() async throws -> NIOAsyncChannel<Child.Value, Never> {
        // The task that takes the accepted connections waits behind all busy ones. The listener must not stop accepting meanwhile.
        let backlog = Int(ListeningSocket.backlog)
        let channel = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .serverChannelInitializer { [limit = connections.limit] channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(AcceptLimit(limit))
                }
            }
            .childChannelOption(ChannelOptions.allowRemoteHalfClosure, value: true)
            .bind(
                socket.descriptor, serverBackPressureStrategy: .init(lowWatermark: backlog, highWatermark: 2 * backlog)
            ) { [child, logger] in child.setup(channel: $0, logger: logger) }
        socket.widen()
        return channel
    }
}
