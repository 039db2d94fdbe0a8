import NIOCore
import WebBasics

extension IPAddress {
    /// Nil for a socket without an IP address. Every request needs this, so it does not convert the address to text.
    init?(_ socket: SocketAddress?) {
        guard let address = socket?.withSockAddr({ pointer, _ in IPAddress(socketAddress: pointer) }) else {
            return nil
        }
        self = address
    }
}
