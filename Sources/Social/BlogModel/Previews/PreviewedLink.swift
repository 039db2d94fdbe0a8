import BlogText
import Sodium

/// A link in a post whose page can have a preview: it has the name of a host, and a usual port.
package struct PreviewedLink: Hashable, Sendable {
    /// The longest address that gets a preview.
    private static let byteLimit = 2_000

    /// The address as the post has it, without the fragment.
    package let address: String
    /// In lower case.
    package let host: String
    /// Identifies the address in the index and in claims.
    package let digest: UInt64

    package init?(_ link: Substring) {
        let address = String(link.prefix { $0 != "#" })
        guard address.utf8.count <= Self.byteLimit, let host = Self.host(of: address) else { return nil }
        self.address = address
        self.host = host
        // Tuples have no integers from 2^63 on.
        digest = SHA256.hash(address).prefix(8).reduce(0) { $0 << 8 | UInt64($1) } >> 1
    }

    /// The host of a page's address; nil for IP addresses, user names and unusual ports.
    package static func host(of address: String) -> String? {
        let parts = address.split(separator: "://", maxSplits: 1, omittingEmptySubsequences: false)
        guard parts.count == 2, let port = ["http": "80", "https": "443"][parts[0].lowercased()] else { return nil }
        let authority = parts[1].prefix { $0 != "/" && $0 != "?" }.split(
            separator: ":", omittingEmptySubsequences: false)
        guard authority.count == 1 || authority.count == 2 && authority[1] == port else { return nil }
        let host = authority[0].lowercased()
        // No top-level domain begins with a digit.
        guard host.contains("."), !host.contains("@"), let last = host.split(separator: ".").last?.unicodeScalars.first,
            last.isWord, !("0"..."9").contains(last)
        else { return nil }
        return host
    }
}
