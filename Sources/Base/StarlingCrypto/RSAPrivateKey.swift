internal import CStarlingOpenSSL

/// The secret half of an RSA key pair. Its signatures are RS256, which means SHA-256 and the padding of PKCS #1 v1.5.
public struct RSAPrivateKey: Sendable {
    private let key: Key
    public let publicKey: RSAPublicKey

    /// Makes a new key of 2,048 bits, which takes some tenths of a second.
    public init() throws(CryptoError) {
        self = try OpenSSL.run { () throws(CryptoError) in
            try Self(Key(owning: starling_new_rsa_key(Int(Key.rsaBits.lowerBound))))
        }
    }

    /// Imports a stored key. OpenSSL detects whether its format is PKCS #1 or PKCS #8.
    public init(der: [UInt8]) throws(CryptoError) {
        self = try OpenSSL.run { () throws(CryptoError) in try Self(Key(der) { d2i_AutoPrivateKey(nil, $0, $1) }) }
    }

    private init(_ key: Key) throws(CryptoError) {
        try key.requireSafeRSA()
        self.key = key
        publicKey = try RSAPublicKey(der: OpenSSL.encode { i2d_PublicKey(key.pointer, $0) })
    }

    /// The key in PKCS #1.
    public func der() throws(CryptoError) -> [UInt8] {
        try OpenSSL.run { () throws(CryptoError) in try OpenSSL.encode { i2d_PrivateKey(key.pointer, $0) } }
    }

    public func signature(of message: [UInt8]) throws(CryptoError) -> [UInt8] {
        try OpenSSL.run { () throws(CryptoError) in try key.signature(of: message) }
    }
}
