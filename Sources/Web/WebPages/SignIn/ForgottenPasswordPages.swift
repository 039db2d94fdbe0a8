import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP

/// The page where people ask for a password link by mail.
struct ForgottenPasswordPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/forgot-password") { context in
            guard mail.isOn else { return .redirect("/login") }
            let viewer = try await viewers.viewer(context)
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
            return .form(page)
        }
        routes.on(.post, "/forgot-password") { context in
            guard mail.isOn else { return .redirect("/login") }
            let entered = try await Parameters.read(context)
            do {
                try limits.count(.passwordLink, of: context.origin.network)
                try await mail.resets.request(for: entered["name"] ?? "")
                return .redirect("/forgot-password?sent=yes")
            } catch {
                return try .refused(await forgottenPasswordForm(viewers.viewer(context, sending: entered)), error)
            }
        }
    }

    private func forgottenPasswordForm(_ viewer: Viewer) async -> FormPage {
        let say = viewer.say
        var page = await frames.form(
            say("Forgot your password?"), viewer, action: "/forgot-password", button: say("Send me a link"),
            fields: [.init(name: "name", label: say("User name or e-mail address"), autocomplete: "username")])
        page.links = [.init(text: say("Sign in"), url: "/login")]
        return page
    }
}
