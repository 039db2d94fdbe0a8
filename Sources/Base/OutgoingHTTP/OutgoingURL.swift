import WebBasics

/// The address of a request, such as `https://push.example/a?b`.
public struct OutgoingURL: Hashable, Sendable, CustomStringConvertible {
    public let isSecure: Bool
    /// The host in lower case. An IPv6 address has no brackets.
    public let host: String
    public let port: Int
    /// The path and the query as they are sent. The text begins with a slash.
    public let target: String

    public static let byteLimit = 2_048

    /// Returns nil unless the text is a complete http or https address with the characters of RFC 3986, without a user name, password or fragment.
    public init?(_ text: String) {
        guard text.utf8.count <= Self.byteLimit, let end = text.firstRange(of: "://") else { return nil }
        switch text[..<end.lowerBound].lowercased() {
        case "https": isSecure = true
        case "http": isSecure = false
        default: return nil
        }
        let rest = text[end.upperBound...]
        let authority = rest.prefix { $0 != "/" && $0 != "?" }
        guard let (host, port) = Self.parts(of: authority, defaultPort: isSecure ? 443 : 80) else { return nil }
        self.host = host
        self.port = port
        let target = rest[authority.endIndex...]
        guard target.utf8.allSatisfy(Self.isInTarget) else { return nil }
        self.target = target.hasPrefix("/") ? String(target) : "/\(target)"
    }

    private init(_ other: OutgoingURL, target: String) {
        isSecure = other.isSecure
        host = other.host
        port = other.port
        self.target = target
    }

    /// Another address at the same server.
    /// - Parameter target: begins with a slash, and is already percent-encoded.
    public func with(target: String) -> OutgoingURL { OutgoingURL(self, target: target) }

    private static func parts(of authority: Substring, defaultPort: Int) -> (host: String, port: Int)? {
        let isBracketed = authority.hasPrefix("[")
        let end =
            isBracketed ? authority.firstIndex(of: "]").map(authority.index(after:)) : authority.firstIndex(of: ":")
        guard !isBracketed || end != nil else { return nil }
        let (name, rest) = (authority[..<(end ?? authority.endIndex)], authority[(end ?? authority.endIndex)...])
        let host = name.trimmingPrefix("[").prefix { $0 != "]" }.lowercased()
        guard isBracketed ? IPAddress(host)?.isVersion4 == false : isHost(host) else { return nil }
        if rest.isEmpty { return (host, defaultPort) }
        guard rest.hasPrefix(":"), rest.utf8.dropFirst().allSatisfy(isDigit), let port = UInt16(rest.dropFirst()),
            port > 0
        else { return nil }
        return (host, Int(port))
    }

    private static func isHost(_ host: String) -> Bool {
        let labels = host.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
        return host.utf8.count <= 253
            && labels.allSatisfy { label in
                (1...63).contains(label.count)
                    && label.allSatisfy { isLetter($0) || isDigit($0) || $0 == 0x2d || $0 == 0x5f }
            }
    }

    static func isLetter(_ byte: UInt8) -> Bool {
        (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte | 0x20)
    }
    static func isDigit(_ byte: UInt8) -> Bool { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) }
    private static let marks = Set("/?%-._~!$&'()*+,;=:@".utf8)
    static func isInTarget(_ byte: UInt8) -> Bool { isLetter(byte) || isDigit(byte) || marks.contains(byte) }

    /// Whether the host is a name. IP addresses are not, in any spelling, such as `127.1` and `0x7f000001`: no top-level domain begins with a digit.
    var hasName: Bool {
        !host.contains(":") && host.split(separator: ".").last?.utf8.first.map(Self.isLetter) ?? false
    }

    /// The value of the `Host` header. It contains the port only if that is not the usual one.
    public var authority: String {
        let name = host.contains(":") ? "[\(host)]" : host
        return port == (isSecure ? 443 : 80) ? name : "\(name):\(port)"
    }

    /// For example `https://push.example`.
    public var origin: String { "\(isSecure ? "https" : "http")://\(authority)" }
    public var description: String { origin + target }
}
