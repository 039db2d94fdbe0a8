import HTTPMessages

/// The routes that visitors can use on a closed site. All others need a member, so a new route is closed until it is listed here.
///
/// A listed route must show visitors neither members nor posts.
package enum VisitorRoutes {
    /// The first components of patterns that are open with everything below them.
    private static let trees: Set<Substring> = [
        "about", "privacy-policy", "terms", "language",
        "login", "logout", "signup", "setup", "new-password", "forgot-password", "stop-mail", "oauth",
        "assets", "site", "favicon.ico", "manifest.webmanifest", "robots.txt", "worker.js", "offline", "arrived",
        "livez", "readyz", "writez", "health", "metrics", "nodeinfo", "openapi.json",
        // Apps load pictures without a token. These are drawn from the address alone, or need a signature.
        "avatars", "headers", "posters", "proxy", "media",
        // This route accepts an app's token, too, and sends visitors to the sign-in page itself.
        "files",
    ]

    private static let routes: Set<String> = [
        "GET /.well-known/acme-challenge/:token", "GET /.well-known/change-password", "GET /.well-known/nodeinfo",
        "GET /.well-known/oauth-authorization-server", "GET /account/deleted", "GET /auth/password/new",
        "GET /v1/cluster",
        "GET /api/v1/instance", "GET /api/v2/instance", "GET /api/v1/instance/rules",
        "GET /api/v1/instance/extended_description", "GET /api/v1/instance/privacy_policy",
        "GET /api/v1/instance/terms_of_service", "GET /api/v1/instance/languages", "GET /api/v1/streaming/health",
        "POST /api/v1/apps", "GET /api/v1/apps/verify_credentials", "POST /api/v1/accounts", "POST /api/starling/keys",
        // Operators send a ticket instead of a member's token.
        "GET /api/starling/data", "POST /api/starling/data",
        // The signed link from a member's mail shows one event.
        "GET /events/:id/answer", "POST /events/:id/answer",
        // The link that confirms an address works in any browser.
        "GET /account/email/confirm", "POST /account/email/confirm",
        // A secret address gives one member's agenda to their calendar.
        "GET /events/calendar.ics",
        // The form comes back with its text if the author's session has ended.
        "POST /posts",
    ]

    /// Whether a route also works while a restored site is closed. People can sign in then, but neither sign up nor get anybody's data.
    package static func staysOpen(afterRestore method: HTTPRequest.Method, _ pattern: String) -> Bool {
        let closed = [
            "/media", "/files", "/proxy", "/signup", "/posts", "/events", "/login/data", "/login/delete",
            "/login/provider/new",
            "/account/email", "/api/starling/data",
            "/api/v1/accounts",
        ]
        return contains(method, pattern) && !closed.contains { pattern.hasPrefix($0) }
    }

    package static func contains(_ method: HTTPRequest.Method, _ pattern: String) -> Bool {
        trees.contains(pattern.dropFirst().prefix { $0 != "/" })
            || routes.contains("\(method == .head ? "GET" : method.rawValue) \(pattern)")
    }
}
