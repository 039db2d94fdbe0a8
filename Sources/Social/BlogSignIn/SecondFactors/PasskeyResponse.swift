import Base64Coding
import BlogModel
import Sodium
import TupleJSON
import TupleSpace

/// A browser's response to a challenge, as `passkeys.js` sends it. The checks follow WebAuthn Level 2, sections 7.1 and 7.2.
///
/// The site accepts any maker's authenticator, so it asks for no attestation.
package struct PasskeyResponse: Sendable {
    package enum Ceremony: String, Sendable {
        case registration = "webauthn.create"
        case authentication = "webauthn.get"
    }

    private static let (userPresent, userVerified, hasCredential): (UInt8, UInt8, UInt8) = (1, 4, 0x40)
    /// The authenticator data begins with the hash of the host, a byte of flags, and the counter.
    private static let (flags, counter) = (32, 33..<37)

    let id: String
    let challenge: String
    /// The account that the authenticator names; nil for a security key that stores none.
    let account: TupleID?
    private let host: String
    private let clientData, authenticatorData, signature, publicKey: [UInt8]

    /// - Throws: `notAllowed` if the response is malformed, or was made for another site or ceremony.
    package init(_ text: String, to ceremony: Ceremony, at party: RelyingParty) throws(BlogError) {
        // Whatever is wrong with the response, its sender gets the same refusal.
        guard text.utf8.count <= BlogLimits.passkeyResponseBytes, let json = try? JSONParser.parse(Array(text.utf8))
        else { throw .wrongPasskey }
        func bytes(_ name: String) -> [UInt8] {
            if case .string(let encoded)? = json[name] { Base64URL.decode(encoded) ?? [] } else { [] }
        }
        let (clientData, data) = (bytes("clientData"), bytes("authenticatorData"))
        guard let client = try? JSONParser.parse(clientData), case .string(ceremony.rawValue)? = client["type"],
            case .string(let origin)? = client["origin"], party.origins.contains(origin),
            client["crossOrigin"]?.text != "true", case .string(let challenge)? = client["challenge"],
            data.count >= Self.counter.upperBound, data.starts(with: Sodium.SHA256.hash(party.host)),
            data[Self.flags] & Self.userPresent != 0, (1...1_023).contains(bytes("id").count)
        else { throw .wrongPasskey }
        id = Base64URL.encode(bytes("id"))
        self.challenge = challenge
        host = party.host
        account = TupleID(String(decoding: bytes("user"), as: UTF8.self))
        self.clientData = clientData
        authenticatorData = data
        (signature, publicKey) = (bytes("signature"), bytes("publicKey"))
    }

    /// Whether the authenticator asked for a PIN, a fingerprint or a face.
    var isUserVerified: Bool { authenticatorData[Self.flags] & Self.userVerified != 0 }
    var counter: UInt64 { authenticatorData[Self.counter].reduce(0) { $0 << 8 | UInt64($1) } }

    func newPasskey(label: String, at now: WallTime) throws(BlogError) -> Passkey {
        // Some password managers give the browser no key of its own, so that one counts only if the authenticator data has none.
        var publicKey = publicKey
        if authenticatorData[Self.flags] & Self.hasCredential != 0 {
            guard let credential = AttestedCredential(authenticatorData[Self.counter.upperBound...]),
                Base64URL.encode(credential.id) == id, let key = credential.publicKey
            else { throw .wrongPasskey }
            publicKey = key
        }
        let passkey = Passkey(id: id, label: label, host: host, added: now, publicKey: publicKey, counter: counter)
        guard publicKey.count <= BlogLimits.passkeyBytes, passkey.verifier != nil else { throw .wrongPasskey }
        return passkey
    }

    /// A counter that does not grow is the sign of a cloned authenticator.
    func isSigned(by passkey: Passkey) -> Bool {
        passkey.id == id && passkey.host == host && (counter > passkey.counter || passkey.counter == 0)
            && passkey.verifier?(signature, authenticatorData + Sodium.SHA256.hash(clientData)) == true
    }
}

/// The site as a browser sees it.
package struct RelyingParty: Sendable {
    /// The host name, without a port.
    package var host: String
    /// The origins whose pages may ask for passkeys.
    var origins: [String]

    package init(host: String, origins: [String]) {
        self.host = host
        self.origins = origins
    }
}
