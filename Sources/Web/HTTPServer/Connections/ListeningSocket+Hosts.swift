import Glibc
import StarlingSockets

extension ListeningSocket {
    /// Opens a port.
    /// - Parameter port: 0 for any free one.
    package init(host: String, port: Int) throws(GatewayError) {
        do {
            try self.init(at: SocketAddress.of(host, port: port))
        } catch {
            if error.code == EADDRINUSE { throw .portInUse(host: host, port: port) }
            throw .cannotBind(host: host, port: port, reason: "\(error)")
        }
    }

    /// Takes a socket that was open before this process began. Nil if it does not listen at this address.
    ///
    /// A service manager may hold the same socket. Then the port stays open between the end of one server and the start of the next, and connections
    /// wait in its queue meanwhile.
    package init?(open descriptor: CInt, host: String, port: Int) {
        self.init(inherited: descriptor)
        guard address == (try? SocketAddress.of(host, port: port)) else { return nil }
    }
}
