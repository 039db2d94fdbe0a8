import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import WebPages

/// The page where admins choose how much visitors see.
struct AccessPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        let path = AdminPage.access.rawValue
        viewers.onPage(&routes, path, needs: .admin) { await accessPage($1, $2, .none) }
        routes.on(.post, path) { context in
            try await forms.answer(context, needs: .admin, showing: accessPage) { user, form in
                guard let access = SiteAccess(rawValue: form["access"] ?? "") else {
                    throw APIError.malformed("'access' is one of \(SiteAccess.allCases.map(\.rawValue))")
                }
                try await self.access.set(access, by: .user(user))
                let say = context.language
                return say("Saved")
            }
        }
    }

    private func accessPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async -> Response {
        let say = viewer.say
        let view = AccessView(
            frame: await frames.frame(say("Visitors"), at: AdminPage.access.rawValue, viewer),
            tabs: adminTabs.tabs(.access, viewer), problem: outcome.problem,
            options: SiteAccess.allCases.map {
                .init(value: $0.rawValue, label: $0.label(say), hint: $0.hint(say), isChosen: $0 == viewer.access)
            })
        return .page(view, template: "access", status: outcome.status)
    }
}

struct AccessView: FramedView {
    struct Option: Encodable, Sendable {
        var value: String
        var label: String
        var hint: String
        var isChosen: Bool
    }

    var frame: Frame
    var tabs: [PageTab]
    var problem: String?
    var options: [Option]
}
