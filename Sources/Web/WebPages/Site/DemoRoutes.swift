import HTTPServer
import HTTPMessages
import Microblog
import MicroblogHTTP

/// The route that only the servers of a demo have.
struct DemoRoutes: PageArea {
    let parts: PageParts

    /// Adds the route by which `starling demo` has a server write the sample. Only servers can store pictures.
    func addRoutes(to routes: inout Routes) {
        guard webSessions.isDemo else { return }
        routes.on(.post, "/demo/sample") { _ in .text(String(try await demoSample.write())) }
    }
}
