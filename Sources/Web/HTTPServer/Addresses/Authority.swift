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
        var rest = Substring(text)
        var isBracketed = false
        if rest.hasPrefix("["), let end = rest.firstIndex(of: "]") {
            isBracketed = true
            host = rest[rest.index(after: rest.startIndex)..<end].lowercased()
            rest = rest[rest.index(after: end)...]
        } else {
            let name = rest.prefix { $0 != ":" }
            rest = rest.dropFirst(name.count)
            // A dot at the end only marks the name as complete.
            host = (name.hasSuffix(".") ? name.dropLast() : name).lowercased()
        }
        address = IPAddress(host)
        guard !host.isEmpty, isBracketed == host.contains(":"), !isBracketed || address != nil,
            host.utf8.count <= 253, host.utf8.allSatisfy(Self.isPlain)
        else { return nil }
        if rest.isEmpty {
            port = nil
        } else {
            guard let number = UInt16(rest.dropFirst()), rest.hasPrefix(":") else { return nil }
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

    /// Whether this host always means the client's own machine.
    var isLoopback: Bool { address?.isLoopback ?? (host == "localhost" || host.hasSuffix(".localhost")) }
}
