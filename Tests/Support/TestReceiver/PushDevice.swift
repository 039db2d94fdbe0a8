import StarlingCrypto
import Foundation

/// Somebody's phone: it reads what was encrypted for it, by the words of RFC 8291 and of the draft before it.
public struct PushDevice: Sendable {
    public struct Unreadable: Error {}

    private let key: P256.KeyAgreement.PrivateKey
    private let secret: Data

    public init() {
        key = P256.KeyAgreement.PrivateKey()
        secret = SymmetricKey(size: .bits128).withUnsafeBytes { Data($0) }
    }

    /// As a form has them: `p256dh` and `auth`.
    public var keys: (key: String, secret: String) { (Self.text(ownKey), Self.text(secret)) }

    private var ownKey: Data { key.publicKey.x963Representation }

    public func read(_ request: Receiver.Request) throws -> String {
        switch request.header("Content-Encoding") {
        case "aes128gcm": try readStandard(Data(request.body))
        case "aesgcm": try readDraft(request)
        default: throw Unreadable()
        }
    }

    private func readStandard(_ body: Data) throws -> String {
        guard body.count > 86, body[20] == 65 else { throw Unreadable() }
        let (salt, theirKey) = (body[..<16], Data(body[21..<86]))
        let material = try material(theirKey, Data("WebPush: info\0".utf8) + ownKey + theirKey)
        let text = try open(body[86...], material, salt, "aes128gcm", Data())
        guard text.last == 2 else { throw Unreadable() }
        return String(decoding: text.dropLast(), as: UTF8.self)
    }

    private func readDraft(_ request: Receiver.Request) throws -> String {
        guard let salt = Self.value("salt", in: request.header("Encryption")),
            let theirKey = Self.value("dh", in: request.header("Crypto-Key"))
        else { throw Unreadable() }
        let material = try material(theirKey, Data("Content-Encoding: auth\0".utf8))
        let length = Data([0, 65])
        let context = Data("P-256\0".utf8) + length + ownKey + length + theirKey
        let text = try open(Data(request.body), material, salt, "aesgcm", context)
        guard text.starts(with: [0, 0]) else { throw Unreadable() }
        return String(decoding: text.dropFirst(2), as: UTF8.self)
    }

    private func material(_ theirKey: Data, _ info: Data) throws -> SymmetricKey {
        let other = try P256.KeyAgreement.PublicKey(x963Representation: theirKey)
        return try key.sharedSecretFromKeyAgreement(with: other).hkdfDerivedSymmetricKey(
            using: SHA256.self, salt: secret, sharedInfo: info, outputByteCount: 32)
    }

    private func open(
        _ sealed: Data, _ material: SymmetricKey, _ salt: Data, _ coding: String, _ context: Data
    ) throws -> Data {
        func derive(_ name: String, _ count: Int) -> SymmetricKey {
            let info = Data("Content-Encoding: \(name)\0".utf8) + context
            return HKDF<SHA256>.deriveKey(inputKeyMaterial: material, salt: salt, info: info, outputByteCount: count)
        }
        let nonce = derive("nonce", 12).withUnsafeBytes { Data($0) }
        return try AES.GCM.open(AES.GCM.SealedBox(combined: nonce + sealed), using: derive(coding, 16))
    }

    // MARK: - Base64 as addresses have it

    private static func text(_ bytes: Data) -> String {
        bytes.base64EncodedString().replacing("+", with: "-").replacing("/", with: "_").replacing("=", with: "")
    }

    /// A named value in a header such as `dh=abc;p256ecdsa=def`.
    private static func value(_ name: String, in header: String?) -> Data? {
        let part = header?.split(separator: ";").first { $0.hasPrefix("\(name)=") }?.dropFirst(name.count + 1)
        return part.flatMap { part in
            let padding = String(repeating: "=", count: (4 - part.count % 4) % 4)
            return Data(base64Encoded: part.replacing("-", with: "+").replacing("_", with: "/") + padding)
        }
    }
}
