import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebPages

/// The page where admins publish, edit and delete announcements.
struct AnnouncingPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        let path = AdminPage.announcements.rawValue
        func on(
            _ path: String, _ change: @escaping @Sendable (Parameters, SignedInUser, Language) async throws -> String
        ) {
            routes.on(.post, path) { context in
                try await forms.answer(context, needs: .admin, showing: adminAnnouncementsPage) { user, form in
                    try await change(form, user, context.language)
                }
            }
        }
        viewers.onPage(&routes, path, needs: .admin) { await adminAnnouncementsPage($1, $2, .none) }
        on(path) { form, user, say in
            let days = form["days"].flatMap { $0.isEmpty ? nil : Int($0) ?? 0 }
            try await announcements.publish(form["message"] ?? "", days: days, by: .user(user))
            // The guide must not ask for a welcome again when this announcement has ended.
            try await site.skip(.announcement, by: user)
            return say("Published. All members can see it now.")
        }
        on("\(path)/edit") { form, user, say in
            try await announcements.edit(
                try form.id("id") ?? .zero, text: form["message"] ?? "", by: .user(user))
            return say("Saved")
        }
        on("\(path)/delete") { form, user, say in
            try await announcements.delete(try form.id("id") ?? .zero, by: .user(user))
            return say("The announcement is deleted.")
        }
    }

    private func adminAnnouncementsPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async
        -> Response
    {
        let say = viewer.say
        let all = AdminAnnouncementsView(
            frame: await frames.frame(say("Announcements"), at: AdminPage.announcements.rawValue, viewer),
            tabs: adminTabs.tabs(.announcements, viewer), problem: outcome.problem,
            durations: [1, 3, 7, 14, 30, 90].map { (days: Int) in
                Choice(value: String(days), label: say("\(days) days"))
            },
            items: announcements.current(for: nil).reversed().map { announcementViews.view(of: $0, viewer) })
        return .page(all, template: "adminannouncements", status: outcome.status)
    }
}

struct AdminAnnouncementsView: FramedView {
    var frame: Frame
    var tabs: [PageTab]
    var problem: String?
    var durations: [Choice]
    var items: [AnnouncementView]
}
