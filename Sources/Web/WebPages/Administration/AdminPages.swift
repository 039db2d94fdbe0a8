import HTTPServer
import Microblog

/// The pages on which admins configure and watch the site.
struct AdminPages: Sendable {
    let pages: WebPages

    var microblog: Microblog { pages.microblog }

    func addRoutes(to routes: inout Routes) {
        addAdminFactors(to: &routes)
        addAdminTopics(to: &routes)
        addActivityLog(to: &routes)
        addOverview(to: &routes)
        addSite(to: &routes)
        addEmoji(to: &routes)
        addAppearance(to: &routes)
        addAdminAnnouncements(to: &routes)
        addRelays(to: &routes)
        addFederation(to: &routes)
        addInvitations(to: &routes)
        addAccess(to: &routes)
        addMail(to: &routes)
        addStorage(to: &routes)
        addQueues(to: &routes)
        addBackups(to: &routes)
    }
}
