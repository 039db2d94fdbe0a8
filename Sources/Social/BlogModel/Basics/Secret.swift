import Base64Coding
import Sodium
import TupleSpace

/// A secret that lets somebody in: 256 random bits. The cluster stores only its SHA-256 digest.
package struct Secret: Sendable {
    package let text: String
    package var digest: TokenDigest { Self.digest(text) }

    /// - Parameter prefix: lets scanners find secrets in published files.
    package init(prefix: String = "starling_") {
        text = prefix + Base64URL.encode(RandomBytes.make(32))
    }

    /// The same key always gives the same secret.
    package init(following key: String) { text = "starling_" + Base64URL.encode(SHA256.hash("secret:\(key)")) }

    package static func digest(_ text: String) -> TokenDigest {
        guard let digest = TokenDigest(sha256: SHA256.hash(text)) else {
            preconditionFailure("SHA-256 has 32 bytes")
        }
        return digest
    }
}
