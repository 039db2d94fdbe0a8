import HTTPMessages

/// The pages of other sites that may send requests to a route, and read the responses (CORS).
package enum OtherSites: Sendable {
    case none
    /// Pages that send a token.
    ///
    /// Browsers do not add tokens by themselves, as they do cookies. So such a page can do only what its token allows. It cannot use the rights of
    /// everybody who reaches this port, which the person at the browser may have.
    case withToken
    /// All pages, because Mastodon clients run in browsers, too. Cookies have no effect on these routes.
    case all

    /// The headers that allow it to the browser, or nil if this request may not come from a page of another site.
    func headers(for request: HTTPRequest) -> HTTPFields? {
        switch self {
        case .none: nil
        case .withToken: Self.showsToken(request) ? Self.withTokenHeaders : nil
        case .all: Self.allHeaders
        }
    }

    /// Whether this is a request with a token, or the preflight request for one.
    private static func showsToken(_ request: HTTPRequest) -> Bool {
        guard request.method == .options else { return request.headerFields[.authorization] != nil }
        let announced = request.headerFields[.accessControlRequestHeaders]?.lowercased() ?? ""
        return announced.split(separator: ",").contains { $0.filter { $0 != " " } == "authorization" }
    }

    private static let withTokenHeaders: HTTPFields = [
        .accessControlAllowOrigin: "*", .accessControlAllowMethods: "GET, POST, PUT, DELETE, OPTIONS",
        .accessControlExposeHeaders: "Starling-Position, Retry-After, X-Request-Id", .accessControlMaxAge: "86400",
    ]

    private static let allHeaders: HTTPFields = [
        .accessControlAllowOrigin: "*", .accessControlAllowMethods: "GET, POST, PUT, PATCH, DELETE, OPTIONS",
        .accessControlExposeHeaders: "Link, X-RateLimit-Limit, X-RateLimit-Remaining, X-RateLimit-Reset, X-Request-Id",
        .accessControlMaxAge: "86400",
    ]
}
