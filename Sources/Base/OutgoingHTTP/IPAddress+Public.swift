import WebBasics

extension IPAddress {
    /// Whether the address belongs to a machine on the public Internet, by IANA's registries. In IPv6, machines get only addresses of 2000::/3. The
    /// special-purpose blocks of both versions are not public.
    var isPublic: Bool {
        guard let address = translatedAddress, address.isVersion4 || Self.globalUnicast.contains(address) else {
            return false
        }
        return !Self.special.contains { $0.contains(address) }
    }

    /// The address that counts. Translators pass 64:ff9b::/96 (RFC 6052) on to IPv4, so the IPv4 address in it counts.
    private var translatedAddress: IPAddress? {
        Self.translated.contains(self) ? IPAddress(bytes: Array(bytes.suffix(4))) : self
    }

    private static func block(_ text: String) -> AddressRange {
        guard let block = AddressRange(text) else { preconditionFailure("\(text) is written below") }
        return block
    }

    private static let globalUnicast = block("2000::/3")
    private static let translated = block("64:ff9b::/96")

    /// Blocks that are not public: IANA's special-purpose registries (RFC 6890) without the blocks that can be reached from everywhere, multicast,
    /// and tunnels that lead to an address within the address itself (6to4, Teredo).
    private static let special = [
        "0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12", "192.0.0.0/24",
        "192.0.2.0/24", "192.88.99.0/24", "192.168.0.0/16", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24",
        "224.0.0.0/4", "240.0.0.0/4",
        "2001::/23", "2001:db8::/32", "2002::/16", "3fff::/20",
    ].map(block)
}
