import Glibc

/// Sends UDP datagrams over IPv4, to single addresses and multicast groups. It never blocks, and any thread may use it.
public final class DatagramSocket: Sendable {
    private let descriptor: CInt

    public init() throws(SocketError) {
        descriptor = try openSocket(family: AF_INET, type: SOCK_DGRAM.rawValue | SOCK_NONBLOCK.rawValue)
        // Routers must not forward multicast datagrams.
        setOption(IP_MULTICAST_TTL, at: IPPROTO_IP, of: descriptor, to: 1)
    }

    deinit { close(descriptor) }

    /// - Throws: the system's error. `EAGAIN` means that the kernel's buffer is full, and that a later attempt can succeed.
    public func send(_ bytes: [UInt8], to address: SocketAddress) throws(SocketError) {
        let error = address.withSystemAddress { sendto(descriptor, bytes, bytes.count, 0, $0, $1) < 0 ? errno : 0 }
        guard error == 0 else { throw SocketError(code: error) }
    }
}
