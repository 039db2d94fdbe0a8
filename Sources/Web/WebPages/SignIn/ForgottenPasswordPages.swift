import HTMLTemplates
import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP

/// The page where people ask for a password link by mail.
extension SignInPages {
    func addForgottenPassword(to routes: inout Routes) {
        routes.on(.get, "/forgot-password") { context in
            guard microblog.mail.isOn else { return .redirect("/login") }
            let viewer = try await pages.viewer(context)
            var page = await forgottenPasswordForm(viewer)
            if try context.query(allowing: "sent")["sent"] != nil {
                page.fields = []
                page.button = nil
                page.paragraphs = [
                    viewer.say(
                        "If this account has a confirmed e-mail address, a link is on its way. Look in your spam folder, too."
                    ),
                    viewer.say(
                        "An account gets at most \(BlogLimits.mailedLinksPerDay) links a day, and only the newest one works. If none arrives, ask an admin."
                    ),
                ]
            }
            return pages.show(page)
        }
        routes.on(.post, "/forgot-password") { context in
            guard microblog.mail.isOn else { return .redirect("/login") }
            let entered = try await Parameters.read(context)
            do {
                try pages.limits.count(.passwordLink, of: context.origin.network)
                try await microblog.mail.resets.request(for: entered["name"] ?? "")
                return .redirect("/forgot-password?sent=yes")
            } catch {
                return try pages.again(await forgottenPasswordForm(pages.viewer(context, sending: entered)), error)
            }
        }
    }

    private func forgottenPasswordForm(_ viewer: Viewer) async -> FormPage {
        let say = viewer.say
        var page = await pages.form(
            say("Forgot your password?"), viewer, action: "/forgot-password", button: say("Send me a link"),
            fields: [.init(name: "name", label: say("User name or e-mail address"), autocomplete: "username")])
        page.links = [.init(text: say("Sign in"), url: "/login")]
        return page
    }

    /// The HTML that leads from the sign-in page to this one; nothing if the site sends no mail.
    func linkToPasswordMail(_ say: Language) -> [HTML] {
        guard microblog.mail.isOn else { return [] }
        return [PostView.anchor("/forgot-password", "", HTML(text: say("Get a link by e-mail")))]
    }
}
