import HTTPServer
import HTTPMessages
import Microblog
import MicroblogHTTP

/// Keeps an empty site closed while it waits for a restore or for its first admin. It comes before the routes, so that no address responds with 401
/// or 404.
enum SetupGate {
    /// The first components of the paths that the setup pages and operators need.
    private static let trees: Set<Substring> = [
        "setup", "assets", "site", "favicon.ico", "language", "livez", "readyz", "writez", "stopz", "health", "metrics",
    ]

    /// - Throws: 503 if the site waits, unless the request is for setting it up.
    static func check(_ request: HTTPRequest, _ microblog: Microblog) async throws {
        if await microblog.restoreChoice.isPending(), !isForSetup(request) {
            throw refusal(.awaitsRestore, code: "awaits-restore")
        }
        guard microblog.accounts.mayAwaitAdmin, !isForSetup(request), try await microblog.accounts.awaitsAdmin() else {
            return
        }
        throw refusal(.awaitsAdmin, code: "awaits-admin")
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
