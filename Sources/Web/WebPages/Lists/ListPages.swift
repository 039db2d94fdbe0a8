import HTTPServer
import Microblog

/// The pages for lists and collections of people.
struct ListPages: Sendable {
    let pages: WebPages

    var microblog: Microblog { pages.microblog }

    func addRoutes(to routes: inout Routes) {
        addLists(to: &routes)
        addCollections(to: &routes)
    }
}
