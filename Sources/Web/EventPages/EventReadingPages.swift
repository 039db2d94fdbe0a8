import HTMLTemplates
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebPages

/// An event's answers and its calendar file.
struct EventReadingPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        for path in ["/events/:id", "/events/:id/answers"] {
            viewers.onPage(&routes, path, needs: .user) { try await answers($0, $1, $2) }
        }
        routes.on(.get, "/events/:id/calendar.ics") { context in
            let reader = try await viewers.viewer(context).user?.reader
            let event = try await events.event(try context.postID(), for: reader)
            let text = events.calendars.file(of: [event], named: nil) {
                context.origin.baseURL + PagePath.id(ofPost: $0)
            }
            return .calendar(text, fileName: "event-\(event.id).ics")
        }
    }

    private func answers(_ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser) async throws -> Response {
        let event = try await events.event(try context.postID(), for: user.reader)
        let (path, say) = (PagePath.event(event.id), viewer.say)
        var view = EventView(
            frame: await frames.frame(event.title, at: path, viewer), heading: say("Event"),
            html: PostView(event.status, clock, back: path, viewer: viewer, in: nil, as: .thread).html)
        let titles = EventAnswer.titles(in: say) + [say("No answer yet")]
        let lists = events.names(answering: event, for: user) + [events.unanswered(event, for: user)]
        view.answers = zip(titles, lists).filter { !$1.isEmpty }.map { title, accounts in
            .init(
                label: "\(title) (\(say.number(accounts.count)))",
                people: accounts.map {
                    .init(
                        name: $0.plainName, handle: $0.name.text,
                        url: PagePath.person($0.name) ?? PagePath.id(ofPerson: $0.name))
                })
        }
        return .page(view, template: "event")
    }
}

private struct EventView: FramedView {
    struct Person: Encodable, Sendable {
        var name: String
        var handle: String
        var url: String
    }

    struct Answer: Encodable, Sendable {
        var label: String
        var people: [Person]
    }

    var frame: Frame
    var heading: String
    var html: HTML
    var answers: [Answer] = []
}
