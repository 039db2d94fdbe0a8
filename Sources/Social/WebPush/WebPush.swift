import Base64Coding
import Foundation
import OutgoingHTTP
import Sodium
import StarlingCrypto

/// Messages for devices. They pass through services and relays that cannot read them (RFC 8030, 8291, 8292). All keys are derived from the cluster's
/// secret, so every server has the same ones, and none is stored.
public struct WebPush: Sendable {
    /// How a push service treats a message (RFC 8030, 5.2 and 5.3).
    public struct Handling: Equatable, Sendable {
        /// Push services keep no message for longer.
        private static let mostSeconds: UInt64 = 28 * 24 * 3_600

        /// Whether the message wakes a sleeping phone.
        let isUrgent: Bool
        /// The time for which a service keeps a message that it cannot deliver.
        let seconds: UInt64

        public init(isUrgent: Bool = false, seconds: UInt64? = nil) {
            self.isUrgent = isUrgent
            self.seconds = min(seconds ?? 48 * 3_600, Self.mostSeconds)
        }
    }

    private let signingKey: P256PrivateKey
    private let sealingKey: [UInt8]
    private let topicKey: [UInt8]

    /// The maximum size of a text. With the data that relays add, a longer one is too large for some services.
    public static let textBytes = 2_560

    /// - Returns: nil if the secret is empty, or OpenSSL fails.
    public init?(clusterSecret: [UInt8]) {
        func derive(_ purpose: String) -> [UInt8]? {
            try? HKDF.derive(32, from: clusterSecret, info: Array("starling \(purpose)".utf8))
        }
        // About one in 2^32 numbers is too large to be a key. The next one is used then.
        guard
            let scalar = (0..<8).lazy.compactMap({ derive("push signatures \($0)") }).first(
                where: P256PrivateKey.isScalar),
            let signingKey = try? P256PrivateKey(scalar: scalar), let sealingKey = derive("push tokens"),
            let topicKey = derive("push topics")
        else { return nil }
        self.signingKey = signingKey
        self.sealingKey = sealingKey
        self.topicKey = topicKey
    }

    /// The public key by which push services know the cluster. It has padding, as in Mastodon.
    public var publicKey: String { Base64URL.encode(signingKey.publicKey.point, padded: true) }

    /// Whether messages can be encrypted for this key.
    public static func isKey(_ bytes: [UInt8]) -> Bool {
        (try? P256PublicKey(point: bytes)) != nil
    }

    /// - Parameters:
    ///   - text: at most `textBytes`.
    ///   - name: tells the message from others for the same device. If the service still has one of this name, it keeps only the new one.
    ///   - sender: a page of ours, for the operators of the push service.
    ///   - now: seconds since 1970.
    public func request(
        _ text: [UInt8], named name: String, to receiver: PushReceiver, from sender: OutgoingURL?, now: UInt64,
        handling: Handling = Handling()
    ) throws -> OutgoingRequest {
        let token = try signedToken(for: receiver.endpoint, from: sender, now: now)
        let ownKey = Base64URL.encode(signingKey.publicKey.point)
        let message = try PushEncryption(for: receiver)
        var headers = [
            (name: "TTL", value: String(handling.seconds)), ("Urgency", handling.isUrgent ? "high" : "normal"),
            ("Content-Type", "application/octet-stream"),
        ]
        if Self.keepsTopics(receiver.endpoint) { headers.append(("Topic", topic(of: name))) }
        if receiver.isStandard {
            headers += [("Content-Encoding", "aes128gcm"), ("Authorization", "vapid t=\(token),k=\(ownKey)")]
            return OutgoingRequest("POST", receiver.endpoint, headers: headers, body: try message.standard(text))
        }
        headers += [
            ("Content-Encoding", "aesgcm"), ("Encryption", "salt=\(Base64URL.encode(message.salt))"),
            ("Crypto-Key", "dh=\(Base64URL.encode(message.publicKey));p256ecdsa=\(ownKey)"),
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
        Base64URL.encode(SHA256.authenticationCode(of: Array(name.utf8), key: topicKey).prefix(24))
    }

    /// The signed token of RFC 8292, 2.
    private func signedToken(for endpoint: OutgoingURL, from sender: OutgoingURL?, now: UInt64) throws -> String {
        let subject = sender.map { #","sub":"https://\#($0.host)""# } ?? ""
        let claims = #"{"aud":"\#(endpoint.origin)","exp":\#(now + 12 * 3_600)\#(subject)}"#
        let header = #"{"typ":"JWT","alg":"ES256"}"#
        let text = "\(Base64URL.encode(header.utf8)).\(Base64URL.encode(claims.utf8))"
        return "\(text).\(Base64URL.encode(try signingKey.webSignature(of: Array(text.utf8))))"
    }

    // MARK: - Stored tokens

    /// Encrypts a token so that only this cluster's servers can read it.
    /// - Parameter owner: the token can be opened only with the same owner.
    /// - Returns: the nonce, the ciphertext and the tag.
    public func seal(_ token: String, of owner: String) throws -> [UInt8] {
        let nonce = RandomBytes.make(AESGCM.nonceBytes)
        return try nonce + AESGCM.seal(Array(token.utf8), key: sealingKey, nonce: nonce, associated: Array(owner.utf8))
    }

    public func open(_ sealed: [UInt8], of owner: String) -> String? {
        let (nonce, rest) = (Array(sealed.prefix(AESGCM.nonceBytes)), Array(sealed.dropFirst(AESGCM.nonceBytes)))
        guard let token = try? AESGCM.open(rest, key: sealingKey, nonce: nonce, associated: Array(owner.utf8)) else {
            return nil
        }
        return String(validating: token, as: UTF8.self)
    }
}
