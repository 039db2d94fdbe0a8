import Base64Coding
import Foundation
import Microblog
@testable import MicroblogFixtures
import Sodium
import StarlingCrypto
import TupleJSON
import TupleSpace

/// An authenticator with one passkey, and the browser that talks to it.
struct TestAuthenticator {
    var account: TupleID
    var id = Secret(prefix: "").text
    var scalar = [1] + RandomBytes.make(31)
    /// If it is set, it replaces the key with that scalar.
    var rsaKey: RSAPrivateKey?
    var host = "club.example"
    var origin = "https://club.example"
    var type: String?
    var isInFrame = false
    /// The user is present and verified.
    var flags: UInt8 = 5
    var counter: UInt8 = 0
    /// Whether a registration has its key only in the authenticator data, as with some password managers.
    var hidesPublicKey = false

    private var key: P256PrivateKey { get throws { try P256PrivateKey(scalar: scalar) } }

    /// The model, the credential's id and its COSE key.
    private func credential() throws -> [UInt8] {
        let id = Base64URL.decode(id) ?? []
        var bytes = [UInt8](repeating: 0, count: 17) + [UInt8(id.count)] + id
        if let rsaKey {
            // In PKCS #1 the modulus follows the version.
            let modulus = DERValue(try rsaKey.der())?.parts[1].content ?? []
            bytes += [0xa4, 1, 3, 3, 0x39, 1, 0, 0x20, 0x59, 1, 0]
            bytes += modulus.suffix(256)
            return bytes + [0x21, 0x43, 1, 0, 1]
        }
        let point = Array(try key.publicKey.point.dropFirst())
        bytes += [0xa5, 1, 2, 3, 0x26, 0x20, 1, 0x21, 0x58, 32]
        bytes += point[..<32]
        bytes += [0x22, 0x58, 32]
        return bytes + point[32...]
    }

    func respond(to challenge: String, _ ceremony: PasskeyResponse.Ceremony = .authentication) throws -> PasskeyResponse
    {
        let client: JSON = [
            "type": .string(type ?? ceremony.rawValue), "origin": .string(origin), "challenge": .string(challenge),
            "crossOrigin": .bool(isInFrame),
        ]
        var data = SHA256.hash(host) + [flags, 0, 0, 0, counter]
        if hidesPublicKey, ceremony == .registration {
            data[32] |= 0x40
            data += try credential()
        }
        let signed = data + SHA256.hash(client.bytes)
        let signature = try rsaKey?.signature(of: signed) ?? key.signature(of: signed)
        let publicKey = try rsaKey?.publicKey.der ?? key.publicKey.der
        func encoded(_ bytes: some Sequence<UInt8>) -> JSON { .string(Base64URL.encode(bytes)) }
        let response: JSON = [
            "id": .string(id), "clientData": encoded(client.bytes), "authenticatorData": encoded(data),
            "signature": encoded(signature), "user": encoded(account.description.utf8),
            "publicKey": hidesPublicKey ? "" : encoded(publicKey),
        ]
        return try PasskeyResponse(
            response.text, to: ceremony, at: RelyingParty(host: "club.example", origins: ["https://club.example"]))
    }

    /// - Returns: the recovery codes.
    @discardableResult
    func register(for user: SignedInUser, at blog: Microblog) async throws -> [String] {
        let ticket = try await blog.sessions.enrolment.begin(for: user, blog.proof(of: user))
        let response = try respond(to: try await blog.sessions.secondFactors.challenge(), .registration)
        return try await blog.sessions.enrolment.addPasskey(response, label: "phone", for: user, ticket: ticket)
    }

    @discardableResult
    func signIn(at blog: Microblog) async throws -> AccountName {
        let response = try respond(to: try await blog.sessions.secondFactors.challenge())
        return try await blog.sessions.signIn(with: response, application: "a test").user.name
    }
}
