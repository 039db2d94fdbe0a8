import Glibc
import HTTPServer
import StarlingSockets

/// Sends UDP datagrams to single addresses and multicast groups. It receives none.
package struct DatagramSender: Sendable {
    /// The maximum number of bytes in a datagram over IPv4.
    static let longest = 65_507

    private let socket: DatagramSocket

    /// - Throws: if the system gives no socket.
    package init() throws(GatewayError) {
        do {
            socket = try DatagramSocket()
        } catch {
            throw .cannotBind(host: "0.0.0.0", port: 0, reason: "\(error)")
        }
    }

    /// Waits while the kernel's buffer is full.
    /// - Throws: the system's error. Usually, there is no route to the address.
    func send(_ bytes: [UInt8], to address: SocketAddress) async throws {
        while true {
            do {
                return try socket.send(bytes, to: address)
            } catch  where error.code == EAGAIN {
                try await Task.sleep(for: .milliseconds(1))
            }
        }
    }
}
