import Foundation
import Sodium

import StarlingCrypto

/// The cluster's RSA key, with which it signs requests to other instances. Builds without TLS have none.
package struct SigningKey: Sendable {
    /// The public key in PEM, as other instances read it in the actor documents of local users.
    package let publicKey: String

    private let key: _RSA.Signing.PrivateKey

    private init(_ key: _RSA.Signing.PrivateKey) {
        self.key = key
        publicKey = key.publicKey.pemRepresentation
    }

    /// Makes a new key, which takes some tenths of a second.
    /// - Returns: nil in builds without TLS.
    package static func make() -> SigningKey? {
        return (try? _RSA.Signing.PrivateKey(keySize: .bits2048)).map(SigningKey.init)
    }

    /// Signs a text by PKCS #1 v1.5 with SHA-256.
    package func signature(of text: String) -> [UInt8] {
        let signature = try? key.signature(for: Data(text.utf8), padding: .insecurePKCS1v1_5)
        return signature.map { Array($0.rawRepresentation) } ?? []
    }

    /// - Parameter publicKey: the key of another instance in PEM.
    package static func isValid(_ signature: [UInt8], of text: String, by publicKey: String) -> Bool {
        guard let bytes = bytes(of: publicKey), let key = try? _RSA.Signing.PublicKey(derRepresentation: bytes) else {
            return false
        }
        return key.isValidSignature(
            .init(rawRepresentation: Data(signature)), for: Data(text.utf8), padding: .insecurePKCS1v1_5)
    }

    /// The bytes of a key in PEM. `PublicKey` itself refuses PEM whose lines have another length than 64, and some
    /// instances write such lines.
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
        return SecretBox.seal(Array(key.derRepresentation), key: Self.sealingKey(secret))
    }

    package init?(sealed: [UInt8], _ secret: [UInt8]) {
        guard let bytes = SecretBox.open(sealed, key: Self.sealingKey(secret)),
            let key = try? _RSA.Signing.PrivateKey(derRepresentation: bytes)
        else { return nil }
        self.init(key)
    }

    private static func sealingKey(_ secret: [UInt8]) -> [UInt8] {
        Sodium.SHA256.authenticationCode(of: Array("federation key".utf8), key: secret)
    }
}
