import HTMLTemplates
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics
import WebPages

/// An event's answers, its calendar file, and all next events of a group.
struct EventReadingPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, "/events", needs: .user) { try await list($0, $1, $2) }
        viewers.onPage(&routes, "/events/:id", needs: .user) { try await answers($0, $1, $2) }
        routes.on(.get, "/events/:id/calendar.ics") { context in
            let reader = try await viewers.viewer(context).user?.reader
            let event = try await events.event(try context.postID(), for: reader)
            let headers: HTTPFields = [
                .contentType: "text/calendar; charset=utf-8", .cacheControl: "no-store",
                .contentDisposition: "attachment; filename=\"event-\(event.id).ics\"",
            ]
            let text = events.calendarFile(of: event, at: context.origin.baseURL + PagePath.id(ofPost: event.id))
            return Response(status: .ok, headers: headers, body: ResponseBody(text: text))
        }
    }

    private func list(_ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser) async throws -> Response {
        guard let topic = try context.query(allowing: "group")["group"] else { return .redirect("/groups") }
        let (group, say) = (try groups.group(GroupID(topic: topic), for: user), viewer.say)
        let next = try await events.next(inTopic: group.id.topic, for: user.reader)
        var html = next.isEmpty ? "<p>\(say("No event is planned."))</p>" : NextEvents.list(next, say)
        if next.count == EventService.listed {
            html += "<p class=\"quiet\">\(say("Later events appear here when these are over."))</p>"
        }
        html += "<p><a href=\"\(PagePath.group(group.id))\">\(say("Back"))</a></p>"
        let heading = "\(say("Next events")) · \(group.label.shownTitle(say))"
        let frame = await frames.frame(
            heading, at: "/events?group=\(PercentCoding.encode(topic))", viewer, place: .groups)
        return .page(EventView(frame: frame, heading: heading, html: html), template: "event")
    }

    private func answers(_ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser) async throws -> Response {
        let event = try await events.event(try context.postID(), for: user.reader)
        let (path, say) = (PagePath.event(event.id), viewer.say)
        var view = EventView(
            frame: await frames.frame(event.title, at: path, viewer), heading: say("Event"),
            html: PostView(event.status, clock, back: path, viewer: viewer, in: nil, as: .thread).html)
        view.answers = zip(EventAnswer.allCases, events.names(answering: event, for: user)).map { answer, accounts in
            .init(
                label: "\(say(answer.title)) (\(say.number(accounts.count)))", hasPeople: !accounts.isEmpty,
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
        var hasPeople: Bool
        var people: [Person]
    }

    var frame: Frame
    var heading: String
    var html: HTML
    var answers: [Answer] = []
}
