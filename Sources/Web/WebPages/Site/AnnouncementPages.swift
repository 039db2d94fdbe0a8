import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP

/// The page with all announcements, and the buttons by which members react to them or dismiss them.
struct AnnouncementPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, "/announcements", needs: .user) { await announcementsPage($1, $2, .none) }
        routes.on(.post, "/announcements") { context in
            let (form, viewer, user) = try await forms.submitted(context)
            let id = try form.id("id") ?? .zero
            do {
                if let name = form["add"] ?? form["remove"] {
                    try await announcements.react(to: id, with: name, form["add"] != nil, as: user)
                    return .redirect("\(WayBack.own(form["back"]))#announcement-\(id)")
                }
                try await announcements.dismiss(id, as: user)
                return .redirect(WayBack.own(form["back"]))
            } catch let error as BlogError where [.invalid, .notFound].contains(error.kind) {
                return await announcementsPage(viewer, user, .problem(viewer.say(error.phrase)))
            }
        }
    }

    private func announcementsPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async -> Response {
        let all = AnnouncementsView(
            frame: await frames.frame(viewer.say("Announcements"), at: "/announcements", viewer),
            problem: outcome.problem,
            items: announcements.current(for: user.reader).reversed().map { announcementViews.view(of: $0, viewer) })
        return .page(all, template: "announcements", status: outcome.status)
    }
}

struct AnnouncementsView: FramedView {
    var frame: Frame
    var problem: String?
    var items: [AnnouncementView]
}
