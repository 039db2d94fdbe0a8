import Foundation
import Sodium
import TupleSpace

/// A secret that lets somebody in: 256 random bits. The cluster stores only its SHA-256 digest.
package struct Secret: Sendable {
    package let text: String
    package var digest: TokenDigest { Self.digest(text) }

    /// - Parameter prefix: lets scanners find secrets in published files.
    package init(prefix: String = "starling_") {
        text = prefix + Self.text(of: RandomBytes.make(32))
    }

    package static func digest(_ text: String) -> TokenDigest {
        guard let digest = TokenDigest(sha256: SHA256.hash(text)) else {
            preconditionFailure("SHA-256 has 32 bytes")
        }
        return digest
    }

    /// URL-safe Base64 (RFC 4648, section 5) without padding.
    package static func text(of bytes: some Sequence<UInt8>) -> String {
        Data(bytes).base64EncodedString().replacing("+", with: "-").replacing("/", with: "_").replacing("=", with: "")
    }

    package static func bytes(of text: String) -> [UInt8]? {
        let plain = text.replacing("-", with: "+").replacing("_", with: "/")
        let padding = String(repeating: "=", count: (4 - plain.count % 4) % 4)
        return Data(base64Encoded: plain + padding).map { Array($0) }
    }
}
