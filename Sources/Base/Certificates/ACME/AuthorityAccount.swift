import Base64Coding
import Foundation
import Sodium
import StarlingCrypto

/// The key of an account at a certificate authority, and the signature of requests with it (RFC 8555, section 6.2). It contains a secret.
public struct AuthorityAccount: Sendable {
    private let scalar: [UInt8]

    /// Derives the key from a server's own secret key, so that the server always has the same account. The authority makes the account when it first
    /// sees the key.
    public init(ofServer secretKey: [UInt8]) {
        let purpose = Array("starling account at a certificate authority 1".utf8)
        var scalar = secretKey
        // One in four billion numbers is no key.
        repeat { scalar = SHA256.authenticationCode(of: purpose, key: scalar) } while !P256PrivateKey.isScalar(scalar)
        self.scalar = scalar
    }

    private struct PublicKey: Encodable {
        // RFC 7638 wants exactly these members, in this order, which is also that of their names.
        var crv = "P-256"
        var kty = "EC"
        var x: String
        var y: String

        init(of key: P256PrivateKey) {
            // The first byte only says that both coordinates follow.
            let point = key.publicKey.point.dropFirst()
            (x, y) = (Base64URL.encode(point.prefix(32)), Base64URL.encode(point.suffix(32)))
        }
    }

    /// The key's name in answers to challenges (RFC 7638).
    var thumbprint: String {
        get throws {
            let text = try JSONEncoder.forAuthorities.encode(PublicKey(of: P256PrivateKey(scalar: scalar)))
            return Base64URL.encode(SHA256.hash(Array(text)))
        }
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
        let key = try P256PrivateKey(scalar: scalar)
        let header = Header(jwk: address == nil ? PublicKey(of: key) : nil, kid: address, nonce: nonce, url: url)
        let protected = Base64URL.encode(try JSONEncoder.forAuthorities.encode(header))
        let payload = Base64URL.encode(payload)
        let signature = Base64URL.encode(try key.webSignature(of: Array("\(protected).\(payload)".utf8)))
        return Array(
            try JSONEncoder.forAuthorities.encode(
                Message(payload: payload, protected: protected, signature: signature)))
    }
}

extension JSONEncoder {
    static var forAuthorities: JSONEncoder {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return encoder
    }
}
