import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebPages

/// The page where admins choose who can create groups.
struct GroupRulePages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        let path = AdminPage.groups.rawValue
        viewers.onPage(&routes, path, needs: .admin) { try await page($1, $2, .none) }
        routes.on(.post, path) { context in
            try await forms.answer(context, needs: .admin, showing: page) { user, form in
                try await groups.setMembersMayCreate(form.flag("members"), by: .user(user))
                let say = context.language
                return say("Saved")
            }
        }
    }

    private func page(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async throws -> Response {
        let view = GroupRuleView(
            frame: await frames.frame(viewer.say("Groups"), at: AdminPage.groups.rawValue, viewer),
            tabs: adminTabs.tabs(.groups, viewer), problem: outcome.problem,
            membersMayCreate: try await groups.membersMayCreate())
        return .page(view, template: "admingroups", status: outcome.status)
    }
}

struct GroupRuleView: FramedView {
    var frame: Frame
    var tabs: [PageTab]
    var problem: String?
    var membersMayCreate: Bool
}
