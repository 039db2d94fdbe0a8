/// An e-mail address that is safe in a header and in an SMTP command: ASCII, without quotes, spaces or comments.
package struct MailAddress: Hashable, Sendable {
    /// RFC 5321, section 4.5.3.1.3.
    package static let maximumLength = 254

    package let text: String
    package let domain: String

    package init?(_ text: String) {
        let parts = text.split(separator: "@", omittingEmptySubsequences: false)
        guard text.utf8.count <= Self.maximumLength, parts.count == 2,
            Self.isDotted(parts[0], allowing: "!#$%&'*+-/=?^_`{|}~"), Self.isHostName(String(parts[1])),
            // Mail programs would decode this sequence (RFC 2047).
            !text.contains("=?")
        else { return nil }
        domain = parts[1].lowercased()
        self.text = "\(parts[0])@\(domain)"
    }

    static func isHostName(_ text: String) -> Bool { text.utf8.count <= 253 && isDotted(text[...], allowing: "-_") }

    private static func isDotted(_ text: Substring, allowing symbols: String) -> Bool {
        text.split(separator: ".", omittingEmptySubsequences: false).allSatisfy { part in
            !part.isEmpty && part.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || symbols.contains($0)) }
        }
    }
}
