import BlogText

/// Checks URLs in the documents of other instances, before anything is stored or fetched.
enum RemoteURL {
    private static let maximumBytes = 1_024

    /// Whether the text is an https URL of a public host. It has no port and no user, because one host must have one spelling: rules for hosts depend
    /// on that.
    static func isValid(_ url: String) -> Bool {
        guard url.utf8.count <= maximumBytes, url.hasPrefix("https://"), url.utf8.allSatisfy(isAllowed) else {
            return false
        }
        return Handle.isHost(url.dropFirst(8).prefix { !"/?#".contains($0) }.lowercased())
    }

    /// Visible characters of ASCII, without those that some readers of URLs interpret differently.
    static func isAllowed(_ byte: UInt8) -> Bool {
        (0x21...0x7E).contains(byte) && !"\"<>\\^`{|}".utf8.contains(byte)
    }

    /// Whether both URLs are valid, and belong to the same instance.
    static func areOfOneHost(_ one: String, _ other: String) -> Bool {
        isValid(one) && isValid(other) && RemotePerson.host(of: one) == RemotePerson.host(of: other)
    }

    /// The URL without `#` and what follows it. Such a part names something within a document.
    static func document(of url: String) -> String { String(url.prefix { $0 != "#" }) }
}
