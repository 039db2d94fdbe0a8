import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP

/// The page on which admins require a second factor of staff, and help people who are locked out.
extension AdminPages {
    func addAdminFactors(to routes: inout Routes) {
        let path = AdminPage.secondFactors.rawValue
        pages.onPage(&routes, path, needs: .admin) { try await adminFactorsPage($1, $2, .none) }
        routes.on(.post, path) { context in
            try await pages.answer(context, needs: .admin, showing: adminFactorsPage) { user, form in
                try await microblog.sessions.secondFactors.requireOfStaff(form.flag("required"), by: .user(user))
                let say = WebPages.language(context)
                return say("Saved")
            }
        }
        routes.on(.post, "\(path)/reset") { context in
            try await pages.answer(context, needs: .admin, showing: adminFactorsPage) { user, form in
                let (say, name) = (
                    WebPages.language(context),
                    AccountName((form["name"] ?? "").filter { $0 != "@" && !$0.isWhitespace })
                )
                try await pages.asked(user, context) {
                    try await microblog.sessions.verify(password: form["password"] ?? "", of: user)
                }
                return try await microblog.sessions.enrolment.reset(name, by: .user(user))
                    ? say("\(name) can now sign in with the password alone.") : say("\(name) has no second factor.")
            }
        }
    }

    private func adminFactorsPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async throws
        -> Response
    {
        let (say, factors) = (viewer.say, microblog.sessions.secondFactors)
        let view = AdminFactorsView(
            frame: await pages.frame(say("Second factors"), at: AdminPage.secondFactors.rawValue, viewer),
            tabs: adminTabs(.secondFactors, viewer), token: viewer.formToken, problem: outcome.problem,
            isRequired: try await factors.isRequiredOfStaff(),
            staff: factors.staff.map {
                .init(
                    name: $0.account.name.text, role: ActivityText.role($0.account.role, say), hasFactor: $0.hasFactor)
            })
        return pages.page(view, template: "adminfactors", status: outcome.status)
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
    var token: String
    var problem: String?
    var isRequired: Bool
    var staff: [Row]
}

extension ActivityText {
    static func aboutSecondFactors(_ record: AuditRecord, _ who: String, _ say: Language) -> String? {
        let about = String(record.about.prefix(64))
        switch record.what {
        case "add second factor": return say("\(who) added a second factor")
        case "remove second factor": return say("\(who) removed a second factor")
        case "recovery codes": return say("\(who) replaced their recovery codes")
        case "use recovery code": return say("\(who) used a recovery code")
        case "reset second factors": return say("\(who) removed the second factors of \(about)")
        case "drop second factors": return say("The restore removed the passkeys and recovery codes of \(about)")
        case "second factor rule": return say("\(who) changed whether moderators and admins need a second factor")
        default: return nil
        }
    }
}
