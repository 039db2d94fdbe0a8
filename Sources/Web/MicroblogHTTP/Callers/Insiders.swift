import HTTPMessages
import HTTPServer
import Microblog
import TupleSpace

/// Decides who may see how the site is run: its problems, metrics, queues' names and servers' addresses.
package struct Insiders: Sendable {
    private let microblog: Microblog
    private let sessions: WebSessions
    private let anyoneCanWrite: Bool

    /// - Parameter anyoneCanWrite: whether everybody counts until the first account exists.
    package init(microblog: Microblog, sessions: WebSessions, anyoneCanWrite: Bool) {
        self.microblog = microblog
        self.sessions = sessions
        self.anyoneCanWrite = anyoneCanWrite
    }

    /// Whether a request counts even without a member or a token.
    package func includeAnonymous(_ context: RequestContext) -> Bool {
        anyoneCanWrite && !microblog.accounts.isKnownToHaveAccounts || context.isLocal
    }

    /// - Throws: 503 for a token that this server cannot check yet.
    package func include(_ context: RequestContext) async throws -> Bool {
        if context.isLocal { return true }
        let isStarting = microblog.view.state == .starting
        if anyoneCanWrite {
            guard !isStarting, try await microblog.accounts.hasAccounts() else {
                return !microblog.accounts.isKnownToHaveAccounts
            }
        }
        guard context.request.headers.contains(.authorization) else {
            guard microblog.view.isServing, context.request.headers.contains(.cookie) else { return false }
            return try await sessions.user(context) != nil
        }
        guard !isStarting else {
            throw APIError.busy("this server cannot check tokens until it has heard from a leader")
        }
        let token = context.applicationToken
        if microblog.view.isServing, microblog.sessions.knownUser(by: Secret.digest(token)) != nil { return true }
        return await microblog.programAccess.isToken(token)
    }

    /// - Throws: 401 unless the request is an insider's.
    package func require(_ context: RequestContext) async throws {
        guard try await !include(context) else { return }
        throw APIError.unauthorized(
            "not-allowed",
            "This needs a member or a token, or a request to localhost without a proxy. Send 'Authorization: Bearer TOKEN' with a token of `starling admin token create --user NAME`"
        )
    }
}
