import Foundation

/// Base64 for URLs, cookies and tokens (RFC 4648, section 5): `-` and `_` replace `+` and `/`.
///
/// Unlike `Base64`, the decoder is lenient, because apps send their keys in either alphabet, with or without padding.
/// Several texts can therefore decode to the same bytes.
package enum Base64URL {
    package static func encode(_ bytes: some Sequence<UInt8>, padded: Bool = false) -> String {
        let text = Data(bytes).base64EncodedString().utf8.compactMap { character -> UInt8? in
            switch character {
            case UInt8(ascii: "+"): UInt8(ascii: "-")
            case UInt8(ascii: "/"): UInt8(ascii: "_")
            case padding where !padded: nil
            default: character
            }
        }
        return String(decoding: text, as: UTF8.self)
    }

    package static func decode(_ text: String) -> [UInt8]? {
        var standard = text.utf8.map { character in
            switch character {
            case UInt8(ascii: "-"): UInt8(ascii: "+")
            case UInt8(ascii: "_"): UInt8(ascii: "/")
            default: character
            }
        }
        while !standard.count.isMultiple(of: 4) { standard.append(padding) }
        return Data(base64Encoded: Data(standard)).map { Array($0) }
    }

    private static let padding = UInt8(ascii: "=")
}
