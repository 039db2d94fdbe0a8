import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog

/// The routes that help a browser when a server does not answer. The browser keeps the page `/offline`, which leads to
/// the other servers.
struct OfflinePages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        // A service worker controls only pages beside and below its own address, so this is at the top.
        routes.on(.get, "/worker.js") { try Asset.worker.response(to: $0) }
        // The script asks this about a request that takes long: see retries.js.
        routes.on(.get, "/arrived", by: .shared) { context in
            guard let id = try context.query(allowing: "id")["id"] else {
                throw APIError.malformed("'id' is missing: the X-Request-Id of the request")
            }
            return .text(context.isMissingRequest(id) ? "no" : "maybe")
        }
        routes.on(.get, "/offline") { context in
            _ = try context.query()
            // Show the page as to visitors, because the next person at this browser may see it.
            var viewer = Viewer(hasAccounts: try await accounts.hasAccounts(), say: context.language)
            viewer.seesServers = try await parts.insiders.include(context)
            let heading = viewer.say("This server does not answer")
            return .page(OfflineView(frame: await frames.frame(heading, at: "/", viewer)), template: "offline")
        }
    }
}

struct OfflineView: FramedView {
    var frame: Frame
}
