import Base64Coding
import StarlingCrypto
import TupleJSON

/// The keys with which a provider signs ID tokens (RFC 7517).
struct KeySet {
    /// `none` and the HMACs are missing on purpose: they need no private key.
    enum Algorithm: String {
        case rsa = "RS256"
        case p256 = "ES256"
    }

    private struct Key {
        let id: String?
        let algorithm: Algorithm
        let isValid: (_ signature: [UInt8], _ message: [UInt8]) -> Bool
    }

    /// A token without `kid` is checked with every key, so their number is limited.
    static let keyLimit = 100

    private let keys: [Key]

    /// Skips keys of other kinds and for other uses.
    init(_ document: JSON, at place: String) throws(OpenIDFailure) {
        let listed = document["keys"]?.asList ?? []
        guard listed.count <= Self.keyLimit else {
            throw OpenIDFailure(.invalidResponse, "\(place) has more than \(Self.keyLimit) keys. Remove the old ones")
        }
        keys = listed.compactMap(Self.key)
        guard !keys.isEmpty else {
            throw OpenIDFailure(
                .invalidResponse,
                "\(place) has no usable key. Give the provider a key for RS256 with 2048 to 8192 bits, or for ES256")
        }
    }

    private static func key(_ json: JSON) -> Key? {
        func bytes(_ name: String) -> [UInt8] { json[name]?.asString.flatMap(Base64URL.decode) ?? [] }
        guard json["use"]?.isString("sig") ?? true, json["key_ops"] == nil || json.strings("key_ops").contains("verify")
        else { return nil }
        let id = json["kid"]?.asString
        let key: Key
        switch json["kty"]?.asString {
        case "RSA":
            guard let rsa = try? RSAPublicKey(modulus: bytes("n"), exponent: bytes("e")) else { return nil }
            key = Key(id: id, algorithm: .rsa) { rsa.isValid($0, of: $1) }
        case "EC" where json["crv"]?.asString == "P-256":
            guard let point = try? P256PublicKey(point: [4] + bytes("x") + bytes("y")) else { return nil }
            key = Key(id: id, algorithm: .p256) { point.isValid(webSignature: $0, of: $1) }
        default: return nil
        }
        return json["alg"]?.isString(key.algorithm.rawValue) ?? true ? key : nil
    }

    /// The claims of a token that one of the keys has signed (RFC 7515, 5.2). The caller must check them.
    func payload(of token: String) throws(OpenIDFailure) -> JSON {
        func refusal(_ problem: String) -> OpenIDFailure { OpenIDFailure(.invalidToken, "the ID token \(problem)") }
        let texts = token.split(separator: ".", maxSplits: 3, omittingEmptySubsequences: false)
        let parts = texts.compactMap { Base64URL.decode(String($0)) }
        guard texts.count == 3, parts.count == 3, let header = JSON(object: parts[0]),
            let payload = JSON(object: parts[1])
        else { throw refusal("is not a signed JSON Web Token. Turn off the encryption of tokens at the provider") }
        let name = header["alg"]?.asString
        guard let algorithm = name.flatMap(Algorithm.init) else {
            throw refusal("has the algorithm \(OpenIDFailure.quote(name)). Let the provider sign with RS256 or ES256")
        }
        guard header["crit"] == nil else { throw refusal("needs extensions (crit). Turn them off at the provider") }
        let id = header["kid"]?.asString
        let fitting = keys.filter { $0.algorithm == algorithm && (id == nil || $0.id == id) }
        guard !fitting.isEmpty else {
            throw refusal(
                "needs an \(algorithm.rawValue) key\(id.map { " with the kid \(OpenIDFailure.quote($0))" } ?? ""), "
                    + "but the key set has no such usable key. Check the provider's keys: RSA needs 2048 bits")
        }
        let message = Array("\(texts[0]).\(texts[1])".utf8)
        guard fitting.contains(where: { $0.isValid(parts[2], message) }) else {
            throw refusal("has a wrong signature. Check that the provider publishes the key with which it signs")
        }
        return payload
    }
}
