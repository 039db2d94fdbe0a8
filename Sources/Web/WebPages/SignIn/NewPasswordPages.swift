import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import WebBasics

/// The page where a user chooses a new password. An admin makes the link to it.
struct NewPasswordPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/new-password") { context in
            let code = try context.query(allowing: "code")["code"] ?? ""
            let viewer = try await viewers.viewer(context)
            var page = await newPasswordForm(viewer, code: code)
            do {
                let name = try await sessions.account(choosingPasswordBy: code).name
                page.paragraphs = [viewer.say("For your account @\(name)")]
            } catch let problem as BlogError where problem.kind == .notAllowed {
                page.problem = viewer.say(problem.phrase)
                page.fields = []
                page.button = nil
            }
            return .form(page)
        }
        routes.on(.post, "/new-password") { context in
            let entered = try await Parameters.read(context)
            let (code, password, viewer) = (
                entered["code"] ?? "", entered["password"] ?? "", try await viewers.viewer(context)
            )
            do {
                let agent = context.userAgent
                let progress = try await passwords.inTurn(context) {
                    let name = try await sessions.choosePassword(password, by: code).name
                    return try await sessions.beginSignIn(name: name, password: password, application: agent)
                }
                return try await secondStep.proceed(progress, viewer, context)
            } catch { return try .refused(await newPasswordForm(viewer, code: code), error) }
        }
    }

    private func newPasswordForm(_ viewer: Viewer, code: String) async -> FormPage {
        let say = viewer.say
        var form = await frames.form(
            say("Choose a new password"), viewer, action: "/new-password", button: say("Save and sign in"),
            fields: [
                .init(
                    name: "password", label: say("New password"), type: "password", autocomplete: "new-password",
                    hint: say(
                        "At least \(PasswordRules.length.lowerBound) characters. A few unrelated words work best."))
            ], hidden: [("code", code)])
        form.frame.path = "/new-password?code=\(PercentCoding.encode(code))"
        return form
    }
}
