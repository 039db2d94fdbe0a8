#if canImport(Glibc)
import Glibc
#endif

/// An IPv4 or IPv6 address. An IPv4 address is stored in its IPv6 form (`::ffff:192.0.2.1`), because a socket may use
/// either form. So both spellings are equal, and count as IPv4.
public struct IPAddress: Hashable, Sendable, CustomStringConvertible {
    /// The address is stored in two halves, because async functions can damage a UInt128 (Swift 6.3).
    private let (high, low): (UInt64, UInt64)
    var bits: UInt128 { UInt128(high) << 64 | UInt128(low) }

    init(bits: UInt128) {
        high = UInt64(truncatingIfNeeded: bits >> 64)
        low = UInt64(truncatingIfNeeded: bits)
    }

    /// - Parameter version4: the address in network byte order.
    private init(version4: UInt32) { self.init(bits: 0xffff << 32 | UInt128(UInt32(bigEndian: version4))) }

    /// Returns nil for names, and for spellings that only some programs read, such as `127.1`.
    public init?(_ text: String) {
        // C reads only up to the first 0.
        guard !text.utf8.contains(0) else { return nil }
        var (four, six) = (UInt32(0), UInt128(0))
        if inet_pton(AF_INET, text, &four) == 1 {
            self.init(version4: four)
        } else if inet_pton(AF_INET6, text, &six) == 1 {
            self.init(bits: UInt128(bigEndian: six))
        } else {
            return nil
        }
    }

    /// Returns nil unless there are 4 or 16 bytes, in network order.
    public init?(bytes: [UInt8]) {
        guard bytes.count == 4 || bytes.count == 16 else { return nil }
        let prefix: UInt128 = bytes.count == 4 ? 0xffff : 0
        self.init(bits: bytes.reduce(prefix) { $0 << 8 | UInt128($1) })
    }

    /// Returns nil for a socket address of another family.
    public init?(socketAddress address: UnsafePointer<sockaddr>) {
        let bytes = UnsafeRawPointer(address)
        // The address follows the family and the port. In IPv6, it also follows the flow information.
        switch Int32(address.pointee.sa_family) {
        case AF_INET: self.init(version4: bytes.loadUnaligned(fromByteOffset: 4, as: UInt32.self))
        case AF_INET6: self.init(bits: UInt128(bigEndian: bytes.loadUnaligned(fromByteOffset: 8, as: UInt128.self)))
        default: return nil
        }
    }

    public var isVersion4: Bool { bits >> 32 == 0xffff }

    /// Whether the address belongs to this machine alone: 127.0.0.0/8 or ::1.
    public var isLoopback: Bool { bits == 1 || bits >> 24 == 0xffff7f }

    /// Whether the address is for private networks (RFC 1918, 4193), or behind a carrier's NAT (RFC 6598).
    public var isPrivate: Bool { Self.privateRanges.contains { $0.contains(self) } }

    private static let privateRanges = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "fc00::/7"]
        .compactMap { AddressRange($0) }

    /// 4 or 16 bytes in network order.
    public var bytes: [UInt8] { withUnsafeBytes(of: bits.bigEndian) { Array($0[(isVersion4 ? 12 : 0)...]) } }

    /// The address in its shortest form.
    public var description: String {
        if isVersion4 { return dottedQuad }
        var text = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
        inet_ntop(AF_INET6, bytes, &text, socklen_t(text.count))
        return String(decoding: text.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    /// Each request needs this several times, and `inet_ntop` goes through `sprintf`.
    private var dottedQuad: String {
        String(unsafeUninitializedCapacity: 15) { text in
            var count = 0
            func append(_ byte: UInt8) {
                text[count] = byte
                count += 1
            }
            for shift in stride(from: 24, through: 0, by: -8) {
                let number = UInt8(truncatingIfNeeded: low >> shift)
                if number >= 100 { append(UInt8(ascii: "0") + number / 100) }
                if number >= 10 { append(UInt8(ascii: "0") + number / 10 % 10) }
                append(UInt8(ascii: "0") + number % 10)
                if shift > 0 { append(UInt8(ascii: ".")) }
            }
            return count
        }
    }

    /// The network that counts as one client. With IPv6, a home or customer usually has a whole /64 network.
    public var network: String { isVersion4 ? description : "\(IPAddress(bits: UInt128(high) << 64))/64" }
}
