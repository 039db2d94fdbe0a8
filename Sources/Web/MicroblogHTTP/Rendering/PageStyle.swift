import Base64Coding
import HTTPServer
import TupleJSON
import Sodium
import WebBasics

/// The stylesheet as pages contain it, without comments, needless spaces and the zero of `0.5rem`.
package enum PageStyle {
    /// The rules that only the pages of settings, administration and servers contain.
    package static let settings = packed(String(decoding: Resource.bytes("settings.css"), as: UTF8.self))
    package static let settingsDigest = Base64.encode(SHA256.hash(Array(settings.utf8)))

    /// - Parameter style: comments must have their own lines. Quoted texts must not contain braces, fractions, or spaces after punctuation.
    static func packed(_ style: String) -> String {
        let lines = style.pieces(separatedByBytesOf: "\n").map { $0.drop { $0 == " " } }.filter { !$0.hasPrefix("/*") }
        let packed = [" {", "{ ", " }", "} ", "; ", ": ", ", "].reduce(lines.joined()) { text, sign in
            text.replacingBytes(of: sign, with: sign.filter { $0 != " " })
        }.replacingBytes(of: ";}", with: "}")
        return [" 0.", ":0.", "(0.", ",0.", "-0."].reduce(packed) { text, sign in
            text.replacingBytes(of: sign, with: sign.filter { $0 != "0" })
        }
    }
}
