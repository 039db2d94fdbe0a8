import HTTPServer
import NIOCore
import NIOPosix

/// Sends UDP datagrams to single addresses and multicast groups. It receives none.
package struct DatagramSender: Sendable {
    /// The maximum number of bytes in a datagram over IPv4.
    static let longest = 65_507

    private let channel: any Channel

    /// - Throws: `GatewayError` if the system gives no socket.
    package init() async throws {
        do {
            channel = try await DatagramBootstrap(group: MultiThreadedEventLoopGroup.singleton)
                .bind(to: SocketAddress.of("0.0.0.0", port: 0)).get()
            // Routers do not forward these datagrams.
            try await (channel as? any SocketOptionProvider)?.setIPMulticastTTL(1).get()
        } catch {
            throw GatewayError.cannotBind(host: "0.0.0.0", port: 0, reason: "\(error)")
        }
    }

    /// - Throws: the system's error. Usually, there is no route to the address.
    func send(_ bytes: [UInt8], to address: SocketAddress) async throws {
        let data = channel.allocator.buffer(bytes: bytes)
        try await channel.writeAndFlush(AddressedEnvelope(remoteAddress: address, data: data))
    }

    package func close() async { try? await channel.close() }
}
