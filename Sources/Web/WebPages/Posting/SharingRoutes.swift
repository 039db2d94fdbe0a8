import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import WebBasics

/// Addresses that the buttons of other sites open, because other microblogs have them.
struct SharingRoutes: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        // Mastodon, X and Bluesky have these for a new post with a text.
        for path in ["/share", "/intent/post", "/intent/tweet", "/intent/compose"] {
            routes.on(.get, path) { context in
                .redirect("/compose" + (context.request.uri.query.map { "?\($0)" } ?? ""))
            }
        }
        // Mastodon instances send people here who want to follow or reply to somebody from their own site.
        routes.on(.get, "/authorize_interaction") { context in
            let address = (try context.query(allowing: "uri", "acct")).values.first ?? ""
            switch PagePath.target(of: address, origin: context.origin) {
            case .post(let id)?: return .redirect("/posts/\(id)#compose")
            case .person(let name)?: return .redirect(PagePath.person(name) ?? PagePath.id(ofPerson: name))
            default: return .redirect("/search?q=\(PercentCoding.encode(address))")
            }
        }
    }
}
