import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebPages

/// The page where admins choose who can create groups, and bring deleted ones back.
struct GroupRulePages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        let path = AdminPage.groups.rawValue
        viewers.onPage(&routes, path, needs: .admin) { try await page($1, $2, .none) }
        routes.on(.post, path) { context in
            try await forms.answer(context, needs: .admin, showing: page) { user, form in
                let say = context.language
                if let text = form["restore"] {
                    guard let id = GroupID(text) else { throw BlogError.noGroup }
                    try await groups.deleted.bringBack(id, by: .user(user))
                    return say("The group is back, and its members are told.")
                }
                try await groups.setMembersMayCreate(form.flag("members"), by: .user(user))
                return say("Saved")
            }
        }
    }

    private func page(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async throws -> Response {
        let say = viewer.say
        let deleted = try await groups.deleted.all(for: .user(user)).map { group in
            let date = say.date(group.time)
            return DeletedGroupRow(
                id: group.id.text, title: group.title ?? say("Private group"),
                deletion: group.deleter.map { say("Deleted by \($0) on \(date)") } ?? date)
        }
        let view = GroupRuleView(
            frame: await frames.frame(viewer.say("Groups"), at: AdminPage.groups.rawValue, viewer),
            tabs: adminTabs.tabs(.groups, viewer), problem: outcome.problem,
            membersMayCreate: try await groups.membersMayCreate(), deleted: deleted, hasDeleted: !deleted.isEmpty,
            keptDays: String(GroupLimits.keptDays))
        return .page(view, template: "admingroups", status: outcome.status)
    }
}

struct GroupRuleView: FramedView {
    var frame: Frame
    var tabs: [PageTab]
    var problem: String?
    var membersMayCreate: Bool
    var deleted: [DeletedGroupRow]
    var hasDeleted: Bool
    var keptDays: String
}

struct DeletedGroupRow: Encodable, Sendable {
    var id: String
    var title: String
    /// When and by whom.
    var deletion: String
}
