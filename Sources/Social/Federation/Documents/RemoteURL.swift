/// Checks URLs in the documents of other instances, before anything is stored or fetched.
enum RemoteURL {
    private static let maximumBytes = 1_024

    /// Whether the text is an https URL of a public host. It has no port and no user, because one host must have one spelling: rules for hosts depend
    /// on that.
    static func isValid(_ url: String) -> Bool {
        guard url.utf8.count <= maximumBytes, url.hasPrefix("https://"), url.utf8.allSatisfy(isAllowed) else {
            return false
        }
        return isHost(url.dropFirst(8).prefix { !"/?#".contains($0) }.lowercased())
    }

    /// Visible characters of ASCII, without those that some readers of URLs interpret differently.
    static func isAllowed(_ byte: UInt8) -> Bool {
        (0x21...0x7E).contains(byte) && !"\"<>\\^`{|}".utf8.contains(byte)
    }

    /// Whether the text is the name of a host in lower case. Addresses such as `127.0.0.1` are none.
    static func isHost(_ host: String) -> Bool {
        let labels = host.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
        let isWritten = labels.allSatisfy { label in
            !label.isEmpty && label.count <= 63 && label.allSatisfy { isLetter($0) || isDigit($0) || $0 == hyphen }
        }
        // The last label of a name never begins with a digit, and that of an address always does.
        return isWritten && host.utf8.count <= 253 && labels.last?.first.map(isDigit) == false
    }

    /// Whether both URLs are valid, and belong to the same instance.
    static func areOfOneHost(_ one: String, _ other: String) -> Bool {
        isValid(one) && isValid(other) && RemotePerson.host(of: one) == RemotePerson.host(of: other)
    }

    /// The URL without `#` and what follows it. Such a part names something within a document.
    static func document(of url: String) -> String { String(url.prefix { $0 != "#" }) }

    static let hyphen = UInt8(ascii: "-")
    static func isLetter(_ byte: UInt8) -> Bool { (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte) }
    static func isDigit(_ byte: UInt8) -> Bool { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) }
}

/// The full name of a remote actor, such as `bea@b.example`.
struct FullName: Hashable, Sendable, CustomStringConvertible {
    private static let maximumBytes = 128

    let user: String
    /// In lower case.
    let host: String

    var description: String { "\(user)@\(host)" }

    /// - Parameter text: may begin with `@` or `acct:`.
    /// - Returns: nil for a name that no instance would give.
    init?(_ text: String) {
        let name = text.hasPrefix("acct:") ? text.dropFirst(5) : text.drop { $0 == "@" }
        let parts = name.split(separator: "@", omittingEmptySubsequences: false)
        guard parts.count == 2 else { return nil }
        self.init(user: String(parts[0]), host: parts[1].lowercased())
    }

    init?(user: String, host: String) {
        let parts = user.lowercased().utf8.split(omittingEmptySubsequences: false) { ".-".utf8.contains($0) }
        let isName = parts.first?.isEmpty == false && parts.last?.isEmpty == false
        let isWritten = parts.allSatisfy { part in
            part.allSatisfy { RemoteURL.isLetter($0) || RemoteURL.isDigit($0) || $0 == UInt8(ascii: "_") }
        }
        guard isName, isWritten, user.utf8.count <= Self.maximumBytes, RemoteURL.isHost(host) else { return nil }
        self.user = user
        self.host = host
    }

    /// Whether the name is that of the same person. Instances ignore upper and lower case in names.
    func isSame(as other: FullName) -> Bool { host == other.host && user.lowercased() == other.user.lowercased() }
}
