import HTMLTemplates
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics
import WebPages

/// A member's agenda, as a page and for calendars.
struct AgendaPages: PageArea {
    let parts: PageParts

    private static let settingsPath = "/events/calendar"
    private static let filePath = "/events/calendar.ics"

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, "/events", needs: .user) { try await agenda($0, $1, $2) }
        viewers.onPage(&routes, Self.settingsPath, needs: .user) { try await address($0, $1, $2) }
        routes.on(.post, Self.settingsPath) { context in
            let (_, _, user) = try await forms.submitted(context)
            try await events.calendars.createAddress(as: user)
            return .redirect(Self.settingsPath)
        }
        routes.on(.post, Self.settingsPath + "/revoke") { context in
            let (_, _, user) = try await forms.submitted(context)
            try await events.calendars.revokeAddress(as: user)
            return .redirect(Self.settingsPath)
        }
        // The code is in the query, because logs can name a path.
        routes.on(.get, Self.filePath) { context in
            let query = try context.query(allowing: "user", "code")
            let (name, base) = (AccountName(query["user"] ?? ""), context.origin.baseURL)
            let all = try await events.calendars.events(of: name, code: query["code"] ?? "")
            let text = events.calendars.file(of: events.dates(of: all), for: name, named: events.calendars.title) {
                base + PagePath.id(ofPost: $0)
            }
            return .calendar(text, fileName: "events.ics")
        }
    }

    private func agenda(_ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser) async throws -> Response {
        let (say, topic) = (viewer.say, try context.query(allowing: "group")["group"])
        let group = try topic.map { try groups.group(GroupID(topic: $0), for: user) }
        let query = topic.map { "?group=\(PercentCoding.encode($0))" } ?? ""
        let next =
            if let group { try await events.next(inTopic: group.id.topic, for: user.reader) } else {
                try await events.agenda(of: user)
            }
        let (dates, now) = (events.dates(of: next), clock.now)
        let items = dates.map {
            ListedDate($0, namesGroup: group == nil, now: now, say).item(on: "/events" + query, now: now, viewer)
        }
        let view = AgendaView(
            frame: await frames.frame(say("Events"), at: "/events" + query, viewer, place: .events),
            group: group?.label.shownTitle(say),
            newURL: group?.mayPost != false ? "/events/new" + query : nil,
            list: items.joined(), isEmpty: next.isEmpty,
            isFull: next.count == EventService.listed || dates.count - next.count == AgendaDate.mostCalculated)
        return .page(view, template: "agenda")
    }

    private func address(_ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser) async throws -> Response {
        let address = try await events.calendars.code(of: user).map {
            "\(context.origin.baseURL)\(Self.filePath)?user=\(PercentCoding.encode(user.name.text))&code=\($0)"
        }
        let frame = await frames.frame(viewer.say("Subscribe in your calendar"), at: Self.settingsPath, viewer)
        let view = AddressView(frame: frame, address: address, webcal: address.map { "webcal" + $0.drop { $0 != ":" } })
        var response = Response.page(view, template: "calendaraddress")
        response.headers[.cacheControl] = "no-store"
        return response
    }
}

private struct AgendaView: FramedView {
    var frame: Frame
    /// The title of the group to which the page is narrowed.
    var group: String?
    var newURL: String?
    var list: HTML
    var isEmpty: Bool
    var isFull: Bool
}

private struct AddressView: FramedView {
    var frame: Frame
    var address: String?
    /// The same address for calendar apps. They would import a plain link once, and never see a change.
    var webcal: String?
}

extension Response {
    static func calendar(_ text: String, fileName: String) -> Response {
        let headers: HTTPFields = [
            .contentType: "text/calendar; charset=utf-8", .cacheControl: "no-store",
            .contentDisposition: "attachment; filename=\"\(fileName)\"",
        ]
        return Response(status: .ok, headers: headers, body: ResponseBody(text: text))
    }
}
