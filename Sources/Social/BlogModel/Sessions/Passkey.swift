import StarlingCrypto
import TupleSpace

/// The public half of a WebAuthn credential.
package struct Passkey: Equatable, Sendable {
    /// The COSE numbers of ES256 and RS256.
    package static let algorithms: [Int64] = [-7, -257]

    /// The credential's id, in URL-safe Base64.
    package var id: String
    package var label: String
    /// The host name for which the passkey was made. It works at no other.
    package var host: String
    package var added: WallTime
    /// A SubjectPublicKeyInfo in DER.
    var publicKey: [UInt8]
    /// The last signature counter. Passkeys that sync between devices always report 0.
    package var counter: UInt64
    /// Whether it signs in only together with the password. It does after a recovery, until it is used that way once.
    package var needsPassword = false

    package init(id: String, label: String, host: String, added: WallTime, publicKey: [UInt8], counter: UInt64) {
        self.id = id
        self.label = label
        self.host = host
        self.added = added
        self.publicKey = publicKey
        self.counter = counter
    }

    var value: Value {
        let parts: [Value] = [
            .string(id), .string(label), .string(host), .time(added), .bytes(publicKey), .unsigned(counter),
        ]
        return .list(parts + (needsPassword ? [.bool(true)] : []))
    }

    /// The function that checks a signature; nil if the key's algorithm is not supported.
    package var verifier: ((_ signature: [UInt8], _ message: [UInt8]) -> Bool)? {
        // A key that one algorithm cannot read belongs to another.
        if let key = try? P256PublicKey(der: publicKey) { return key.isValid(_:of:) }
        if let key = try? RSAPublicKey(der: publicKey) { return key.isValid }
        return nil
    }
}

extension Passkey {
    init?(_ value: Value) {
        guard case .list(let parts) = value, parts.count >= 6, let id = parts[0].text, let label = parts[1].text,
            let host = parts[2].text, let added = parts[3].time, let key = parts[4].bytes,
            let counter = parts[5].unsigned
        else { return nil }
        self.init(id: id, label: label, host: host, added: added, publicKey: key, counter: counter)
        needsPassword = parts.dropFirst(6).first == .bool(true)
    }
}
