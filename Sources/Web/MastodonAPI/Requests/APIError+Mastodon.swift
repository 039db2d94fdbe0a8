import HTTPMessages
import HTTPServer

extension APIError {
    static let invalidToken = APIError.unauthorized("invalid-token", "The access token is invalid")
    static let noRecord = APIError(.notFound, "not-found", "Record not found")
    /// Mastodon's response to people without the right role.
    static let notAllowed = APIError(.forbidden, "not-allowed", "This action is not allowed")

    static func invalid(_ why: String) -> APIError {
        APIError(.unprocessableContent, "invalid", "Validation failed: \(why)")
    }
}
