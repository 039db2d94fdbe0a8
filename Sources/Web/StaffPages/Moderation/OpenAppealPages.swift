import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebPages

/// The page on which moderators answer appeals.
struct OpenAppealPages: PageArea {
    private static let shownAppeals = 50

    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, ModerationTab.appeals.rawValue, needs: .moderator) {
            try await appealsPage($1, $2, .none)
        }
        for (path, isApproved) in [("approve", true), ("reject", false)] {
            routes.on(.post, "/moderation/appeals/:id/\(path)") { context in
                try await forms.answer(context, needs: .moderator, showing: { try await appealsPage($0, $1, $2) }) {
                    user, form in
                    let isReplaced = try await decisions.answer(
                        appealOf: context.recordID(), isApproved: isApproved, text: form["reason"] ?? "",
                        by: .user(user))
                    let say = context.language
                    let text = isApproved ? say("Appeal approved") : say("Appeal rejected")
                    return isReplaced ? "\(text) · \(say(Decision.replacementNotice))" : text
                }
            }
        }
    }

    private func appealsPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async throws -> Response {
        var view = await moderationViews.view(.appeals, viewer, user, outcome)
        view.appeals = try await decisionViews.views(
            of: decisions.openAppeals(for: .user(user)).prefix(Self.shownAppeals), viewer)
        if view.appeals.isEmpty { view.emptyText = viewer.say("No open appeals.") }
        return .page(view, template: "moderation", status: outcome.status)
    }
}
