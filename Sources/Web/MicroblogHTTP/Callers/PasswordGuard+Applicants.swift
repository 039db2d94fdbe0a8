import HTTPServer
import Microblog

extension PasswordGuard {
    /// Adds somebody to the queue of sign-ups, which counts like a new account. See `AccountService.apply`.
    @discardableResult
    package func apply(
        _ applicant: Applicant, _ secret: NewSecret,
        in client: (kind: SessionRecord.Kind, name: String, scopes: Scopes)? = nil,
        _ context: RequestContext
    ) async throws -> String? {
        try limits.count(.signUp, of: context.origin.network)
        do {
            return try await inTurn(context) {
                try await microblog.accounts.apply(applicant, secret, in: client)
            }
        } catch {
            limits.forgive(.signUp, of: context.origin.network)
            throw error
        }
    }
}
