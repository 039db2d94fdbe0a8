import Foundation

/// The full name of a user, such as `bea@b.example`. Its host has the one spelling that instances use among themselves.
package struct Handle: Hashable, Sendable, CustomStringConvertible {
    static let userBytes = 128

    package let user: String
    /// In lower case and in ASCII.
    package let host: String

    package var description: String { "\(user)@\(host)" }

    /// Reads a handle in a document of another instance.
    /// - Parameter text: may begin with `@` or `acct:`.
    /// - Returns: nil for a name that no instance would give.
    package init?(_ text: String) {
        let name = text.hasPrefix("acct:") ? text.dropFirst(5) : text.drop { $0 == "@" }
        let parts = name.split(separator: "@", omittingEmptySubsequences: false)
        guard parts.count == 2 else { return nil }
        self.init(user: String(parts[0]), host: parts[1].lowercased())
    }

    /// Reads a handle as people type it, such as `@amt@Bücher.example` or `acct:bea@b.example`.
    package init?(written text: Substring) {
        func isAt(_ character: Character) -> Bool { character == "@" || character == "\u{FF20}" }
        var name = text.prefix(5).lowercased() == "acct:" ? text.dropFirst(5) : text
        while name.last == "/" { name.removeLast() }
        let parts = name.drop(while: isAt).split(omittingEmptySubsequences: false, whereSeparator: isAt)
        guard parts.count == 2 else { return nil }
        self.init(user: parts[0], writtenHost: parts[1])
    }

    package init?(user: Substring, writtenHost: Substring) {
        guard let host = Self.host(written: writtenHost) else { return nil }
        self.init(user: String(user), host: host)
    }

    package init?(user: String, host: String) {
        guard let first = user.utf8.first, let last = user.utf8.last, first.isOfName, last.isOfName,
            user.utf8.count <= Self.userBytes, user.utf8.allSatisfy(\.isOfRemoteName), Self.isHost(host)
        else { return nil }
        self.user = user
        self.host = host
    }

    /// Whether the name is that of the same person. Instances ignore upper and lower case in names.
    package func isSame(as other: Handle) -> Bool { host == other.host && user.lowercased() == other.user.lowercased() }

    /// The host that somebody wrote, as other instances know it: `xn--bcher-kva.example` for `Bücher.example`.
    /// - Returns: nil for names without a dot, addresses such as `127.0.0.1`, and other text.
    package static func host(written text: Substring) -> String? {
        guard text.utf8.count <= 1_024 else { return nil }
        var host = text.lowercased()
        if host.utf8.contains(where: { $0 >= 0x80 }) {
            // `URL` encodes the letters of other scripts. Some become several characters, such as `a/c`, which `isHost` refuses.
            guard host.utf8.allSatisfy({ $0 >= 0x80 || $0.isOfRemoteName }),
                let url = URL(string: "https://\(host)/")?.absoluteString
            else { return nil }
            host = url.dropFirst("https://".count).dropLast().lowercased()
        }
        while host.utf8.last == UInt8(ascii: ".") { host.removeLast() }
        return host.utf8.contains(UInt8(ascii: ".")) && isHost(host) ? host : nil
    }

    /// Whether the text is the name of a host in lower case. Addresses such as `127.0.0.1` are none.
    package static func isHost(_ host: String) -> Bool {
        var (length, isNumber) = (0, false)
        for byte in host.utf8 {
            switch Unicode.Scalar(byte) {
            case "." where length > 0: length = 0
            case "a"..."z", "0"..."9", "-":
                if length == 0 { isNumber = ("0"..."9").contains(Unicode.Scalar(byte)) }
                length += 1
                if length > 63 { return false }
            default: return false
            }
        }
        // The last label of a name never begins with a digit, and that of an address always does.
        return length > 0 && !isNumber && host.utf8.count <= 253
    }
}

extension UInt8 {
    var isOfName: Bool { self == UInt8(ascii: "_") || Unicode.Scalar(self).isASCIIWord }
    /// Names at other instances can have dots and hyphens, too.
    var isOfRemoteName: Bool { isOfName || self == UInt8(ascii: ".") || self == UInt8(ascii: "-") }
}
