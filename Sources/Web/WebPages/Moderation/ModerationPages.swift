import HTTPServer
import Microblog

/// The pages for reports, decisions about accounts, appeals and sign-ups.
struct ModerationPages: Sendable {
    let pages: WebPages

    var microblog: Microblog { pages.microblog }

    func addRoutes(to routes: inout Routes) {
        addModeration(to: &routes)
        addAdminPeople(to: &routes)
        addAdminPerson(to: &routes)
        addAccountActions(to: &routes)
    }
}
