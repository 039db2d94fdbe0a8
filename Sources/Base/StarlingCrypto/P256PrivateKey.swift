internal import CStarlingOpenSSL

/// A key on the curve P-256, for ES256 and for ECDH. It contains a secret.
public struct P256PrivateKey: Sendable {
    /// The number of points on the curve.
    private static let order: [UInt8] = [
        0xFF, 0xFF, 0xFF, 0xFF, 0x00, 0x00, 0x00, 0x00, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF,
        0xBC, 0xE6, 0xFA, 0xAD, 0xA7, 0x17, 0x9E, 0x84, 0xF3, 0xB9, 0xCA, 0xC2, 0xFC, 0x63, 0x25, 0x51,
    ]

    let key: Key
    public let publicKey: P256PublicKey

    /// Makes a new key.
    public init() throws(CryptoError) {
        self = try OpenSSL.run { () throws(CryptoError) in try Self(Key(owning: starling_new_p256_key())) }
    }

    /// - Parameter scalar: bytes for which `isScalar` is true.
    public init(scalar: [UInt8]) throws(CryptoError) {
        // OpenSSL does not check the range.
        guard Self.isScalar(scalar) else { throw CryptoError("the number is not a private key of P-256") }
        self = try OpenSSL.run { () throws(CryptoError) in try Self(Key.p256(scalar: scalar)) }
    }

    private init(_ key: Key) throws(CryptoError) {
        var point = [UInt8](repeating: 0, count: P256PublicKey.pointBytes)
        try OpenSSL.require(
            EVP_PKEY_get_octet_string_param(key.pointer, OSSL_PKEY_PARAM_PUB_KEY, &point, P256PublicKey.pointBytes, nil)
        )
        self.key = key
        publicKey = P256PublicKey(key, point: point)
    }

    /// Whether these are the 32 bytes of a number above 0 and below the curve's order. One in 2^32 random numbers is too large.
    public static func isScalar(_ bytes: [UInt8]) -> Bool {
        bytes.count == order.count && bytes.contains { $0 != 0 } && bytes.lexicographicallyPrecedes(order)
    }

    /// The signature in DER.
    public func signature(of message: [UInt8]) throws(CryptoError) -> [UInt8] {
        try OpenSSL.run { () throws(CryptoError) in try key.signature(of: message) }
    }

    /// The signature as JSON Web Signatures have it (RFC 7518, 3.4): 32 bytes each of r and s.
    public func webSignature(of message: [UInt8]) throws(CryptoError) -> [UInt8] {
        let size = P256PublicKey.numberBytes
        // DER drops leading zeros, and may add one for the sign.
        return (DERValue(try signature(of: message))?.parts ?? []).flatMap {
            ([UInt8](repeating: 0, count: size) + $0.content).suffix(size)
        }
    }

    /// The 32 bytes that only the owners of both keys can compute (ECDH). Derive keys from them with `HKDF`.
    public func sharedSecret(with other: P256PublicKey) throws(CryptoError) -> [UInt8] {
        try OpenSSL.run { () throws(CryptoError) in
            let context = try OpenSSL.require(EVP_PKEY_CTX_new_from_pkey(nil, key.pointer, nil))
            defer { EVP_PKEY_CTX_free(context) }
            try OpenSSL.require(EVP_PKEY_derive_init(context))
            // The other key is known to be on the curve. Checking it again would double the cost.
            try OpenSSL.require(EVP_PKEY_derive_set_peer_ex(context, other.key.pointer, 0))
            var count = P256PublicKey.numberBytes
            var secret = [UInt8](repeating: 0, count: count)
            try OpenSSL.require(EVP_PKEY_derive(context, &secret, &count))
            return secret
        }
    }
}
