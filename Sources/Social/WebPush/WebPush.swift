import StarlingCrypto
import Foundation
import OutgoingHTTP

/// Messages for devices. They pass through services and relays that cannot read them (RFC 8030, 8291, 8292). All keys are derived from the cluster's
/// secret, so every server has the same ones, and none is stored.
public struct WebPush: Sendable {
    private let signingKey: P256.Signing.PrivateKey
    private let sealingKey: SymmetricKey
    private let topicKey: SymmetricKey

    /// The maximum size of a text. With the data that relays add, a longer one is too large for some services.
    public static let textBytes = 2_560
    /// The time for which a service keeps a message that it cannot deliver.
    private static let lifetimeSeconds = 48 * 3_600

    /// - Returns: nil in a program that was built without TLS.
    public init?(clusterSecret: [UInt8]) {
        func derive(_ purpose: String) -> SymmetricKey {
            HKDF<SHA256>.deriveKey(
                inputKeyMaterial: SymmetricKey(data: clusterSecret), info: Data("starling \(purpose)".utf8),
                outputByteCount: 32)
        }
        (sealingKey, topicKey) = (derive("push tokens"), derive("push topics"))
        // About one in 2^32 numbers is too large to be a key. The next one is used then.
        let keys = (0..<8).lazy.compactMap { number in
            derive("push signatures \(number)").withUnsafeBytes { try? P256.Signing.PrivateKey(rawRepresentation: $0) }
        }
        guard let key = keys.first else { return nil }
        signingKey = key
    }

    /// The public key by which push services know the cluster. It has padding, as in Mastodon.
    public var publicKey: String {
        signingKey.publicKey.x963Representation.base64EncodedString().replacing("+", with: "-").replacing(
            "/", with: "_")
    }

    /// Whether messages can be encrypted for this key.
    public static func isKey(_ bytes: [UInt8]) -> Bool {
        bytes.count == PushReceiver.keyBytes && (try? P256.KeyAgreement.PublicKey(x963Representation: bytes)) != nil
    }

    /// - Parameters:
    ///   - text: at most `textBytes`.
    ///   - name: tells the message from others for the same device. If the service still has one of this name, it keeps only the new one.
    ///   - sender: a page of ours, for the operators of the push service.
    ///   - now: seconds since 1970.
    public func request(
        _ text: [UInt8], named name: String, to receiver: PushReceiver, from sender: OutgoingURL?, now: UInt64
    ) throws -> OutgoingRequest {
        let token = try signedToken(for: receiver.endpoint, from: sender, now: now)
        let ownKey = signingKey.publicKey.x963Representation.urlText
        let message = try PushEncryption(for: receiver)
        var headers = [
            (name: "TTL", value: String(Self.lifetimeSeconds)), ("Urgency", "normal"),
            ("Content-Type", "application/octet-stream"),
        ]
        if Self.keepsTopics(receiver.endpoint) { headers.append(("Topic", topic(of: name))) }
        if receiver.isStandard {
            headers += [("Content-Encoding", "aes128gcm"), ("Authorization", "vapid t=\(token),k=\(ownKey)")]
            return OutgoingRequest("POST", receiver.endpoint, headers: headers, body: try message.standard(text))
        }
        headers += [
            ("Content-Encoding", "aesgcm"), ("Encryption", "salt=\(message.salt.urlText)"),
            ("Crypto-Key", "dh=\(message.publicKey.urlText);p256ecdsa=\(ownKey)"),
            ("Authorization", "WebPush \(token)"),
        ]
        return OutgoingRequest("POST", receiver.endpoint, headers: headers, body: try message.draft(text))
    }

    /// Firebase keeps messages of only four topics for a device that is away, and drops all others. Its relays pass the topic on, among them that of
    /// Mastodon's app for Android. All of their addresses contain `fcm`.
    private static func keepsTopics(_ endpoint: OutgoingURL) -> Bool {
        !endpoint.description.lowercased().contains("fcm")
    }

    /// The topic of RFC 8030, 5.4, with the 32 characters that it may have. It tells the service nothing about the message.
    private func topic(of name: String) -> String {
        Data(HMAC<SHA256>.authenticationCode(for: Data(name.utf8), using: topicKey).prefix(24)).urlText
    }

    /// The signed token of RFC 8292, 2.
    private func signedToken(for endpoint: OutgoingURL, from sender: OutgoingURL?, now: UInt64) throws -> String {
        let subject = sender.map { #","sub":"https://\#($0.host)""# } ?? ""
        let claims = #"{"aud":"\#(endpoint.origin)","exp":\#(now + 12 * 3_600)\#(subject)}"#
        let text = "\(Data(#"{"typ":"JWT","alg":"ES256"}"#.utf8).urlText).\(Data(claims.utf8).urlText)"
        return "\(text).\(try signingKey.signature(for: Data(text.utf8)).rawRepresentation.urlText)"
    }

    // MARK: - Stored tokens

    /// Encrypts a token so that only this cluster's servers can read it.
    /// - Parameter owner: the token can be opened only with the same owner.
    public func seal(_ token: String, of owner: String) throws -> [UInt8] {
        Array(
            try AES.GCM.seal(Data(token.utf8), using: sealingKey, authenticating: Data(owner.utf8)).combined ?? Data())
    }

    public func open(_ sealed: [UInt8], of owner: String) -> String? {
        guard let box = try? AES.GCM.SealedBox(combined: sealed),
            let token = try? AES.GCM.open(box, using: sealingKey, authenticating: Data(owner.utf8))
        else { return nil }
        return String(validating: token, as: UTF8.self)
    }
}

extension Data {
    /// Base64 for URLs (RFC 4648, 5), without padding.
    var urlText: String {
        base64EncodedString().replacing("+", with: "-").replacing("/", with: "_").replacing("=", with: "")
    }
}
