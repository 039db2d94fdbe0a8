import Sodium
import StarlingCrypto

/// Encrypts one message so that only the device can read it. The key pair and the salt are used for nothing else.
struct PushEncryption {
    let salt: [UInt8]
    private let ownKey: P256PrivateKey
    private let theirKey: P256PublicKey
    private let secret: [UInt8]

    var publicKey: [UInt8] { ownKey.publicKey.point }

    /// - Parameters:
    ///   - key, salt: random, except in tests.
    init(for receiver: PushReceiver, key: P256PrivateKey? = nil, salt: [UInt8] = RandomBytes.make(16)) throws {
        theirKey = try P256PublicKey(point: receiver.key)
        (ownKey, self.salt, secret) = (try key ?? P256PrivateKey(), salt, receiver.secret)
    }

    /// Encrypts by `aes128gcm` (RFC 8291, 3.4), in one record of RFC 8188.
    func standard(_ text: [UInt8]) throws -> [UInt8] {
        let keys = Array("WebPush: info\0".utf8) + theirKey.point + publicKey
        let sealed = try seal(text + [2], material(keys), "aes128gcm", [])
        // The size of records, and the size of the key that follows.
        let sizes: [UInt8] = [0, 0, 16, 0, UInt8(publicKey.count)]
        return [salt, sizes, publicKey, sealed].flatMap { $0 }
    }

    /// Encrypts by `aesgcm` (draft-ietf-webpush-encryption-04). The key and the salt are sent in headers.
    func draft(_ text: [UInt8]) throws -> [UInt8] {
        var context = Array("P-256\0".utf8)
        for key in [theirKey.point, publicKey] { context += [0, UInt8(key.count)] + key }
        return try seal([0, 0] + text, material(Array("Content-Encoding: auth\0".utf8)), "aesgcm", context)
    }

    private func material(_ info: [UInt8]) throws -> [UInt8] {
        try HKDF.derive(32, from: ownKey.sharedSecret(with: theirKey), salt: secret, info: info)
    }

    private func seal(_ text: [UInt8], _ material: [UInt8], _ coding: String, _ context: [UInt8]) throws -> [UInt8] {
        func derive(_ name: String, _ count: Int) throws -> [UInt8] {
            try HKDF.derive(
                count, from: material, salt: salt, info: Array("Content-Encoding: \(name)\0".utf8) + context)
        }
        return try AESGCM.seal(text, key: derive(coding, 16), nonce: derive("nonce", AESGCM.nonceBytes))
    }
}
