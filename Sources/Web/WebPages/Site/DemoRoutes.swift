import HTTPServer
import HTTPMessages
import Microblog
import MicroblogHTTP

/// The route that only the servers of a demo have.
final class DemoRoutes: Sendable {
    private let demoSample: SampleService
    private let webSessions: WebSessions

    init(demoSample: SampleService, webSessions: WebSessions) {
        self.demoSample = demoSample
        self.webSessions = webSessions
    }

    /// Adds the route by which `starling demo` has a server write the sample. Only servers can store pictures.
    func addRoutes(to routes: inout Routes) {
        guard webSessions.isDemo else { return }
        routes.on(.post, "/demo/sample") { [self] _ in .text(String(try await demoSample.write())) }
    }
}
