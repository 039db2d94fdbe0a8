import HTTPServer
import Microblog
import MicroblogHTTP

/// The checks of a caller that need the request's body or its route. `RequestAdmission` has made the others.
struct Authorizer: APIPart {
    let parts: APIParts

    /// Applies a token in the body (RFC 6750, 2.2). The request was admitted before that was read, and has counted for its address.
    func signIn(_ context: RequestContext, by token: String) async throws -> RequestContext {
        guard let user = try await sessions.user(showing: token) else {
            throw await microblog.programAccess.isToken(token) ? APIError.programToken : APIError.invalidToken
        }
        if user.role != .admin { try limits.count(.account, of: user.name.text) }
        var context = context
        context.caller.identity = BlogCaller.user(user)
        return context
    }

    /// The caller, who must have given the app this right.
    /// - Parameter kind: a further rate limit against which the request counts.
    func user(of call: Call, needs scope: String, costs kind: RequestLimits.Kind?) throws -> SignedInUser {
        let user = try call.user(scope)
        if let kind, user.role != .admin { try limits.count(kind, of: user.name.text) }
        return user
    }
}
