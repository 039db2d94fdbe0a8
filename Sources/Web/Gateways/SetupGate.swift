import HTTPServer
import HTTPMessages
import Microblog
import MicroblogHTTP
import TupleSpace

/// Keeps an empty site closed while it waits for a restore or for its first admin. It comes before the routes, so that no address responds with 401
/// or 404.
struct SetupGate: Sendable {
    let microblog: Microblog
    let anyoneCanWrite: Bool

    /// The first components of the paths that the setup pages and operators need.
    private static let trees: Set<Substring> = [
        "setup", "assets", "site", "favicon.ico", "language", "livez", "readyz", "writez", "stopz", "health", "metrics",
    ]

    /// - Throws: 503 if the site waits, unless the request is for setting it up.
    func check(_ context: RequestContext) async throws {
        let (request, accounts) = (context.request.head, microblog.accounts)
        if await microblog.restoreChoice.isPending(), !Self.isForSetup(request) {
            throw Self.refusal(.awaitsRestore, code: "awaits-restore")
        }
        guard !anyoneCanWrite, !accounts.isKnownToHaveAccounts, accounts.mayAwaitAdmin || !context.isLocal,
            !Self.isForSetup(request)
        else { return }
        // Only operators make tokens so far, and the tuplespace itself refuses an unknown one.
        if context.options.counting == .byToken, try context.credential() != .anonymous { return }
        // Another server may have made the first account a moment ago.
        guard try await !accounts.hasAccounts(), try await accounts.confirmNoAccounts() else { return }
        throw Self.refusal(.awaitsAdmin, code: "awaits-admin")
    }

    private static func isForSetup(_ request: HTTPRequest) -> Bool {
        let path = request.path.prefix { $0 != "?" }
        return trees.contains(path.dropFirst().prefix { $0 != "/" }) || path == "/v1/cluster"
            || path.hasPrefix(PlainPort.challengePath)
    }

    private static func refusal(_ reason: BlogError, code: String) -> APIError {
        var error = APIError(reason)
        error.status = .serviceUnavailable
        error.code = code
        error.headers[.retryAfter] = "60"
        return error
    }
}
