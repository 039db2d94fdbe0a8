import Base64Coding
import Microblog

/// A secret that looks different in each response, so that the length of compressed pages tells nothing about it.
///
/// A masked secret has random bytes, and then the secret's bytes combined with them by XOR.
enum MaskedSecret {
    private static let length = 32

    static func mask(_ secret: String) -> String {
        guard let bytes = Base64URL.decode(secret), bytes.count == length else { return secret }
        let pad = (0..<length / 8).flatMap { _ in withUnsafeBytes(of: UInt64.random(in: 0...UInt64.max)) { Array($0) } }
        return Base64URL.encode(pad + zip(bytes, pad).map { $0 ^ $1 })
    }

    /// Returns any other text as it is.
    static func unmask(_ text: String) -> String {
        guard let bytes = Base64URL.decode(text), bytes.count == 2 * length else { return text }
        return Base64URL.encode(zip(bytes.prefix(length), bytes.suffix(length)).map { $0 ^ $1 })
    }
}
