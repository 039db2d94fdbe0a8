import HTTPServer
import Microblog

/// The page that shows the servers, and its actions.
struct ClusterPages: Sendable {
    let pages: WebPages

    var microblog: Microblog { pages.microblog }

    func addRoutes(to routes: inout Routes) {
        addCluster(to: &routes)
    }
}
