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
        var form = await passwordForm(viewer, context, back: back)
        guard let provider = await sessions.provider.shownSettings() else { return form }
        let say = viewer.say
        let linking = await providerPages.linkingNotice(context, back: back, say)
        if !linking.isEmpty {
            form.paragraphs = linking
            form.links = [.init(text: say("Cancel"), url: "/login")]
            return form
        }
        form.provider = link(to: provider, back: back, say)
        if provider.isOnlyWay {
            (form.fields, form.button, form.passkey, form.alternative, form.help, form.links) = (
                [], nil, nil, nil, nil, []
            )
        }
        return form
    }

    func link(to provider: ProviderSettings, back: String, _ say: Language) -> FormPage.Link {
        .init(text: say("Sign in through \(provider.label)"), url: WayBack.link(ProviderPages.path, backTo: back))
    }

    /// Nil if browsers make no passkeys at this address.
    func passkeyForm(_ context: RequestContext, _ say: Language) -> PasskeyForm? {
        let party = RelyingParty(context)
        guard party.allowsPasskeys else { return nil }
        return PasskeyForm(
            action: "/login/passkey", button: say("Use a passkey"), options: party.requestOptions(),
            explainsAbsence: false)
    }

    private func passwordForm(_ viewer: Viewer, _ context: RequestContext, back: String) async -> FormPage {
        let say = viewer.say
        var form = await frames.form(
            say("Sign in"), viewer, action: "/login", button: say("Sign in"),
            fields: [
                .init(
                    name: "name", label: mail.isOn ? say("User name or e-mail address") : say("User name"),
                    autocomplete: "username"),
                .init(name: "password", label: say("Password"), type: "password", autocomplete: "current-password"),
            ], hidden: [("back", back)])
        if mail.addresses.replacePasswords {
            form.alternative = .init(text: say("Send me a link"), url: MailedLinkPages.path)
            form.fields[1].hint = say("No password? Leave this empty, and press “Send me a link”.")
        }
        if !viewer.hasAccounts {
            form.problem = say("There are no accounts here yet. This server’s log says how to create the first one.")
        }
        if let user = viewer.user, back != IdentityPages.path {
            form.paragraphs = [
                say(
                    "You are signed in as \(user.name). If somebody else signs in now, \(user.name) is signed out in this browser."
                )
            ]
        }
        if sessions.secondFactors.areInUse { form.passkey = passkeyForm(context, say) }
        // Keep `back`, because an app may wait for the new user to return.
        form.links = [
            .init(text: say("Sign up"), url: WayBack.link("/signup", backTo: back))
        ]
        form.frame.path = "/login?back=\(PercentCoding.encode(back))"
        if form.frame.signIn != nil { form.frame.signIn = form.frame.path }
        if viewer.hasAccounts {
            let contact = ContactView(helpers(say))
            let link =
                contact.url.map { PostView.anchor($0, "", HTML(text: contact.text)) }
                ?? accounts.withLinks(contact.text)
            let request = PostView.filled(say("Ask for a new one: \(PostView.hole)"), link)
            let html = (linkToPasswordMail(say, back: back) + [request] + howToAsk(say).map(HTML.init(text:))).joined(
                separator: "<br>")
            form.help = .init(question: say("Forgot your password?"), html: html)
        }
        return form
    }

    /// The people who can help users that cannot sign in.
    /// - Parameter isForMember: whether the reader has proved to be a member. Visitors get only the names of public admins.
    func helpers(_ say: Language, isForMember: Bool = false) -> String {
        let contact = site.current.contact
        guard contact.isEmpty else { return contact }
        let admins = accounts.admins.filter { isForMember || accounts.isKnown($0, to: nil) }.prefix(3).map {
            "@\($0.name)"
        }
        return admins.isEmpty || access.isClosed
            ? say("the people who run this place") : admins.joined(separator: ", ")
    }

    /// A paragraph about how to reach the helpers, if only their user names are known.
    func howToAsk(_ say: Language) -> [String] {
        if site.current.isContactForVisitors { return [] }
        return [say("You can’t write to them here while you are signed out: ask in person, by phone or by e-mail.")]
    }

    /// The HTML that leads from the sign-in page to this one; nothing if the site sends no mail.
    private func linkToPasswordMail(_ say: Language, back: String) -> [HTML] {
        guard mail.isOn else { return [] }
        return [
            PostView.anchor(
                WayBack.link(MailedLinkPages.path, backTo: back), "", HTML(text: say("Get a link by e-mail")))
        ]
    }

    /// A page for people who are suspended or have left. Without a valid pass, they sign in first.
    func page(ofLockedOut context: RequestContext, _ form: (Viewer, _ pass: String) async -> FormPage) async throws
        -> Response
    {
        let (pass, viewer) = (try context.query(allowing: "pass")["pass"] ?? "", try await viewers.viewer(context))
        do { _ = try await sessions.identity.proof(byPass: pass) } catch let problem as BlogError
            where problem.kind == .notAllowed
        {
            var page = await self.form(viewer, context, back: "/")
            page.paragraphs = [viewer.say(problem)]
            return .form(page)
        }
        var page = await form(viewer, pass)
        page.frame.path = WayBack.address(context)
        return .uncached(.form(page))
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
