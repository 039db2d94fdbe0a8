import Foundation
import Sodium
import StarlingCrypto

/// Somebody's phone: it reads what was encrypted for it, by the words of RFC 8291 and of the draft before it.
public struct PushDevice: Sendable {
    public struct Unreadable: Error {}

    private let key: P256PrivateKey
    private let secret: Data

    public init() {
        guard let key = try? P256PrivateKey() else { preconditionFailure("no key could be made") }
        self.key = key
        secret = Data(RandomBytes.make(16))
    }

    /// As a form has them: `p256dh` and `auth`.
    public var keys: (key: String, secret: String) { (Self.text(ownKey), Self.text(secret)) }

    private var ownKey: Data { Data(key.publicKey.point) }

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

    private func material(_ theirKey: Data, _ info: Data) throws -> [UInt8] {
        let shared = try key.sharedSecret(with: P256PublicKey(point: Array(theirKey)))
        return try HKDF.derive(32, from: shared, salt: Array(secret), info: Array(info))
    }

    private func open(_ sealed: Data, _ material: [UInt8], _ salt: Data, _ coding: String, _ context: Data) throws
        -> [UInt8]
    {
        func derive(_ name: String, _ count: Int) throws -> [UInt8] {
            let info = Array("Content-Encoding: \(name)\0".utf8) + Array(context)
            return try HKDF.derive(count, from: material, salt: Array(salt), info: info)
        }
        return try AESGCM.open(Array(sealed), key: derive(coding, 16), nonce: derive("nonce", 12))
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
