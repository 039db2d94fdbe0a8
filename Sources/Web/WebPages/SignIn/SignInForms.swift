import HTMLTemplates
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import WebBasics

/// Makes the sign-in form, and the texts for people who cannot sign in.
struct SignInForms: PagePart {
    let parts: PageParts

    func form(_ viewer: Viewer, _ context: RequestContext, back: String) async -> FormPage {
        let say = viewer.say
        var form = await frames.form(
            say("Sign in"), viewer, action: "/login", button: say("Sign in"),
            fields: [
                .init(
                    name: "name", label: say("User name"), autocomplete: "username",
                    hint: mail.isOn ? say("Or your confirmed e-mail address") : nil),
                .init(name: "password", label: say("Password"), type: "password", autocomplete: "current-password"),
            ], hidden: [("back", back)])
        if !viewer.hasAccounts {
            form.problem = say("There are no accounts here yet. This server’s log says how to create the first one.")
        }
        if let user = viewer.user {
            form.paragraphs = [
                say(
                    "You are signed in as \(user.name). If somebody else signs in now, \(user.name) is signed out in this browser."
                )
            ]
        }
        let party = RelyingParty(context)
        if party.allowsPasskeys, sessions.secondFactors.areInUse {
            form.passkey = PasskeyForm(
                action: "/login/passkey", button: say("Use a passkey"), options: party.requestOptions(),
                explainsAbsence: false)
        }
        // Keep `back`, because an app may wait for the new user to return.
        form.links = [
            .init(text: say("Sign up"), url: "/signup" + (back == "/" ? "" : "?back=\(PercentCoding.encode(back))"))
        ]
        form.frame.path = "/login?back=\(PercentCoding.encode(back))"
        if form.frame.signIn != nil { form.frame.signIn = form.frame.path }
        if viewer.hasAccounts {
            let contact = ContactView(helpers(say))
            let link =
                contact.url.map { PostView.anchor($0, "", HTML(text: contact.text)) }
                ?? accounts.withLinks(contact.text)
            let request = PostView.filled(say("Ask for a new one: \(PostView.hole)"), link)
            let html = (linkToPasswordMail(say) + [request] + howToAsk(say).map(HTML.init(text:))).joined(
                separator: "<br>")
            form.help = .init(question: say("Forgot your password?"), html: html)
        }
        return form
    }

    /// The people who can help users that cannot sign in.
    func helpers(_ say: Language) -> String {
        let contact = site.current.contact
        guard contact.isEmpty else { return contact }
        let admins = accounts.admins.prefix(3).map { "@\($0.name)" }
        return admins.isEmpty || access.isClosed
            ? say("the people who run this place") : admins.joined(separator: ", ")
    }

    /// A paragraph about how to reach the helpers, if only their user names are known.
    func howToAsk(_ say: Language) -> [String] {
        if site.current.isContactForVisitors { return [] }
        return [say("You can’t write to them here while you are signed out: ask in person, by phone or by e-mail.")]
    }

    /// The HTML that leads from the sign-in page to this one; nothing if the site sends no mail.
    private func linkToPasswordMail(_ say: Language) -> [HTML] {
        guard mail.isOn else { return [] }
        return [PostView.anchor("/forgot-password", "", HTML(text: say("Get a link by e-mail")))]
    }

    /// The page for somebody who cannot sign in until the moderators have answered.
    func waitingPage(_ text: String, _ context: RequestContext, _ viewer: Viewer) async -> Response {
        let say = viewer.say
        var page = await frames.form(say("Thank you"), viewer, action: context.path, button: nil)
        page.paragraphs = [text, say("To see the answer, try to sign in later.")]
        page.links = [.init(text: say("Sign in"), url: "/login")]
        return .form(page)
    }
}

extension PagePart {
    var signInForms: SignInForms { SignInForms(parts: parts) }
}
