import WebBasics

/// Reads plain text out of foreign HTML.
package enum HTMLText {
    /// The words of a piece of HTML, for readers of plain text.
    package static func text(of html: String) -> String { FormattedText(html: html).text }

    package static func host(of address: String) -> Substring? {
        guard let scheme = address.firstRange(of: "://") else { return nil }
        let host = address[scheme.upperBound...].prefix { !"/?#".contains($0) }
        return host.isEmpty ? nil : host
    }

    /// Replaces entities such as `&amp;` by their characters.
    package static func unescaped(_ text: some StringProtocol) -> String {
        var plain = ""
        var rest = Substring(text)
        while let sign = rest.utf8.firstIndex(of: UInt8(ascii: "&")) {
            plain += rest[..<sign]
            rest = rest[sign...]
            let name = rest.utf8.dropFirst().prefix { Self.isOfName($0) }
            if name.endIndex < rest.endIndex, rest.utf8[name.endIndex] == UInt8(ascii: ";"),
                let meant = HTMLEntities.character(Substring(name))
            {
                plain += meant
                rest = rest[rest.utf8.index(after: name.endIndex)...]
            } else {
                plain += "&"
                rest = rest[rest.utf8.index(after: sign)...]
            }
        }
        return plain + rest
    }

    static func isOfName(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "#"):
            true
        default: false
        }
    }
}

extension HTMLTokenizer.Tag {
    /// The value of an attribute in UTF-8, with its entities decoded.
    package func text(of attribute: String) -> String? {
        self[attribute].map { HTMLText.unescaped(String(decoding: $0, as: UTF8.self)) }
    }
}
