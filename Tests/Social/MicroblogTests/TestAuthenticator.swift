#if TLS
import Crypto
import CryptoExtras
import Foundation
@testable import Microblog
import TupleJSON
import TupleSpace

/// An authenticator with one passkey, and the browser that talks to it.
struct TestAuthenticator {
    var account: TupleID
    var id = Secret(prefix: "").text
    var key = P256.Signing.PrivateKey()
    /// If it is set, it replaces `key`.
    var rsaKey: _RSA.Signing.PrivateKey?
    var host = "club.example"
    var origin = "https://club.example"
    var type: String?
    var isInFrame = false
    /// The user is present and verified.
    var flags: UInt8 = 5
    var counter: UInt8 = 0

    func respond(to challenge: String, _ ceremony: PasskeyResponse.Ceremony = .authentication) throws -> PasskeyResponse
    {
        let client: JSON = [
            "type": .string(type ?? ceremony.rawValue), "origin": .string(origin), "challenge": .string(challenge),
            "crossOrigin": .bool(isInFrame),
        ]
        let data = Array(SHA256.hash(data: Array(host.utf8))) + [flags, 0, 0, 0, counter]
        let signed = data + Array(SHA256.hash(data: client.bytes))
        let signature =
            try rsaKey?.signature(for: signed, padding: .insecurePKCS1v1_5).rawRepresentation
            ?? key.signature(for: signed).derRepresentation
        func encoded(_ bytes: some Sequence<UInt8>) -> JSON { .string(Secret.text(of: bytes)) }
        let response: JSON = [
            "id": .string(id), "clientData": encoded(client.bytes), "authenticatorData": encoded(data),
            "signature": encoded(signature), "user": encoded(String(account.rawValue).utf8),
            "publicKey": encoded(rsaKey?.publicKey.derRepresentation ?? key.publicKey.derRepresentation),
        ]
        return try PasskeyResponse(
            response.text, to: ceremony, at: RelyingParty(host: "club.example", origins: ["https://club.example"]))
    }

    /// - Returns: the recovery codes.
    @discardableResult
    func register(for user: SignedInUser, at blog: Microblog) async throws -> [String] {
        let ticket = try await blog.sessions.enrolment.begin(for: user, password: TestMicroblog.password)
        let response = try respond(to: try await blog.sessions.secondFactors.challenge(), .registration)
        return try await blog.sessions.enrolment.addPasskey(response, label: "phone", for: user, ticket: ticket)
    }

    @discardableResult
    func signIn(at blog: Microblog) async throws -> AccountName {
        let response = try respond(to: try await blog.sessions.secondFactors.challenge())
        return try await blog.sessions.signIn(with: response, application: "a test").user.name
    }
}
#endif
