import Glibc
import NIOCore

/// A port that is open for connections, even if nobody accepts them yet.
///
/// A service manager may hold the same socket. Then the port stays open between the end of one server and the start of the next, and connections wait
/// in its queue meanwhile.
package struct ListeningSocket: Sendable {
    /// The code that accepts connections also closes this socket.
    package let descriptor: CInt

    /// The maximum number of connections that wait to be accepted. The kernel's own limit is 4,096, too.
    static let backlog: CInt = 4_096

    /// Opens a port.
    /// - Parameter port: 0 for any free one.
    package init(host: String, port: Int) throws(GatewayError) {
        let address: SocketAddress
        do {
            address = try SocketAddress.of(host, port: port)
        } catch {
            throw .cannotBind(host: host, port: port, reason: "\(error)")
        }
        let kind = CInt(SOCK_STREAM.rawValue) | CInt(SOCK_CLOEXEC.rawValue)
        let descriptor = socket(address.protocol.rawValue, kind, 0)
        guard descriptor >= 0 else { throw Self.failure(host, port) }
        var one: CInt = 1
        // Take the port even if connections of an earlier server still linger there.
        setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &one, socklen_t(MemoryLayout<CInt>.size))
        let isBound = address.withSockAddr { bind(descriptor, $0, socklen_t($1)) == 0 }
        guard isBound, listen(descriptor, Self.backlog) == 0 else {
            let failure = Self.failure(host, port)
            close(descriptor)
            throw failure
        }
        self.descriptor = descriptor
    }

    /// Restores the length of the queue, which NIO shortens when it takes a socket.
    func widen() { listen(descriptor, Self.backlog) }

    private static func failure(_ host: String, _ port: Int) -> GatewayError {
        if errno == EADDRINUSE { return .portInUse(host: host, port: port) }
        return .cannotBind(host: host, port: port, reason: String(cString: strerror(errno)))
    }

    /// Takes a socket that was open before this process began. Nil if it does not listen at this address.
    package init?(open descriptor: CInt, host: String, port: Int) {
        var isListening: CInt = 0
        var length = socklen_t(MemoryLayout<CInt>.size)
        guard getsockopt(descriptor, SOL_SOCKET, SO_ACCEPTCONN, &isListening, &length) == 0, isListening == 1,
            let wanted = try? SocketAddress.of(host, port: port),
            Self.address(of: descriptor) == wanted
        else { return nil }
        self.descriptor = descriptor
    }

    static func address(of descriptor: CInt) -> SocketAddress? {
        var storage = sockaddr_storage()
        var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
        let isKnown = withUnsafeMutablePointer(to: &storage) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { getsockname(descriptor, $0, &length) == 0 }
        }
        guard isKnown else { return nil }
        let family = CInt(storage.ss_family)
        return withUnsafePointer(to: &storage) { pointer in
            switch family {
            case AF_INET:
                pointer.withMemoryRebound(to: sockaddr_in.self, capacity: 1) { SocketAddress($0.pointee) }
            case AF_INET6:
                pointer.withMemoryRebound(to: sockaddr_in6.self, capacity: 1) { SocketAddress($0.pointee) }
            default: nil
            }
        }
    }
}
