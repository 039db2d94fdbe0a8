import HTTPServer
import HTTPMessages
import Microblog
import MicroblogHTTP

/// Keeps an empty site closed while it waits for a restore. It comes before the routes, so that no address responds with 401 or 404.
enum SetupGate {
    /// The first components of the paths that the setup pages and operators need.
    private static let trees: Set<Substring> = [
        "setup", "assets", "site", "favicon.ico", "language", "livez", "readyz", "writez", "stopz", "health", "metrics",
    ]

    /// - Throws: 503 if the site waits, unless the request is for setting it up.
    static func check(_ request: HTTPRequest, _ choice: RestoreChoice) async throws {
        guard await choice.isPending() else { return }
        let path = request.path.prefix { $0 != "?" }
        if trees.contains(path.dropFirst().prefix { $0 != "/" }) { return }
        if path == "/v1/cluster" || path.hasPrefix(PlainPort.challengePath) { return }
        var error = APIError(BlogError.awaitsRestore)
        error.status = .serviceUnavailable
        error.code = "awaits-restore"
        error.headers[.retryAfter] = "60"
        throw error
    }
}
