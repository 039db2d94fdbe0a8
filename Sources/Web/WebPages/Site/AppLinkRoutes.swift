import HTTPServer
import HTTPMessages
import Microblog

/// Redirects from other addresses to the pages' own.
extension WebPages {
    /// Redirects browsers to the page's current address. Other programs still get the response that they always got at
    /// the former one.
    static func moved(to path: String, _ context: RequestContext) -> Response? {
        let request = context.request
        guard path != request.uri.path, request.headers[.accept]?.contains("text/html") == true else { return nil }
        return Response(
            status: .movedPermanently,
            headers: [
                .location: path + (request.uri.query.map { "?\($0)" } ?? ""), .vary: "Accept",
                .cacheControl: "no-cache",
            ])
    }

    /// Redirects for addresses that Mastodon apps and password managers open for settings that they do not show themselves.
    func addAppLinks(to routes: inout Routes) {
        let links = [
            "/auth/edit": "/account/password", "/settings/profile": "/account",
            "/settings/privacy": "/account/preferences",
            "/settings/delete": "/account/password", "/auth/password/new": "/forgot-password",
            "/severed_relationships": "/notifications",
            "/mutes": HiddenList.muted.rawValue, "/blocks": HiddenList.blocked.rawValue,
            "/filters": SettingsPage.filters.rawValue, "/domain_blocks": HiddenList.servers.rawValue,
            "/follow_requests": Self.requestsPath, "/settings/migration": SettingsPage.moving.rawValue,
            "/settings/aliases": SettingsPage.moving.rawValue,
            "/about/more": "/about",
            "/terms": "/about", "/privacy-policy": "/about",
        ]
        onPage(&routes, "/admin/reports/:id", needs: .moderator) { _, _, _ in .redirect("/moderation") }
        for (path, page) in links { routes.on(.get, path) { _ in .redirect(page) } }
        routes.on(.get, "/.well-known/change-password", .discovery) { _ in .redirect("/account/password") }
    }
}
