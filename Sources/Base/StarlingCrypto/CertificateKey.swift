internal import CStarlingOpenSSL

/// The private key of a certificate: RSA of 2,048 to 8,192 bits, P-256, P-384, P-521 or Ed25519. It contains a secret.
public struct CertificateKey: Sendable {
    private static let kinds = ["RSA", "P-256", "P-384", "P-521", "Ed25519"]

    let key: Key

    public init(_ key: P256PrivateKey) { self.key = key.key }

    /// Reads PKCS #8 without a password, PKCS #1 or SEC 1.
    public init(der: [UInt8]) throws(CryptoError) {
        key = try OpenSSL.run { () throws(CryptoError) in
            let key = try Key(der) { d2i_AutoPrivateKey(nil, $0, $1) }
            let kind = KeyKind.name(of: key.pointer)
            guard Self.kinds.contains(kind) else {
                throw CryptoError("the key is \(kind), but must be one of \(Self.kinds.joined(separator: ", "))")
            }
            if key.algorithm == EVP_PKEY_RSA { try key.requireSafeRSA() }
            // The decoder does not compare the private numbers with the public ones. Every handshake would fail later.
            guard let signature = try? key.signature(of: [0]), key.isValid(signature, of: [0]) else {
                throw CryptoError("the key is damaged")
            }
            return key
        }
    }

    /// The key in PKCS #8.
    public func der() throws(CryptoError) -> [UInt8] {
        try OpenSSL.run { () throws(CryptoError) in try key.pkcs8() }
    }

    /// The key in PKCS #8, as the text of a file.
    public func pem() throws(CryptoError) -> String { PEMText.block("PRIVATE KEY", try der()) + "\n" }
}
