import StarlingCrypto
import Foundation

/// Encrypts one message so that only the device can read it. The key pair and the salt are used for nothing else.
struct PushEncryption {
    let salt: Data
    private let ownKey: P256.KeyAgreement.PrivateKey
    private let theirKey: P256.KeyAgreement.PublicKey
    private let secret: Data

    var publicKey: Data { ownKey.publicKey.x963Representation }

    /// - Parameters:
    ///   - key, salt: random, except in tests.
    init(
        for receiver: PushReceiver, key: P256.KeyAgreement.PrivateKey = .init(),
        salt: Data = SymmetricKey(size: .bits128).withUnsafeBytes { Data($0) }
    ) throws {
        (ownKey, self.salt, secret) = (key, salt, Data(receiver.secret))
        theirKey = try P256.KeyAgreement.PublicKey(x963Representation: receiver.key)
    }

    /// Encrypts by `aes128gcm` (RFC 8291, 3.4), in one record of RFC 8188.
    func standard(_ text: [UInt8]) throws -> [UInt8] {
        let keys = Data("WebPush: info\0".utf8) + theirKey.x963Representation + publicKey
        let sealed = try seal(Data(text + [2]), material(keys), "aes128gcm", Data())
        // The size of records, and the size of the key that follows.
        let sizes: [UInt8] = [0, 0, 16, 0, UInt8(publicKey.count)]
        return [salt, Data(sizes), publicKey, sealed].flatMap { Array($0) }
    }

    /// Encrypts by `aesgcm` (draft-ietf-webpush-encryption-04). The key and the salt are sent in headers.
    func draft(_ text: [UInt8]) throws -> [UInt8] {
        var context = Data("P-256\0".utf8)
        for key in [theirKey.x963Representation, publicKey] {
            context.append(contentsOf: [0, UInt8(key.count)])
            context.append(key)
        }
        return Array(try seal(Data([0, 0] + text), material(Data("Content-Encoding: auth\0".utf8)), "aesgcm", context))
    }

    private func material(_ info: Data) throws -> SymmetricKey {
        try ownKey.sharedSecretFromKeyAgreement(with: theirKey).hkdfDerivedSymmetricKey(
            using: SHA256.self, salt: secret, sharedInfo: info, outputByteCount: 32)
    }

    private func seal(_ text: Data, _ material: SymmetricKey, _ coding: String, _ context: Data) throws -> Data {
        func derive(_ name: String, _ count: Int) -> SymmetricKey {
            HKDF<SHA256>.deriveKey(
                inputKeyMaterial: material, salt: salt, info: Data("Content-Encoding: \(name)\0".utf8) + context,
                outputByteCount: count)
        }
        let nonce = try derive("nonce", 12).withUnsafeBytes { try AES.GCM.Nonce(data: $0) }
        let box = try AES.GCM.seal(text, using: derive(coding, 16), nonce: nonce)
        return box.ciphertext + box.tag
    }
}
