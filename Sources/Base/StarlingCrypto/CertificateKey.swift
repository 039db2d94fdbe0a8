internal import CStarlingOpenSSL

/// The private key of a certificate: RSA of 2,048 to 8,192 bits, P-256, P-384, P-521 or Ed25519. It contains a secret.
public struct CertificateKey: Sendable {
    private static let curves = ["prime256v1", "secp384r1", "secp521r1"]
    private static let curveNameBytes = 64

    let key: Key

    public init(_ key: P256PrivateKey) { self.key = key.key }

    /// Reads PKCS #8 without a password, PKCS #1 or SEC 1.
    public init(der: [UInt8]) throws(CryptoError) {
        key = try OpenSSL.run { () throws(CryptoError) in
            let key = try Key(der) { d2i_AutoPrivateKey(nil, $0, $1) }
            if key.algorithm == EVP_PKEY_RSA {
                try key.requireSafeRSA()
            } else if key.algorithm != EVP_PKEY_ED25519, !Self.curves.contains(Self.curve(of: key)) {
                throw CryptoError("the key is none of RSA, P-256, P-384, P-521 and Ed25519")
            }
            // The decoder does not compare the private numbers with the public ones. Every handshake would fail later.
            guard let signature = try? key.signature(of: [0]), key.isValid(signature, of: [0]) else {
                throw CryptoError("the key is damaged")
            }
            return key
        }
    }

    /// Empty unless the key is on a named curve.
    private static func curve(of key: Key) -> String {
        var (name, count) = ([UInt8](repeating: 0, count: curveNameBytes), 0)
        guard EVP_PKEY_get_group_name(key.pointer, &name, curveNameBytes, &count) == 1 else { return "" }
        return String(decoding: name.prefix(count), as: UTF8.self)
    }

    /// The key in PKCS #8.
    public func der() throws(CryptoError) -> [UInt8] {
        try OpenSSL.run { () throws(CryptoError) in try key.pkcs8() }
    }

    /// The key in PKCS #8, as the text of a file.
    public func pem() throws(CryptoError) -> String { PEMText.block("PRIVATE KEY", try der()) + "\n" }
}
