import Foundation
import OutgoingHTTP
import StarlingCrypto
import TestReceiver
import Testing

@testable import WebPush

@Suite("Web Push messages")
struct WebPushTests {
    private static func bytes(_ text: String) throws -> [UInt8] {
        let padding = String(repeating: "=", count: (4 - text.count % 4) % 4)
        let standard = text.replacing("-", with: "+").replacing("_", with: "/")
        return Array(try #require(Data(base64Encoded: standard + padding)))
    }

    private static func encryption(
        key: String, secret: String, own: String, salt: String
    ) throws -> PushEncryption {
        let receiver = PushReceiver(
            endpoint: try #require(OutgoingURL("https://push.example/")), key: try bytes(key),
            secret: try bytes(secret), isStandard: true)
        return try PushEncryption(
            for: receiver, key: P256PrivateKey(scalar: try bytes(own)), salt: try bytes(salt))
    }

    @Test("are encrypted as in the example of RFC 8291")
    func standard() throws {
        let message = try Self.encryption(
            key: "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4",
            secret: "BTBZMqHH6r4Tts7J_aSIgg", own: "yfWPiYE-n46HLnH0KqZOF1fJJU3MYrct3AELtAQ-oRw",
            salt: "DGv6ra1nlYgDCS1FRnbzlw")
        let expected = try Self.bytes(
            "DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A_yl95bQpu6cVPTpK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN"
        )
        #expect(try message.standard(Array("When I grow up, I want to be a watermelon".utf8)) == expected)
    }

    @Test("are encrypted as in the example of the draft that older relays know")
    func draft() throws {
        let message = try Self.encryption(
            key: "BCEkBjzL8Z3C-oi2Q7oE5t2Np-p7osjGLg93qUP0wvqRT21EEWyf0cQDQcakQMqz4hQKYOQ3il2nNZct4HgAUQU",
            secret: "R29vIGdvbyBnJyBqb29iIQ", own: "nCScek-QpEjmOOlT-rQ38nZzvdPlqa00Zy0i6m2OJvY",
            salt: "lngarbyKfMoi9Z75xYXmkg")
        let expected = try Self.bytes("6nqAQUME8hNqw5J3kl8cpVVJylXKYqZOeseZG8UueKpA")
        #expect(try message.draft(Array("I am the walrus".utf8)) == expected)
    }

    /// - Returns: the token's claims, if our key has signed it.
    private func claims(_ token: Substring, _ key: String) throws -> String {
        let parts = token.split(separator: ".").map(String.init)
        let publicKey = try P256PublicKey(point: try Self.bytes(key.replacing("=", with: "")))
        let signature = try Self.bytes(parts[2])
        #expect(publicKey.isValid(webSignature: signature, of: Array("\(parts[0]).\(parts[1])".utf8)))
        return String(decoding: try Self.bytes(parts[1]), as: UTF8.self)
    }

    @Test("say who sends them, signed by the cluster's key", arguments: [true, false])
    func signature(isStandard: Bool) throws {
        let push = try #require(WebPush(clusterSecret: [UInt8](repeating: 5, count: 32)))
        let device = PushDevice()
        let receiver = PushReceiver(
            endpoint: try #require(OutgoingURL("https://push.example/a/b")),
            key: try Self.bytes(device.keys.key),
            secret: try Self.bytes(device.keys.secret), isStandard: isStandard)
        let request = try push.request(
            Array("hi".utf8), named: "1", to: receiver, from: OutgoingURL("https://starling.example:8443"), now: 1_000)
        let headers = Dictionary(uniqueKeysWithValues: request.headers.map { ($0.name, $0.value) })
        let shown = try #require(headers["Authorization"])
        let key = push.publicKey.replacing("=", with: "")
        if isStandard {
            #expect(shown.hasSuffix(",k=\(key)") && headers["Content-Encoding"] == "aes128gcm")
        } else {
            #expect(headers["Crypto-Key"]?.hasSuffix(";p256ecdsa=\(key)") == true && headers["Encryption"] != nil)
        }
        let token = shown.trimmingPrefix(isStandard ? "vapid t=" : "WebPush ").prefix { $0 != "," }
        let expected = #"{"aud":"https://push.example","exp":44200,"sub":"https://starling.example"}"#
        #expect(try claims(token, push.publicKey) == expected)
    }

    /// The topic of a message with this name.
    private func topic(_ name: String, to endpoint: String, secret: UInt8 = 5) throws -> String? {
        let push = try #require(WebPush(clusterSecret: [UInt8](repeating: secret, count: 32)))
        let device = PushDevice()
        let receiver = PushReceiver(
            endpoint: try #require(OutgoingURL(endpoint)), key: try Self.bytes(device.keys.key),
            secret: try Self.bytes(device.keys.secret), isStandard: true)
        let request = try push.request([], named: name, to: receiver, from: nil, now: 1_000)
        return request.headers.first { $0.name == "Topic" }?.value
    }

    @Test("have a topic by which a service drops a copy, unless it would drop other messages, too")
    func topics() throws {
        let first = try #require(try topic("1", to: "https://push.example/a"))
        // Apple refuses other lengths than those of base64.
        #expect(try first.utf8.count == 32 && Self.bytes(first).count == 24)
        #expect(try topic("1", to: "https://push.example/a") == first)
        #expect(try topic("2", to: "https://push.example/a") != first)
        #expect(try topic("1", to: "https://push.example/a", secret: 6) != first)
        for endpoint in ["https://fcm.googleapis.com/send/a", "https://relay.example/relay-to/fcm/a/b"] {
            #expect(try topic("1", to: endpoint) == nil)
        }
    }

    /// Phones know the public key, and tokens are stored. Python's `cryptography` computed these values.
    @Test("The derived keys and the form of sealed tokens stay as in release 0.2.0")
    func derivation() throws {
        let push = try #require(WebPush(clusterSecret: [UInt8](repeating: 5, count: 32)))
        #expect(
            push.publicKey == "BF9wT8YbHufnJZB5intwPUfir9yQX_rlzCIGgCfo8_gcjMTrtlOQzrdDDjrTsKzULoo_K7Z0W8Jo-kzSXdyvXcc="
        )
        #expect(push.open(try Self.bytes("AAECAwQFBgcICQoLa2c9d6JpSnMf_H51gceKELRtl9fZB_g"), of: "alice") == "a token")
        #expect(try topic("1", to: "https://push.example/a") == "kwFx8NSJyPMsbx4SpAC_rmiwEL7LrEtn")
    }

    @Test("All servers of a cluster have the same keys, and other clusters have different ones")
    func keys() throws {
        let secrets = [3, 3, 4].map { [UInt8](repeating: $0, count: 32) }
        let servers = try secrets.map { try #require(WebPush(clusterSecret: $0)) }
        #expect(servers[0].publicKey == servers[1].publicKey && servers[0].publicKey != servers[2].publicKey)
        let sealed = try servers[0].seal("a token", of: "alice")
        #expect(servers[1].open(sealed, of: "alice") == "a token")
        #expect(servers[2].open(sealed, of: "alice") == nil && servers[1].open(sealed, of: "bob") == nil)
        #expect(servers[1].open([], of: "alice") == nil)
    }
}
