import HTTPMessages

/// The data that a route needs of its server. Every route needs the view of the site unless it is listed here, so a new one never shows the past.
package enum RouteNeed: Sendable {
    /// Health, metrics, the cluster's status and the program's own files.
    case nothing
    /// The tuplespace, which checks rights and positions itself. Queues and locks go on while the index is built.
    case tuples
    case view

    package init(_ method: HTTPRequest.Method, _ path: String) {
        switch path {
        case "/livez", "/readyz", "/writez", "/stopz", "/health", "/metrics", "/v1/cluster", "/cluster",
            "/cluster/figures",
            "/openapi.json", "/worker.js", "/arrived", "/language":
            self = .nothing
        // Without its preflight request, an app in a browser could not read the refusal.
        case _ where path.hasPrefix("/assets/") || method == .options: self = .nothing
        case "/request": self = .tuples
        case _ where path.hasPrefix("/v1/") || path.hasPrefix("/.well-known/acme-challenge/"): self = .tuples
        default: self = .view
        }
    }
}
