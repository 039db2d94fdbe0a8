import TupleSpace
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog

/// The account page: the password, invitations and deletion.
struct AccountPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, SettingsPage.account.rawValue, needs: .user) { await accountPage($1, $2) }
        routes.on(.post, SettingsPage.account.rawValue) { context in
            try await change(context) { user, form in
                let say = context.language
                let proof = try await identity.proof(
                    of: user, for: say("Save the password"), form, passwordIn: "old", context)
                try await passwords.inTurn(context) {
                    _ = try await sessions.changePassword(of: user, proof, to: form["password"] ?? "")
                }
                return say("Your password has been changed, and you are signed out everywhere else.")
            }
        }
        routes.on(.post, "/account/invite") { context in
            try await change(context) { user, _ in
                let code = try await accounts.invite(as: .user, by: user)
                return invitation(code, context)
            }
        }
        addLeaving(to: &routes)
    }

    private func addLeaving(to routes: inout Routes) {
        routes.on(.post, "/account/delete") { context in
            let (form, viewer, user) = try await forms.submitted(context)
            do {
                let proof = try await identity.proof(of: user, for: viewer.say("Delete my account"), form, context)
                try await accounts.deleteAccount(of: user, proof)
            } catch let problem as BlogError {
                return await accountPage(viewer, user, .problem(viewer.say(problem)))
            } catch let error as APIError where error.status == .tooManyRequests {
                return await accountPage(viewer, user, .problem(viewer.say.waiting(error)))
            }
            return await webSessions.signedOut(context, to: "/account/deleted")
        }
        routes.on(.get, "/account/deleted") { context in
            _ = try context.query()
            let viewer = try await viewers.viewer(context)
            let say = viewer.say
            var page = await frames.form(
                say("Your account has been deleted"), viewer, action: "/account/deleted", button: nil)
            page.paragraphs = [
                say("Everything that you wrote here has been deleted. Nobody else can use your name."),
                say("If you come back one day, sign up with another name and import what you downloaded."),
            ]
            page.links = [.init(text: say("Go to the posts"), url: "/")]
            return .form(page)
        }
    }

    private func invitation(_ code: String, _ context: RequestContext) -> String {
        let say = context.language
        return say("Invitation for one person, valid for a week: \(context.origin.baseURL)/signup?invitation=\(code)")
    }

    private func change(
        _ context: RequestContext, _ body: (SignedInUser, Parameters) async throws -> String
    ) async throws -> Response {
        try await forms.answer(context, showing: { await accountPage($0, $1, $2) }, body)
    }

    private func accountPage(
        _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome = .none
    ) async -> Response {
        let (frame, head) = await settingsFrames.frame(.account, viewer, outcome)
        // The label is not worth an error.
        let hasPassword = (try? await sessions.identity.ways(of: user.name, .local).hasPassword) ?? true
        let say = viewer.say
        let view = AccountView(
            frame: frame, settings: head, name: user.name.text,
            button: hasPassword ? say("Change password") : say("Choose a password"), canInvite: user.role >= .moderator)
        return .page(view, template: "password", status: outcome.status)
    }
}

struct AccountView: FramedView {
    var frame: Frame
    var settings: SettingsHead
    var name: String
    var button: String
    let passwordLength = PasswordRules.length.lowerBound
    var canInvite: Bool
}
