import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import WebPages

/// The page on which admins require a second factor of staff, and help people who are locked out.
struct SecondFactorPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        let path = AdminPage.secondFactors.rawValue
        viewers.onPage(&routes, path, needs: .admin) { try await adminFactorsPage($1, $2, .none) }
        routes.on(.post, path) { context in
            try await forms.answer(context, needs: .admin, showing: adminFactorsPage) { user, form in
                try await sessions.secondFactors.requireOfStaff(form.flag("required"), by: .user(user))
                let say = context.language
                return say("Saved")
            }
        }
        routes.on(.post, "\(path)/provider") { context in
            try await forms.answer(context, needs: .admin, showing: adminFactorsPage) { user, form in
                try await sessions.provider.setDays(Int(form["days"] ?? "") ?? 0, by: .user(user))
                let say = context.language
                return say("Saved")
            }
        }
        routes.on(.post, "\(path)/reset") { context in
            try await forms.answer(context, needs: .admin, showing: adminFactorsPage) { user, form in
                let (say, name) = (
                    context.language,
                    AccountName((form["name"] ?? "").filter { $0 != "@" && !$0.isWhitespace })
                )
                _ = try await identity.proof(of: user, for: say("Remove their second factors"), form, context)
                return try await sessions.enrolment.reset(name, by: .user(user))
                    ? say("\(name) can now sign in with the password alone.") : say("\(name) has no second factor.")
            }
        }
    }

    private func adminFactorsPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async throws
        -> Response
    {
        let (say, factors) = (viewer.say, sessions.secondFactors)
        let view = AdminFactorsView(
            frame: await frames.frame(say("Second factors"), at: AdminPage.secondFactors.rawValue, viewer),
            tabs: adminTabs.tabs(.secondFactors, viewer), problem: outcome.problem,
            isRequired: try await factors.isRequiredOfStaff(),
            providerDays: try await sessions.provider.settings().map { "\($0.days)" },
            staff: factors.staff.map {
                .init(
                    name: $0.account.name.text, role: $0.account.role.label(say), hasFactor: $0.hasFactor)
            })
        return .page(view, template: "adminfactors", status: outcome.status)
    }
}

struct AdminFactorsView: FramedView {
    struct Row: Encodable, Sendable {
        var name: String
        var role: String
        var hasFactor: Bool
    }

    var frame: Frame
    var tabs: [PageTab]
    var problem: String?
    var isRequired: Bool
    /// Nil without a provider.
    var providerDays: String?
    var staff: [Row]
}
