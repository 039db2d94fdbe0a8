import HTTPServer
import Microblog

/// The pages on which people change their own account.
struct SettingsPages: Sendable {
    let pages: WebPages

    var microblog: Microblog { pages.microblog }

    func addRoutes(to routes: inout Routes) {
        addFilters(to: &routes)
        addSecurity(to: &routes)
        addAccount(to: &routes)
        addMailbox(to: &routes)
        addOwnData(to: &routes)
        addOldPosts(to: &routes)
        addMoving(to: &routes)
    }
}
