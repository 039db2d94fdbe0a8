import HTTPMessages
import HTTPServer
import Microblog
import MicroblogHTTP

/// Redirects from other addresses to the pages' own.
struct AppLinkRoutes: PageArea {
    let parts: PageParts

    /// Redirects for addresses that Mastodon apps and password managers open for settings that they do not show themselves.
    func addRoutes(to routes: inout Routes) {
        let links = [
            "/auth/edit": "/account/password", "/settings/profile": "/account",
            "/settings/privacy": "/account/preferences",
            "/settings/delete": "/account/password", "/auth/password/new": "/forgot-password",
            "/severed_relationships": "/notifications",
            "/mutes": HiddenList.muted.rawValue, "/blocks": HiddenList.blocked.rawValue,
            "/filters": SettingsPage.filters.rawValue, "/domain_blocks": HiddenList.servers.rawValue,
            "/follow_requests": PagePath.followRequests, "/settings/migration": SettingsPage.moving.rawValue,
            "/settings/aliases": SettingsPage.moving.rawValue,
            "/about/more": "/about",
            "/terms": "/about", "/privacy-policy": "/about",
        ]
        viewers.onPage(&routes, "/admin/reports/:id", needs: .moderator) { _, _, _ in .redirect("/moderation") }
        for (path, page) in links { routes.on(.get, path) { _ in .redirect(page) } }
        routes.on(.get, "/.well-known/change-password", .discovery) { _ in .redirect("/account/password") }
    }
}
