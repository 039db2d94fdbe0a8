/// An actor whom a post mentions.
package struct Mention: Hashable, Sendable {
    package var id: String
    /// The handle without the first `@`, such as `bea@b.example`. In stored posts, local users have no host.
    package var name: String

    package init(id: String, name: String) {
        self.id = id
        self.name = name
    }
}

/// A picture that stands for a code such as `:fern:`.
package struct CustomEmoji: Hashable, Sendable {
    package static let codeLength = 1...64

    /// Without the colons.
    package var code: String
    package var url: String

    package init(_ code: String, url: String) {
        self.code = code
        self.url = url
    }

    package static func isCode(_ code: some StringProtocol) -> Bool {
        codeLength.contains(code.utf8.count)
            && code.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_" || $0 == "-") }
    }

    /// The words between colons, which may be codes.
    package static func codes(in text: String) -> [Substring] {
        text.utf8.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false).dropFirst().dropLast().map {
            Substring($0)
        }
    }
}
