import HTTPServer
import Microblog

/// The pages for spam rules, spam waves and shared blocklists.
struct SpamPages: Sendable {
    let pages: WebPages

    var microblog: Microblog { pages.microblog }

    func addRoutes(to routes: inout Routes) {
        addSpamWaves(to: &routes)
        addInstanceBlocks(to: &routes)
        addSpamRules(to: &routes)
        addBlocklists(to: &routes)
    }
}
