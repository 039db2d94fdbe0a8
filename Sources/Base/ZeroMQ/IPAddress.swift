import WebBasics

#if canImport(Glibc)
import Glibc
#endif

/// An IPv4 or IPv6 address, in any spelling. An IPv4 address in IPv6 notation (`::ffff:192.0.2.1`) counts as IPv4.
public struct IPAddress: Hashable, Sendable, CustomStringConvertible {
    /// 4 or 16 bytes in network order.
    public let bytes: [UInt8]

    /// Returns nil unless there are 4 or 16 bytes.
    public init?(bytes: [UInt8]) {
        guard bytes.count == 4 || bytes.count == 16 else { return nil }
        let isMapped = bytes.starts(with: [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255])
        self.bytes = isMapped ? Array(bytes.dropFirst(12)) : bytes
    }

    /// Returns nil if the text is no address, but a name, for instance.
    public init?(_ text: String) {
        // C reads only up to the first 0.
        guard !text.utf8.contains(0) else { return nil }
        let isVersion6 = text.utf8.contains(UInt8(ascii: ":"))
        var bytes = [UInt8](repeating: 0, count: isVersion6 ? 16 : 4)
        guard inet_pton(isVersion6 ? AF_INET6 : AF_INET, text, &bytes) == 1 else { return nil }
        self.init(bytes: bytes)
    }

    /// The address in its shortest form.
    public var description: String {
        var text = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
        inet_ntop(bytes.count == 16 ? AF_INET6 : AF_INET, bytes, &text, socklen_t(text.count))
        return String(decoding: text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
    }

    /// The network that counts as one client. A home or customer usually has a whole IPv6 network with 2^64 addresses.
    public var network: String {
        guard bytes.count == 16, let first = IPAddress(bytes: bytes.prefix(8) + [UInt8](repeating: 0, count: 8)) else {
            return description
        }
        return "\(first)/64"
    }

    /// Whether the address belongs to this machine alone: 127.0.0.0/8 or ::1.
    public var isLoopback: Bool {
        bytes.count == 4 ? bytes[0] == 127 : bytes.dropLast().allSatisfy { $0 == 0 } && bytes[15] == 1
    }
}
