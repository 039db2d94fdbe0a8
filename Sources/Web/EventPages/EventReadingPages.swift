import HTMLTemplates
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebPages

/// An event's answers, the reminder for those who have not decided, and its calendar file.
struct EventReadingPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        for path in ["/events/:id", "/events/:id/answers"] {
            viewers.onPage(&routes, path, needs: .user) { try await answers($0, $1, $2) }
        }
        routes.on(.post, "/events/:id/remind") { context in
            try await forms.pressed(context, at: "answers") { user, _, say in
                let id = try context.postID()
                try await events.chase(id, as: user)
                return FlashMessage(say("The reminder is on its way."), address: PagePath.event(id))
            }
        }
        routes.on(.get, "/events/:id/calendar.ics") { context in
            let user = try await viewers.viewer(context).user
            let event = try await events.event(try context.postID(), for: user?.reader)
            let text = events.calendars.file(of: [AgendaDate(event)], for: user?.name, named: nil) {
                context.origin.baseURL + PagePath.id(ofPost: $0)
            }
            return .calendar(text, fileName: "event-\(event.id).ics")
        }
    }

    private func answers(_ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser) async throws -> Response {
        let event = try await events.event(try context.postID(), for: user.reader)
        let (path, say) = (PagePath.event(event.id), viewer.say)
        let view = EventView(
            frame: await frames.frame(event.title, at: path, viewer), heading: say("Event"),
            html: PostView(event.status, clock, back: path, viewer: viewer, in: nil, as: .thread).html,
            guests: guestLists(of: event, viewer, user))
        return .page(view, template: "event")
    }
}

private struct EventView: FramedView {
    var frame: Frame
    var heading: String
    var html: HTML
    var guests: GuestLists
}
