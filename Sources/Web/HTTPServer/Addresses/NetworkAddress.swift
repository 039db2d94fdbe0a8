import Glibc
import NIOCore
import WebBasics

/// An IP address. IPv4 addresses are stored in their IPv6 form (`::ffff:192.0.2.1`), so that a client has the same address by both protocols.
package struct NetworkAddress: Hashable, Sendable, CustomStringConvertible {
    /// The address is stored in two halves, because async functions can damage a UInt128 (Swift 6.3).
    private let (high, low): (UInt64, UInt64)
    fileprivate var bits: UInt128 { UInt128(high) << 64 | UInt128(low) }

    fileprivate init(bits: UInt128) {
        (high, low) = (UInt64(truncatingIfNeeded: bits >> 64), UInt64(truncatingIfNeeded: bits))
    }

    /// Nil if the text is not an address.
    package init?(_ text: some StringProtocol) {
        let text = String(text)
        var (four, six) = (UInt32(0), UInt128(0))
        if inet_pton(AF_INET, text, &four) == 1 {
            self.init(version4: four)
        } else if inet_pton(AF_INET6, text, &six) == 1 {
            self.init(bits: UInt128(bigEndian: six))
        } else {
            return nil
        }
    }

    /// Nil for a socket without an IP address. Reads the address without converting it to text, because every request needs this.
    package init?(_ address: SocketAddress?) {
        switch address?.protocol {
        case .inet: self.init(version4: Self.load(4, of: address))
        case .inet6: self.init(bits: UInt128(bigEndian: Self.load(8, of: address)))
        default: return nil
        }
    }

    /// - version4: in network byte order.
    private init(version4: UInt32) { self.init(bits: 0xffff << 32 | UInt128(UInt32(bigEndian: version4))) }

    /// Reads the address, which follows family and port in `sockaddr_in`, and also the flow information in `sockaddr_in6`.
    private static func load<T: FixedWidthInteger & BitwiseCopyable>(_ offset: Int, of address: SocketAddress?) -> T {
        address?.withSockAddr { pointer, _ in
            UnsafeRawPointer(pointer).loadUnaligned(fromByteOffset: offset, as: T.self)
        } ?? 0
    }

    var isVersion4: Bool { bits >> 32 == 0xffff }
    /// Whether this is the machine itself: 127.0.0.0/8 or ::1.
    package var isLoopback: Bool { bits == 1 || bits >> 24 == 0xffff7f }

    /// The network by which clients are counted. With IPv6, one home or customer has a whole /64 network.
    package var network: String {
        isVersion4 ? description : "\(NetworkAddress(bits: bits & (UInt128.max << 64)))/64"
    }

    package var description: String {
        var bytes = stride(from: 120, through: 0, by: -8).map { UInt8(truncatingIfNeeded: bits >> $0) }
        if isVersion4 { bytes.removeFirst(12) }
        var text = [CChar](repeating: 0, count: 46)
        inet_ntop(isVersion4 ? AF_INET : AF_INET6, bytes, &text, 46)
        return String(decoding: text.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }
}

/// A network such as 10.0.0.0/8, or a single address.
struct AddressRange: Hashable, Sendable {
    private let first: NetworkAddress
    /// The number of bits at the end in which the network's addresses differ.
    private let freeBits: Int

    init?(_ text: some StringProtocol) {
        let halves = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
        guard let address = NetworkAddress(halves[0]) else { return nil }
        let width = halves[0].contains(":") ? 128 : 32
        var length = width
        if halves.count == 2 {
            guard let number = Int(halves[1]), (0...width).contains(number) else { return nil }
            length = number
        }
        freeBits = width - length
        first = NetworkAddress(bits: (address.bits >> freeBits) << freeBits)
    }

    func contains(_ address: NetworkAddress) -> Bool { (address.bits ^ first.bits) >> freeBits == 0 }
}
