import HTTPServer
import HTTPMessages
import Microblog
import MicroblogHTTP

extension WebPages {
    /// Adds the route by which `starling demo` has a server write the sample. Only servers can store pictures.
    func addDemo(to routes: inout Routes) {
        guard sessions.isDemo else { return }
        routes.on(.post, "/demo/sample") { _ in .text(String(try await microblog.demoSample.write())) }
    }
}
