import Glibc

/// A bound TCP socket. The kernel queues its clients until a `TCPListener` accepts them. `TCPListener.close` closes the descriptor.
///
/// A service manager may hold the same socket. Then connections wait in its queue while the server restarts.
public struct ListeningSocket: Sendable {
    public let descriptor: CInt
    /// The bound address. If port 0 was asked for, it has the port that the system chose.
    public let address: SocketAddress

    /// - Parameters:
    ///   - backlog: the maximum number of connections that wait to be accepted. The default is the kernel's own limit.
    ///   - forcesDualStack: whether `::` accepts IPv4 even if the machine sets `net.ipv6.bindv6only`. By default, Linux accepts it anyway.
    public init(at wanted: SocketAddress, backlog: CInt = 4_096, forcesDualStack: Bool = false) throws(SocketError) {
        let descriptor = try openSocket(family: wanted.family, type: SOCK_STREAM.rawValue)
        // Connections of an earlier server may still linger at the port.
        setOption(SO_REUSEADDR, at: SOL_SOCKET, of: descriptor, to: 1)
        if forcesDualStack, wanted.family == AF_INET6 {
            setOption(IPV6_V6ONLY, at: IPPROTO_IPV6, of: descriptor, to: 0)
        }
        guard wanted.withSystemAddress({ bind(descriptor, $0, $1) }) == 0, listen(descriptor, backlog) == 0,
            let address = SocketAddress.local(of: descriptor)
        else {
            let error = SocketError()
            close(descriptor)
            throw error
        }
        self.descriptor = descriptor
        self.address = address
    }

    /// Wraps a descriptor that a service manager passed to this process. Fails if it is not a listening IPv4 or IPv6 socket.
    public init?(inherited descriptor: CInt) {
        var isListening: CInt = 0
        var length = socklen_t(MemoryLayout<CInt>.size)
        getsockopt(descriptor, SOL_SOCKET, SO_ACCEPTCONN, &isListening, &length)
        guard isListening != 0, let address = SocketAddress.local(of: descriptor) else { return nil }
        self.descriptor = descriptor
        self.address = address
    }
}
