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
        var view = EventView(
            frame: await frames.frame(event.title, at: path, viewer), heading: say("Event"),
            html: PostView(event.status, clock, back: path, viewer: viewer, in: nil, as: .thread).html)
        let (silent, answering) = (events.unanswered(event, for: user), events.names(answering: event, for: user))
        let (titles, lists) = ([say("No answer yet")] + EventAnswer.titles(in: say), [silent] + answering)
        view.answers = zip(titles, lists).filter { !$1.isEmpty }.map { title, accounts in
            let people = accounts.map { account in
                EventView.Person(
                    name: account.plainName,
                    handle: listedHandle(of: account, viewer),
                    url: PagePath.person(account.name) ?? PagePath.id(ofPerson: account.name))
            }
            return .init(
                label: "\(title) (\(say.number(accounts.count)))",
                people: people.sorted { $0.name.lowercased() < $1.name.lowercased() })
        }
        let undecided = silent + answering[EventAnswer.maybe.rawValue]
        if event.isOrganized(by: user.name), event.post.results?.isOver(at: clock.now) == false,
            undecided.contains(where: { $0.name != user.name })
        {
            view.chasing = .init(url: path + "/remind", isDone: event.plan.wasChased(withinIntervalBefore: clock.now))
        }
        return .page(view, template: "event")
    }
}

private struct EventView: FramedView {
    struct Person: Encodable, Sendable {
        var name: String
        var handle: String?
        var url: String
    }

    struct Answer: Encodable, Sendable {
        var label: String
        var people: [Person]
    }

    struct Chasing: Encodable, Sendable {
        var url: String
        var isDone: Bool
    }

    var frame: Frame
    var heading: String
    var html: HTML
    var answers: [Answer] = []
    /// Nil unless the viewer organizes the event, and others have not decided.
    var chasing: Chasing?
}
