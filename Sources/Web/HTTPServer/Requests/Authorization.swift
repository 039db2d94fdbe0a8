import HTTPMessages
import Sodium
import TupleSpace

extension RequestContext {
    /// The token that the client sends (RFC 6750).
    package func credential() throws(APIError) -> Credential {
        guard let field = request.headers[.authorization] else { return .anonymous }
        let parts = Array(field.utf8).split(separator: UInt8(ascii: " "), maxSplits: 1)
        guard request.headers.count(of: .authorization) == 1, parts.count == 2,
            parts[0].lazy.map({ $0 | 0x20 }).elementsEqual("bearer".utf8),
            let digest = TokenDigest(sha256: SHA256.hash(Array(parts[1])))
        else {
            throw .unauthorized("malformed", "the Authorization header is 'Bearer' and a token")
        }
        return .token(digest)
    }
}

extension APIError {
    package static func unauthorized(_ code: String, _ message: String) -> APIError {
        APIError(.unauthorized, code, message, headers: [.wwwAuthenticate: "Bearer"])
    }
}
