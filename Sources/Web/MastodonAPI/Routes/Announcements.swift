import HTTPServer
import HTTPMessages
import Microblog
import MicroblogHTTP
import TupleJSON

extension MastodonAPI {
    func addAnnouncements(to routes: inout Routes) {
        let path = "/api/v1/announcements"
        on(&routes, .get, path) { call in
            // Announcements are for members. Visitors have always got an empty list.
            guard let user = call.user else { return call.respond([]) }
            let withDismissed = call.parameters["with_dismissed"].map(Parameters.isTrue) ?? true
            let shown = microblog.announcements.current(for: user.reader).filter { withDismissed || !$0.isRead }
            return call.respond(.array(shown.map(call.entities.announcement)))
        }
        on(&routes, .post, "\(path)/:id/dismiss", needs: "write:accounts") { call, user in
            try await microblog.announcements.dismiss(try call.id(), as: user)
            return call.respond([:])
        }
        for method in [HTTPRequest.Method.put, .delete] {
            on(&routes, method, "\(path)/:id/reactions/:name", needs: "write:favourites") { call, user in
                try await microblog.announcements.react(
                    to: try call.id(), with: call.context.parameter("name"), method == .put, as: user)
                return call.respond([:])
            }
        }
    }
}
