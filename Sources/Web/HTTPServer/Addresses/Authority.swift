import WebBasics

/// The value of a `Host` header: a name or an address, and perhaps a port.
struct Authority: Equatable, Sendable {
    /// The host in lower case. An IPv6 address has no brackets.
    let host: String
    let port: Int?
    /// Nil if the host is a name.
    let address: IPAddress?

    /// Nil for a text that no browser would send.
    init?(_ text: some StringProtocol) {
        // Each request needs this several times, and bytes are much faster than characters.
        let bytes = text.utf8.map(\.asciiLowercased)
        let (colon, isBracketed) = (UInt8(ascii: ":"), bytes.first == UInt8(ascii: "["))
        var name: ArraySlice<UInt8>
        let rest: ArraySlice<UInt8>
        if isBracketed {
            guard let end = bytes.firstIndex(of: UInt8(ascii: "]")) else { return nil }
            (name, rest) = (bytes[1..<end], bytes[(end + 1)...])
        } else {
            name = bytes.prefix { $0 != colon }
            rest = bytes[name.endIndex...]
            // A dot at the end only marks the name as complete.
            if name.last == UInt8(ascii: ".") { name.removeLast() }
        }
        guard (1...253).contains(name.count), name.allSatisfy(Self.isPlain), isBracketed == name.contains(colon) else {
            return nil
        }
        host = String(decoding: name, as: UTF8.self)
        let endsInDigit = name.last.map { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) } ?? false
        address = isBracketed || endsInDigit ? IPAddress(host) : nil
        guard !isBracketed || address != nil else { return nil }
        if rest.isEmpty {
            port = nil
        } else {
            guard rest.first == colon, let number = UInt16(String(decoding: rest.dropFirst(), as: UTF8.self)) else {
                return nil
            }
            port = Int(number)
        }
    }

    private static func isPlain(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"),
            UInt8(ascii: "."), UInt8(ascii: "_"), UInt8(ascii: ":"):
            true
        default: false
        }
    }

    /// Whether the host is neither an IP address nor `localhost`.
    var isDomain: Bool { address == nil && !isLoopback }

    /// Whether this host always means the client's own machine.
    var isLoopback: Bool { address?.isLoopback ?? (host == "localhost" || host.hasSuffix(".localhost")) }
}
