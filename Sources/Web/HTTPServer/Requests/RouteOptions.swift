/// How requests to a route are treated before and after its handler.
package struct RouteOptions: Equatable, Sendable {
    /// The key by which requests are counted. This also says how their callers are identified.
    package enum Counting: Sendable {
        /// Counts by the tuplespace token that a program sends, or else by address.
        case byToken
        /// Counts by the account whose token an app of the Mastodon API sends, or else by address.
        case byAccount
        case byAddress
        /// Counts only forms: by the account that is signed in by a cookie, or else by address.
        case forms
        case nothing
    }

    /// Whether programs send the requests, and not people with a browser. Programs get errors as JSON, and a position
    /// of the tuplespace with every response. Routes that check the query (`query(allowing:)`) refuse a program's
    /// unknown parameters. Routes for people refuse forms from other sites.
    package var isForPrograms: Bool
    /// The pages of other sites that may send requests to the route.
    package var otherSites: OtherSites
    package var counting: Counting
    /// Whether everybody gets the same response, without any secret. Such a response is compressed even if the browser
    /// sends a cookie.
    package var isSameForAll = false

    package init(isForPrograms: Bool, otherSites: OtherSites, counting: Counting) {
        self.isForPrograms = isForPrograms
        self.otherSites = otherSites
        self.counting = counting
    }

    /// Pages, their forms, and files for browsers.
    package static let page = RouteOptions(isForPrograms: false, otherSites: .none, counting: .forms)
    /// The tuplespace.
    package static let program = RouteOptions(isForPrograms: true, otherSites: .withToken, counting: .byToken)
    /// The Mastodon API.
    package static let app = RouteOptions(isForPrograms: true, otherSites: .all, counting: .byAccount)
    /// Facts about this server, such as its health.
    package static let information = RouteOptions(isForPrograms: true, otherSites: .none, counting: .nothing)
    /// Facts by which apps and other instances find out what this instance is.
    package static let discovery = RouteOptions(isForPrograms: true, otherSites: .all, counting: .nothing)

    /// The properties for URLs without a route, if the routes near them have these two options.
    func common(with other: RouteOptions) -> RouteOptions {
        RouteOptions(
            isForPrograms: isForPrograms && other.isForPrograms,
            otherSites: otherSites == other.otherSites ? otherSites : .none, counting: .nothing)
    }
}
