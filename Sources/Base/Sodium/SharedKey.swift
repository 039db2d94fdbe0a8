import CSodium

/// The key that two owners of Curve25519 key pairs have in common. Each makes it from the own secret key and the other's public key, and nobody else
/// can.
public enum SharedKey {
    /// - Parameters: 32 bytes each.
    /// - Returns: 32 bytes; nil if the public key belongs to no secret one.
    public static func make(secretKey: [UInt8], publicKey: [UInt8]) -> [UInt8]? {
        guard secretKey.count == Int(crypto_box_secretkeybytes()), publicKey.count == Int(crypto_box_publickeybytes())
        else { return nil }
        var key = [UInt8](repeating: 0, count: Int(crypto_box_beforenmbytes()))
        return crypto_box_beforenm(&key, publicKey, secretKey) == 0 ? key : nil
    }
}
