import Glibc

/// An IP address. IPv4 addresses are stored in the form of IPv6 (`::ffff:192.0.2.1`), because a socket may use either form.
struct InternetAddress: Hashable, Sendable, CustomStringConvertible {
    /// The address is stored in two halves, because async functions can damage a UInt128 (Swift 6.3).
    private let (high, low): (UInt64, UInt64)
    private var bits: UInt128 { UInt128(high) << 64 | UInt128(low) }

    /// Returns nil for names, and for spellings that only some programs read, such as `127.1`.
    init?(_ text: some StringProtocol) {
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

    /// Returns nil for a socket address of another family.
    init?(_ address: UnsafePointer<sockaddr>) {
        let bytes = UnsafeRawPointer(address)
        switch Int32(address.pointee.sa_family) {
        // The address comes after the family and the port. In IPv6, it also comes after the flow.
        case AF_INET: self.init(version4: bytes.loadUnaligned(fromByteOffset: 4, as: UInt32.self))
        case AF_INET6: self.init(bits: UInt128(bigEndian: bytes.loadUnaligned(fromByteOffset: 8, as: UInt128.self)))
        default: return nil
        }
    }

    /// - version4: the address in network byte order.
    private init(version4: UInt32) { self.init(bits: 0xffff << 32 | UInt128(UInt32(bigEndian: version4))) }
    private init(bits: UInt128) {
        (high, low) = (UInt64(truncatingIfNeeded: bits >> 64), UInt64(truncatingIfNeeded: bits))
    }

    var isVersion4: Bool { bits >> 32 == 0xffff }

    var description: String {
        var bytes = stride(from: 120, through: 0, by: -8).map { UInt8(truncatingIfNeeded: bits >> $0) }
        if isVersion4 { bytes.removeFirst(12) }
        var text = [CChar](repeating: 0, count: 46)
        inet_ntop(isVersion4 ? AF_INET : AF_INET6, bytes, &text, 46)
        return String(decoding: text.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    // MARK: - Public addresses

    /// Whether the address belongs to a machine on the public Internet, by IANA's registries. In IPv6, machines get only addresses of 2000::/3. The
    /// special-purpose blocks of both versions are not public.
    var isPublic: Bool {
        let address = behindTranslator
        guard address.isVersion4 || address.bits >> 125 == 1 else { return false }
        return !Self.special.contains { $0.contains(address) }
    }

    /// The address that counts. Translators pass 64:ff9b::/96 (RFC 6052) on to IPv4, so the IPv4 address in it counts.
    private var behindTranslator: InternetAddress {
        guard bits >> 32 == UInt128(0x64_ff9b) << 64 else { return self }
        return InternetAddress(version4: UInt32(truncatingIfNeeded: bits).bigEndian)
    }

    private struct Block {
        var first: InternetAddress
        var length: Int

        init(_ text: String) {
            let halves = text.split(separator: "/")
            guard let first = InternetAddress(halves[0]), let length = Int(halves[1]) else {
                preconditionFailure("\(text) is written below")
            }
            (self.first, self.length) = (first, first.isVersion4 ? length + 96 : length)
        }

        func contains(_ address: InternetAddress) -> Bool { (address.bits ^ first.bits) >> (128 - length) == 0 }
    }

    /// Blocks that are not public: IANA's special-purpose registries (RFC 6890) without the blocks that can be reached from everywhere, multicast,
    /// and tunnels that lead to an address within the address itself (6to4, Teredo).
    private static let special = [
        "0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12", "192.0.0.0/24",
        "192.0.2.0/24", "192.88.99.0/24", "192.168.0.0/16", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24",
        "224.0.0.0/4", "240.0.0.0/4",
        "2001::/23", "2001:db8::/32", "2002::/16", "3fff::/20",
    ].map(Block.init)
}
