import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebBasics

/// Confirms an e-mail address: by its code on Home, or by its link in any browser. `MailboxClaims` has the rule.
struct AddressConfirmationPages: PageArea {
    private static let path = "\(Mailbox.settingsPath)/confirm"

    let parts: PageParts

    private var settings: MailboxPages { MailboxPages(parts: parts) }

    func addRoutes(to routes: inout Routes) {
        // Opening the link changes nothing, because mail scanners open links, too.
        routes.on(.get, Self.path) { context in
            let code = try context.query(allowing: "code")["code"] ?? ""
            let page = try await linkPage(code, viewers.viewer(context))
            return .uncached(.form(page, status: page.problem == nil ? .ok : .unprocessableContent))
        }
        routes.on(.post, Self.path) { context in
            let form = try await Parameters.read(context)
            let viewer = try await viewers.viewer(context)
            guard let code = form["code"] else {
                return try await forms.reply(to: context, form, showing: settings.mailboxPage) { user, form in
                    try await mail.claims.confirm(digits: form["digits"] ?? "", for: user)
                    return Self.done(viewer.say)
                }
            }
            do { return try await use(link: code, form, viewer, context) } catch {
                return try .refused(await linkPage(code, viewer), error)
            }
        }
        routes.on(.post, "\(Mailbox.settingsPath)/again") { context in
            try await forms.reply(to: context, showing: settings.mailboxPage) { user, _ in
                try await mail.addresses.sendAgain(for: user)
                let say = context.language
                return FlashMessage(say("A link is on its way. Open it to confirm the address."), address: "/home")
            }
        }
    }

    /// Nil if no address waits, or if that cannot be read: Home must work without a majority.
    func waiting(for user: SignedInUser, _ say: Language) async -> WaitingAddressView? {
        guard let mailbox = try? await mail.addresses.unconfirmed(of: user.name) else { return nil }
        var code = FormPage.Field.mailedCode(say)
        code.hint = say("Or open the mail’s link in this browser.")
        let getsMail = (try? await mail.addresses.confirmed(of: user.name))?.signsIn == false
        return WaitingAddressView(address: mailbox.address, isDead: mailbox.isDead, getsMail: getsMail, code: code)
    }

    private static func done(_ say: Language) -> FlashMessage {
        FlashMessage(say("Your address is confirmed."), address: "/home")
    }

    private static func link(_ code: String) -> String { "\(path)?code=\(PercentCoding.encode(code))" }

    private func use(link code: String, _ form: Parameters, _ viewer: Viewer, _ context: RequestContext) async throws
        -> Response
    {
        let (say, name) = (viewer.say, try await mail.claims.mailbox(ofLink: code).name)
        if let user = viewer.user, user.name == name {
            try await webSessions.check(form, user)
            try await mail.claims.confirm(link: code, for: user)
            return try await flash.send(Self.done(say), with: .redirect("/home"), to: user, context)
        }
        guard let password = form["password"] else {
            let digits = try await mail.claims.startMail(byLink: code)
            var page = await frames.form(say("One more step"), viewer, action: Self.path, button: nil)
            page.paragraphs = [
                say("You now get this site’s mails."),
                say(
                    "Go back to the browser in which you signed up, and type this code on the page Home. Then the address can also sign you in, on any device."
                ),

            ]
            page.digits = digits
            page.frame.path = Self.link(code)
            return .uncached(.form(page))
        }
        let claimant = PasswordGuard.Claimant.stranger(
            name: name, browser: try await webSessions.knownBrowser(context, name))
        let progress = try await passwords.check(claimant, context) {
            try await sessions.beginSignIn(name: name, password: password, application: context.userAgent)
        }
        guard case .done(let session) = progress else {
            return try await secondStep.proceed(progress, viewer, context, to: Self.link(code))
        }
        try await mail.claims.confirm(link: code, for: session.user)
        return try await flash.send(
            Self.done(say), with: secondStep.proceed(progress, viewer, context), to: session.user, context)
    }

    private func linkPage(_ code: String, _ viewer: Viewer) async throws -> FormPage {
        let say = viewer.say
        var page = await frames.form(
            say("Confirm your e-mail address"), viewer, action: Self.path, button: say("Confirm"),
            hidden: [("code", code)])
        page.frame.path = Self.link(code)
        let mailbox: Mailbox
        do { mailbox = try await mail.claims.mailbox(ofLink: code) } catch let problem as BlogError
            where problem.kind == .invalid
        {
            (page.problem, page.button) = (say(problem), nil)
            page.links = [.init(text: say("Home"), url: "/home")]
            return page
        }
        page.paragraphs = [mailbox.address, say("For your account @\(mailbox.name)")]
        if viewer.user?.name == mailbox.name { return page }
        if try await mail.claims.mayStartMail(to: mailbox) {
            page.paragraphs.append(
                say("If you have not signed up here, close this page. Somebody has mistyped their address."))
            return page
        }
        if try await sessions.identity.ways(of: mailbox.name).hasPassword,
            try await sessions.provider.settings()?.isOnlyWay != true
        {
            page.fields = [.password(say)]
        } else {
            page.button = nil
        }
        page.paragraphs.append(
            say("Sign in to confirm it. Or type the code from the mail in a browser in which you are signed in."))
        page.links = [
            .init(
                text: say("All ways to sign in"), url: "/login?other=yes&back=\(PercentCoding.encode(Self.link(code)))")
        ]
        return page
    }
}

/// The view for `waitingaddress.mustache`.
struct WaitingAddressView: Encodable, Sendable {
    var address: String
    var isDead: Bool
    /// Whether its link was used in another browser.
    var getsMail: Bool
    var code: FormPage.Field
}
