import HTTPMessages
import HTTPServer
import Microblog
import MicroblogHTTP

/// The checks that every request passes before its caller is identified, and before any route or cache sees it.
struct Entrance: Sendable {
    let microblog: Microblog
    let names: HostNames
    let routes: Routes
    let setup: SetupGate

    /// - Throws: 503 if the route needs the view of the site, and the server does not serve after a short wait.
    func check(_ context: RequestContext) async throws {
        let request = context.request.head
        if case let view = microblog.view.state, view != .serving {
            let need = RouteNeed(request.method, String(request.path.prefix { $0 != "?" }))
            let isKnownName = (try? await names.check(request)) != nil
            if need == .nothing, isKnownName { return }
            // Only the view knows all of the site's names.
            if need == .view || view.isSuperseded || !isKnownName && !view.isSettled,
                let refusal = await microblog.view.awaitState().refusal
            {
                // A page under a foreign name must learn nothing of the cluster.
                guard isKnownName else { throw ResponseInstead(StartingPort.unavailable) }
                throw refusal
            }
        }
        try await names.check(request)
        try await setup.check(context)
        if let redirection = await names.redirection(of: request, routes) { throw ResponseInstead(redirection) }
    }
}
