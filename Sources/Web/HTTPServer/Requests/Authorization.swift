import HTTPMessages
import Sodium
import TupleSpace

extension RequestContext {
    /// The token that the client sends (RFC 6750).
    package func credential() throws(APIError) -> Credential {
        let fields = request.headers[values: .authorization]
        guard let field = fields.first else { return .anonymous }
        let parts = field.split(separator: " ", maxSplits: 1)
        guard fields.count == 1, parts.count == 2, parts[0].lowercased() == "bearer",
            let digest = TokenDigest(sha256: SHA256.hash(String(parts[1])))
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
