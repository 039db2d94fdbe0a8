import HTTPServer
import HTTPMessages
import Microblog
import MicroblogHTTP
import TupleJSON

/// The admins' announcements, and reactions to them.
struct AnnouncementRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        let path = "/api/v1/announcements"
        routes.on(.get, path) { call in
            // Announcements are for members. Visitors have always got an empty list.
            guard let user = call.user else { return call.respond([]) }
            let withDismissed = call.parameters["with_dismissed"].map(Parameters.isTrue) ?? true
            let shown = announcements.current(for: user.reader).filter { withDismissed || !$0.isRead }
            return call.respond(.array(shown.map(call.entities.announcement)))
        }
        routes.on(.post, "\(path)/:id/dismiss", needs: "write:accounts") { call, user in
            try await announcements.dismiss(try call.id(), as: user)
            return call.respond([:])
        }
        for method in [HTTPRequest.Method.put, .delete] {
            routes.on(method, "\(path)/:id/reactions/:name", needs: "write:favourites") { call, user in
                try await announcements.react(
                    to: try call.id(), with: call.context.parameter("name"), method == .put, as: user)
                return call.respond([:])
            }
        }
    }
}
