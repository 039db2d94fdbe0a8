import Glibc

/// One end of a TCP or UDP exchange, over IPv4 or IPv6.
public struct SocketAddress: Hashable, Sendable, CustomStringConvertible {
    /// The IP address, most significant byte first. IPv4 has 4 bytes, and IPv6 has 16.
    /// At a socket for both families, an IPv4 peer has an IPv4-mapped address of 16 bytes.
    public let bytes: [UInt8]
    public let port: UInt16
    /// The value of `sin6_scope_id`, which selects the network interface for link-local IPv6. Other addresses have 0.
    private let scope: UInt32

    /// Parses a numeric IPv4 or IPv6 address, and fails for other text. It asks no name server, so it is safe on a loop.
    public init?(ip: String, port: UInt16) {
        // The resolver alone would also accept short forms such as `127.1`.
        var unused = in_addr()
        guard ip.contains(":") || inet_pton(AF_INET, ip, &unused) == 1,
            let address = try? Self.lookUp(ip, port: port, flags: AI_NUMERICHOST).first
        else { return nil }
        self = address
    }

    /// The addresses of a name or an IP address, the preferred one first. There is at least one.
    /// The thread waits for the name server, so a call on a loop would stall all of that loop's connections.
    /// - Parameter inAllFamilies: whether a name also gives addresses of a family that only the loopback interface has. Then `localhost`
    ///   usually begins with `::1`, so pass true only if you try every address.
    public static func resolve(
        _ host: String, port: UInt16, inAllFamilies: Bool = false
    ) throws(SocketError) -> [SocketAddress] {
        if let address = SocketAddress(ip: host, port: port) { return [address] }
        return try lookUp(host, port: port, flags: inAllFamilies ? 0 : AI_ADDRCONFIG)
    }

    /// The text form of `bytes`, such as `127.0.0.1` or `::1`.
    public var ip: String {
        var text = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
        inet_ntop(family, bytes, &text, socklen_t(INET6_ADDRSTRLEN))
        return String(decoding: text.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
    }

    public var description: String { family == AF_INET ? "\(ip):\(port)" : "[\(ip)]:\(port)" }

    private static func lookUp(_ host: String, port: UInt16, flags: CInt) throws(SocketError) -> [SocketAddress] {
        // C would see only the text before a zero byte.
        guard !host.utf8.contains(0) else { throw failure(EAI_NONAME) }
        var hints = addrinfo()
        hints.ai_flags = flags | AI_NUMERICSERV
        hints.ai_socktype = CInt(SOCK_STREAM.rawValue)
        var first: UnsafeMutablePointer<addrinfo>?
        let result = getaddrinfo(host, String(port), &hints, &first)
        guard result == 0, let first else { throw failure(result) }
        defer { freeaddrinfo(first) }
        let addresses = sequence(first: first) { $0.pointee.ai_next }.compactMap { SocketAddress($0.pointee.ai_addr) }
        guard !addresses.isEmpty else { throw failure(EAI_NONAME) }
        return addresses
    }

    private static func failure(_ result: CInt) -> SocketError {
        SocketError(code: EHOSTUNREACH, reason: String(cString: gai_strerror(result)))
    }

    // MARK: - Conversion to and from `sockaddr`

    var family: CInt { bytes.count == 4 ? AF_INET : AF_INET6 }

    /// Nil unless the pointer leads to a `sockaddr_in` or a `sockaddr_in6`.
    init?(_ pointer: UnsafeRawPointer?) {
        guard let pointer else { return nil }
        switch CInt(pointer.loadUnaligned(as: sa_family_t.self)) {
        case AF_INET:
            let address = pointer.loadUnaligned(as: sockaddr_in.self)
            bytes = withUnsafeBytes(of: address.sin_addr) { Array($0) }
            port = UInt16(bigEndian: address.sin_port)
            scope = 0
        case AF_INET6:
            let address = pointer.loadUnaligned(as: sockaddr_in6.self)
            bytes = withUnsafeBytes(of: address.sin6_addr) { Array($0) }
            port = UInt16(bigEndian: address.sin6_port)
            scope = address.sin6_scope_id
        default: return nil
        }
    }

    /// The address to which a socket is bound, if it is an IP address.
    static func local(of descriptor: CInt) -> SocketAddress? {
        var storage = sockaddr_storage()
        var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
        return withUnsafeMutablePointer(to: &storage) { storage in
            let result = storage.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                getsockname(descriptor, $0, &length)
            }
            return result == 0 ? SocketAddress(storage) : nil
        }
    }

    /// Builds a temporary `sockaddr` for a system call. It is valid until `body` returns.
    func withSystemAddress<Result>(_ body: (UnsafePointer<sockaddr>, socklen_t) -> Result) -> Result {
        func pass<Address>(_ address: Address) -> Result {
            withUnsafePointer(to: address) { pointer in
                pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                    body($0, socklen_t(MemoryLayout<Address>.size))
                }
            }
        }
        guard family == AF_INET6 else {
            var address = sockaddr_in()
            address.sin_family = sa_family_t(AF_INET)
            address.sin_port = port.bigEndian
            withUnsafeMutableBytes(of: &address.sin_addr) { $0.copyBytes(from: bytes) }
            return pass(address)
        }
        var address = sockaddr_in6()
        address.sin6_family = sa_family_t(AF_INET6)
        address.sin6_port = port.bigEndian
        address.sin6_scope_id = scope
        withUnsafeMutableBytes(of: &address.sin6_addr) { $0.copyBytes(from: bytes) }
        return pass(address)
    }
}
