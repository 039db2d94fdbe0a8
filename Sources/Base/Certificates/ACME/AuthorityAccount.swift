import StarlingCrypto
import Foundation

/// The key of an account at a certificate authority, and the signature of requests with it (RFC 8555, section 6.2). It contains a secret.
public struct AuthorityAccount: Sendable {
    private let key: P256.Signing.PrivateKey

    /// Derives the key from a server's own secret key, so that the server always has the same account. The authority makes the account when it first
    /// sees the key.
    public init(ofServer secretKey: [UInt8]) {
        var seed = Data(secretKey)
        while true {
            let code = HMAC<SHA256>.authenticationCode(
                for: Data("starling account at a certificate authority 1".utf8), using: SymmetricKey(data: seed))
            seed = Data(code)
            // One in four billion numbers is no key.
            guard let key = try? P256.Signing.PrivateKey(rawRepresentation: seed) else { continue }
            self.key = key
            return
        }
    }

    private struct PublicKey: Encodable {
        // RFC 7638 wants exactly these members, in this order, which is also that of their names.
        var crv = "P-256"
        var kty = "EC"
        var x: String
        var y: String
    }

    private var publicKey: PublicKey {
        // The first byte only says that both coordinates follow.
        let point = key.publicKey.x963Representation.dropFirst()
        return PublicKey(x: point.prefix(32).base64URL, y: point.suffix(32).base64URL)
    }

    /// The key's name in answers to challenges (RFC 7638).
    var thumbprint: String {
        guard let text = try? JSONEncoder.forAuthorities.encode(publicKey) else { return "" }
        return Data(SHA256.hash(data: text)).base64URL
    }

    private struct Header: Encodable {
        var alg = "ES256"
        var jwk: PublicKey?
        var kid: String?
        var nonce: String
        var url: String
    }

    private struct Message: Encodable {
        var payload: String
        var protected: String
        var signature: String
    }

    /// - Parameters:
    ///   - payload: the JSON text to sign, or nothing to ask for a resource.
    ///   - address: the account's address; nil before the authority has told it.
    func sign(_ payload: Data, to url: String, nonce: String, address: String?) throws -> [UInt8] {
        let header = Header(jwk: address == nil ? publicKey : nil, kid: address, nonce: nonce, url: url)
        let (protected, payload) = (try JSONEncoder.forAuthorities.encode(header).base64URL, payload.base64URL)
        let signature = try key.signature(for: Data("\(protected).\(payload)".utf8))
        return Array(
            try JSONEncoder.forAuthorities.encode(
                Message(payload: payload, protected: protected, signature: signature.rawRepresentation.base64URL)))
    }
}

extension JSONEncoder {
    static var forAuthorities: JSONEncoder {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return encoder
    }
}

extension Data {
    /// Base64 for addresses, without padding (RFC 4648, section 5).
    var base64URL: String {
        base64EncodedString().replacing("+", with: "-").replacing("/", with: "_").replacing("=", with: "")
    }
}
