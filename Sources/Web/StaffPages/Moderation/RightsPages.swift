import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace
import WebBasics
import WebPages

/// The actions that give somebody another person's account, or all rights. Each needs the admin's proof of identity.
struct RightsPages: PageArea {
    let parts: PageParts
    private var personPages: PersonPages { PersonPages(parts: parts) }

    func addRoutes(to routes: inout Routes) {
        addRoles(to: &routes)
        addPasswordLinks(to: &routes)
    }

    private func addRoles(to routes: inout Routes) {
        routes.on(.post, "/admin/users/:name") { context in
            let (form, viewer, _) = try await forms.submitted(context, needs: .admin)
            guard let role = form["role"].flatMap(Account.Role.init) else {
                throw APIError(.unprocessableContent, "invalid", "'role' has a value that is not known.")
            }
            let (name, say) = (AccountName(context.parameter("name")), viewer.say)
            let former = accounts.account(named: name)?.role ?? .user
            let isPromotion = role == .admin && former != .admin
            if isPromotion, !form.isConfirmed {
                return .form(try await promotionForm(context, viewer), status: .unprocessableContent)
            }
            return try await personPages.perform(context, form, needs: .admin) { user, _ in
                if isPromotion {
                    _ = try await identity.proof(of: user, for: say("Make \(name) an admin"), form, context)
                }
                let account = try await accounts.setRole(role, of: name, by: user).account
                let label = role.label(say)
                return FlashMessage(
                    say("The role of \(account.name) is now: \(label)"),
                    undo: .init(
                        action: "/admin/users/\(account.name)", fields: [.init(name: "role", value: former.rawValue)]),
                    address: PagePath.moderation(of: account.name))
            }
        }
    }

    private func addPasswordLinks(to routes: inout Routes) {
        viewers.onPage(&routes, "/admin/people/:name/password", needs: .admin) { context, viewer, _ in
            let (say, name) = (viewer.say, try accounts.moderatedAccount(context).name)
            var page = await question(
                say("Forgotten password"), about: name, viewer, action: context.path, button: say("Create a link"))
            page.paragraphs = [
                "@\(name)",
                say("You get a link to send to them. It lets them choose a new password, which you do not see."),
                say(
                    "This also removes their e-mail address, and revokes their calendar address and the links that they made."
                ),
            ]
            return .form(page)
        }
        routes.on(.post, "/admin/people/:name/password") { context in
            try await personPages.perform(context, needs: .admin) { user, form in
                let (name, say) = (AccountName(context.parameter("name")), context.language)
                _ = try await identity.proof(of: user, for: say("Create a link"), form, context)
                let code = try await sessions.makePasswordLink(for: name, by: user)
                return FlashMessage(
                    say("Send this link to \(name). It works once, within 24 hours, and is shown only now."),
                    secret: "\(context.origin.baseURL)/new-password?code=\(code)",
                    address: PagePath.moderation(of: name))
            }
        }
    }

    private func promotionForm(_ context: RequestContext, _ viewer: Viewer) async throws -> FormPage {
        let (say, name) = (viewer.say, try accounts.moderatedAccount(context).name)
        var page = await question(
            say("Make \(name) an admin?"), about: name, viewer, action: context.path, button: say("Save"))
        page.hidden.append(.init(name: "role", value: Account.Role.admin.rawValue))
        page.paragraphs = [say("Admins can do everything. Their apps have to sign in again.")]
        return page
    }

    private func question(
        _ title: String, about name: AccountName, _ viewer: Viewer, action: String, button: String
    ) async -> FormPage {
        let say = viewer.say
        var page = await frames.form(
            title, viewer, action: action, button: button, hidden: [("confirmed", "yes")])
        page.links = [.init(text: say("Cancel"), url: PagePath.moderation(of: name))]
        return page
    }
}
