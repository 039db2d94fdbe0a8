import Foundation
import Sodium
import StarlingCrypto

/// The cluster's RSA key, with which it signs requests to other instances.
package struct SigningKey: Sendable {
    /// The public key in PEM, as other instances read it in the actor documents of local users.
    package let publicKey: String

    private let key: RSAPrivateKey
    /// The private key in PKCS #1, the form in which it is stored.
    private let der: [UInt8]

    private init?(_ key: RSAPrivateKey) {
        guard let der = try? key.der() else { return nil }
        self.key = key
        self.der = der
        publicKey = PEMText.block("PUBLIC KEY", key.publicKey.der)
    }

    /// Makes a new key, which takes some tenths of a second.
    /// - Returns: nil if OpenSSL fails.
    package static func make() -> SigningKey? {
        (try? RSAPrivateKey()).flatMap(SigningKey.init)
    }

    /// Signs a text by PKCS #1 v1.5 with SHA-256.
    package func signature(of text: String) -> [UInt8] {
        (try? key.signature(of: Array(text.utf8))) ?? []
    }

    /// - Parameter publicKey: the key of another instance in PEM.
    package static func isValid(_ signature: [UInt8], of text: String, by publicKey: String) -> Bool {
        guard let bytes = bytes(of: publicKey), let key = try? RSAPublicKey(der: Array(bytes)) else { return false }
        return key.isValid(signature, of: Array(text.utf8))
    }

    /// The bytes of a key in PEM. Some instances write lines of other lengths than 64, or a label that does not fit the key's form.
    private static func bytes(of pem: String) -> Data? {
        let parts = pem.split(separator: "-----")
        guard let begin = parts.firstIndex(where: { $0.hasPrefix("BEGIN ") }), begin + 1 < parts.count else {
            return nil
        }
        return Data(base64Encoded: String(parts[begin + 1].filter { !$0.isWhitespace }))
    }

    // MARK: - In the settings

    /// Encrypts the key for its tuple.
    /// - Parameter secret: the cluster's secret.
    package func sealed(_ secret: [UInt8]) -> [UInt8] {
        SecretBox.seal(der, key: Self.sealingKey(secret))
    }

    package init?(sealed: [UInt8], _ secret: [UInt8]) {
        guard let bytes = SecretBox.open(sealed, key: Self.sealingKey(secret)),
            let key = try? RSAPrivateKey(der: bytes)
        else { return nil }
        self.init(key)
    }

    private static func sealingKey(_ secret: [UInt8]) -> [UInt8] {
        Sodium.SHA256.authenticationCode(of: Array("federation key".utf8), key: secret)
    }
}
