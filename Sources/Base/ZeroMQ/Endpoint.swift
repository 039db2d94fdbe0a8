import WebBasics

#if canImport(Glibc)
import Glibc
#endif

/// An address as users write it, `HOST:PORT`, which can also be converted for libzmq. An IPv6 address is in brackets: `[::1]:7440`.
public struct Endpoint: Hashable, Sendable, CustomStringConvertible {
    /// A sentence that says why a text is no address, and shows the right form.
    public struct Invalid: Error, Equatable, Sendable, CustomStringConvertible {
        public let description: String
    }

    /// A name or an address as it was written, but without brackets. `*` listens on every interface.
    public let host: String
    /// The port; 0 asks for any free port.
    public let port: UInt16

    /// - Parameter host: an IPv6 address may have brackets.
    public init(host: String, port: UInt16) {
        let isBracketed = host.hasPrefix("[") && host.hasSuffix("]")
        self.host = isBracketed ? String(host.dropFirst().dropLast()) : host
        self.port = port
    }

    /// Nil unless the text is `HOST:PORT`.
    public init?(_ text: String) {
        guard let colon = text.utf8.lastIndex(of: UInt8(ascii: ":")), Self.isHost(text[..<colon]) else { return nil }
        let digits = text[text.index(after: colon)...]
        guard !digits.isEmpty, digits.utf8.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }),
            let port = UInt16(digits)
        else { return nil }
        self.init(host: String(text[..<colon]), port: port)
    }

    /// - Parameter listens: whether the address is for listening. Port 0 is valid then, and takes any free port.
    /// - Throws: an error that says what is wrong with the text.
    public init(reading text: String, listens: Bool = false) throws(Invalid) {
        guard let endpoint = Endpoint(text), listens || endpoint.port > 0 else {
            throw Invalid(description: "\"\(text)\" is not HOST:PORT, as in 127.0.0.1:7460\(Self.hint(text))")
        }
        self = endpoint
    }

    /// A hint that says how to correct a text that is no address. It follows an example. Empty if the example is enough.
    public static func hint(_ text: String) -> String {
        let colons = text.utf8.count { $0 == UInt8(ascii: ":") }
        return if text.contains("://") {
            ": remove the text before the host and after the port"
        } else if text.contains(";") {
            ": separate addresses by commas"
        } else if !text.contains("["), text.contains("::") || colons > 4 {
            ": put an IPv6 address in brackets, as in [::1]:7460"
        } else if UInt16(text.drop { $0 == ":" }) != nil {
            ": the host is missing"
        } else if colons == 0 || text.hasSuffix("]") {
            ": the port is missing"
        } else if UInt16(text.split(separator: ":", omittingEmptySubsequences: false).last ?? "") ?? 0 == 0 {
            ": a port is a number from 1 to 65535"
        } else {
            ""
        }
    }

    /// An IPv6 address is in brackets, and may name its interface: `[fe80::1%eth0]`.
    private static func isHost(_ text: Substring) -> Bool {
        guard text.hasPrefix("[") else { return !text.isEmpty && text.utf8.allSatisfy(isHostByte) }
        let parts = text.dropFirst().dropLast().split(separator: "%", maxSplits: 1, omittingEmptySubsequences: false)
        return text.hasSuffix("]") && parts[0].contains(":") && IPAddress(String(parts[0])) != nil
            && parts.dropFirst().allSatisfy { !$0.isEmpty && $0.utf8.allSatisfy(isHostByte) }
    }

    private static func isHostByte(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "."), UInt8(ascii: "-"), UInt8(ascii: "_"),
            UInt8(ascii: "*"):
            true
        default: false
        }
    }

    public var description: String { isVersion6 ? "[\(host)]:\(port)" : "\(host):\(port)" }

    /// The endpoint for `Socket.bind` and `Socket.connect`.
    public var tcp: String { "tcp://\(self)" }

    // MARK: Hosts

    public var isVersion6: Bool { host.utf8.contains(UInt8(ascii: ":")) }

    /// The endpoint in a form that can be compared. Names ignore case and may end in a dot, addresses can be written in many
    /// ways, and `localhost` is 127.0.0.1 and ::1.
    public var normal: Endpoint {
        var name = host.lowercased()
        if name.hasSuffix(".") { name.removeLast() }
        if let address = IPAddress(name) { name = address.description }
        return Endpoint(host: name == "127.0.0.1" || name == "::1" ? "localhost" : name, port: port)
    }

    /// Whether the host means all interfaces of a listener. Nobody can connect to such an address.
    public var isWildcard: Bool { ["*", "0.0.0.0", "::"].contains(normal.host) }

    /// The endpoint for others to connect to: `host` replaces a wildcard.
    public func reachable(at host: String) -> Endpoint { isWildcard ? Endpoint(host: host, port: port) : self }

    /// Whether only this machine can reach the endpoint.
    public var isLoopback: Bool { normal.host == "localhost" || IPAddress(host)?.isLoopback == true }

    /// The endpoint with `localhost` and `*` replaced by addresses: 127.0.0.1, and all interfaces, in both families if the system supports both.
    public var spelledOut: Endpoint {
        if host == "*" { return Endpoint(host: AddressFamily.hasVersion6 ? "::" : "0.0.0.0", port: port) }
        return !isVersion6 && normal.host == "localhost" ? Endpoint(host: "127.0.0.1", port: port) : self
    }

    /// Whether the host is a name that has to be looked up.
    public var isName: Bool { !spelledOut.isVersion6 && IPAddress(spelledOut.host) == nil }

    /// The endpoint with an address instead of a name. This looks the name up once, and blocks until there is an answer.
    public func resolved() throws(ZeroMQError) -> Endpoint {
        guard isName else { return spelledOut }
        for family in AddressFamily.inOrder {
            if let address = address(in: family) { return Endpoint(host: address, port: port) }
        }
        throw ZeroMQError("find the address of host \(host)", code: EADDRNOTAVAIL)
    }

    /// The family of the address, or the one in which a name should be looked up. This never blocks.
    public var family: AddressFamily { isVersion6 ? .version6 : isName ? .ofName(host) : .version4 }

    /// Looks a name up. Returns nil if it has no address in this family.
    func address(in family: AddressFamily) -> String? {
        var hints = addrinfo()
        hints.ai_family = family == .version4 ? AF_INET : AF_INET6
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var found: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(host, nil, &hints, &found) == 0, let first = found else { return nil }
        defer { freeaddrinfo(first) }
        var text = [CChar](repeating: 0, count: Int(NI_MAXHOST))
        let code = getnameinfo(
            first.pointee.ai_addr, first.pointee.ai_addrlen, &text, socklen_t(text.count), nil, 0, NI_NUMERICHOST)
        return code == 0 ? String(decoding: text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self) : nil
    }
}

extension Socket {
    /// Listens at an endpoint. This looks a name up once, and blocks until there is an answer.
    public func bind(to endpoint: Endpoint) throws(ZeroMQError) {
        let endpoint = try endpoint.resolved()
        try set(.version6(endpoint.isVersion6))
        try bind(to: endpoint.tcp)
    }

    /// Begins to connect, and connects again whenever the connection breaks. libzmq looks a name up at every attempt.
    /// - Parameter family: the current value of `endpoint.family`. If it turns out to be wrong, the socket never connects.
    public func connect(to endpoint: Endpoint, by family: AddressFamily) throws(ZeroMQError) {
        try set(.version6(family == .version6))
        try connect(to: endpoint.tcp)
    }
}
