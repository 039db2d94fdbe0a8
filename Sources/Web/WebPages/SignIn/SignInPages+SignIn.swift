import HTMLTemplates
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import Sodium
import WebBasics

/// Signing up, in and out.
extension SignInPages {
    func addSignIn(to routes: inout Routes) {
        routes.on(.get, "/login") { context in
            let viewer = try await pages.viewer(context)
            let query = try context.query(allowing: "back", "other")
            let back = WebPages.own(query["back"])
            if viewer.user != nil, query["other"] == nil { return .redirect(back) }
            return pages.show(await signInForm(viewer, context, back: back))
        }
        routes.on(.post, "/login") { try await signIn($0) }
        routes.on(.post, "/logout") { context in
            let form = try await Parameters.read(context)
            let user = try await pages.sessions.user(context)
            try await pages.sessions.check(form, user)
            if let user { try await microblog.sessions.signOut(user) }
            return await signedOut(context)
        }
        routes.on(.get, "/signup") { context in
            let query = try context.query(allowing: "invitation", "back")
            let viewer = try await pages.viewer(context)
            var form = try await signUpForm(
                viewer, invitation: query["invitation"] ?? "", back: WebPages.own(query["back"]))
            // People send invitations in chats, which show a preview.
            form.frame.preview = LinkPreview(
                .everyone, (WebPages.address(context), form.heading), microblog, context.origin.baseURL,
                description: await pages.siteDescription(viewer.say), viewer.say)
            form.frame.isUnlisted = query["invitation"] != nil
            return pages.show(form)
        }
        routes.on(.post, "/signup") { try await signUp($0) }
        routes.on(.get, "/setup") { context in
            let query = try context.query(allowing: "secret")
            return pages.show(await setUpForm(try await pages.viewer(context), secret: query["secret"] ?? ""))
        }
        routes.on(.post, "/setup") { try await setUp($0) }
    }

    private static func nameField(_ say: Language) -> FormPage.Field {
        .init(
            name: "name", label: say("User name"), autocomplete: "username",
            hint: say("Letters A to Z, digits and underscores"))
    }

    private static func displayNameField(_ say: Language) -> FormPage.Field {
        .init(
            name: "display_name", label: say("Display name"), autocomplete: "name",
            hint: say("Optional. It is shown above your posts, and may have spaces and any letters."),
            isRequired: false, isProse: true)
    }

    private static func newPassword(_ say: Language) -> FormPage.Field {
        .init(
            name: "password", label: say("Password"), type: "password", autocomplete: "new-password",
            hint: say("At least \(PasswordRules.length.lowerBound) characters. A few unrelated words work best."))
    }

    /// Ends the session in the browser, and deletes the browser's copies of pages that the user saw.
    func signedOut(_ context: RequestContext, to path: String = "/") async -> Response {
        var response = Response.redirect(path, cookies: await pages.sessions.cookie("", context))
        response.headers[.clearSiteData] = #""cache""#
        return response
    }

    // MARK: - In

    func signInForm(_ viewer: Viewer, _ context: RequestContext, back: String) async -> FormPage {
        let say = viewer.say
        var form = await pages.form(
            say("Sign in"), viewer, action: "/login", button: say("Sign in"),
            fields: [
                .init(
                    name: "name", label: say("User name"), autocomplete: "username",
                    hint: microblog.mail.isOn ? say("Or your confirmed e-mail address") : nil),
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
        if party.allowsPasskeys, microblog.sessions.secondFactors.areInUse {
            form.passkey = PasskeyForm(
                action: "/login/passkey", button: say("Use a passkey"), options: party.requestOptions(),
                explainsAbsence: false)
        }
        // Keep `back`, because an app may wait for the new user to return.
        form.links = [
            .init(text: say("Sign up"), url: "/signup" + (back == "/" ? "" : "?back=\(PercentCoding.encode(back))"))
        ]
        form.frame.path = "/login?back=\(PercentCoding.encode(back))"
        if viewer.hasAccounts {
            let contact = ContactView(helpers(say))
            let link =
                contact.url.map { PostView.anchor($0, "", HTML(text: contact.text)) }
                ?? pages.withLinks(contact.text)
            let request = PostView.filled(say("Ask for a new one: \(PostView.hole)"), link)
            let html = (linkToPasswordMail(say) + [request] + howToAsk(say).map(HTML.init(text:))).joined(
                separator: "<br>")
            form.help = .init(question: say("Forgot your password?"), html: html)
        }
        return form
    }

    /// The people who can help users that cannot sign in.
    func helpers(_ say: Language) -> String {
        let contact = microblog.site.current.contact
        guard contact.isEmpty else { return contact }
        let admins = microblog.accounts.admins.prefix(3).map { "@\($0.name)" }
        return admins.isEmpty || microblog.access.isClosed
            ? say("the people who run this place") : admins.joined(separator: ", ")
    }

    /// A paragraph about how to reach the helpers, if only their user names are known.
    private func howToAsk(_ say: Language) -> [String] {
        if microblog.site.current.isContactForVisitors { return [] }
        return [say("You can’t write to them here while you are signed out: ask in person, by phone or by e-mail.")]
    }

    private func signIn(_ context: RequestContext) async throws -> Response {
        let entered = try await Parameters.read(context)
        let viewer = try await pages.viewer(context, sending: entered)
        let back = WebPages.own(entered["back"])
        let form = await signInForm(viewer, context, back: back)
        do {
            let text = entered["name"] ?? ""
            let name = try await microblog.mail.addresses.owner(of: text) ?? AccountName(text)
            let browser = try await pages.sessions.knownBrowser(context, name)
            let (password, agent) = (entered["password"] ?? "", Self.agent(context))
            let claimant = PasswordGuard.Claimant.stranger(name: name, browser: browser, entered: text)
            let progress = try await pages.passwords.check(claimant, context) {
                try await microblog.sessions.beginSignIn(name: name, password: password, application: agent)
            }
            return try await proceed(progress, viewer, context, to: back)
        } catch { return try pages.again(form, error) }
    }

    // MARK: - Up

    private func signUpForm(_ viewer: Viewer, invitation: String, back: String) async throws -> FormPage {
        let say = viewer.say
        var form = await pages.form(
            say("Sign up"), viewer, action: "/signup", button: say("Create account"),
            fields: [Self.displayNameField(say), Self.nameField(say), Self.newPassword(say)], hidden: [("back", back)])
        // If anybody can sign up, do not ask for an invitation.
        var asksForInvitation = true
        if !invitation.isEmpty {
            form.paragraphs = [say("You are invited to \(microblog.site.current.name). Choose a name and a password.")]
            do { try await microblog.accounts.check(invitation: invitation) } catch let problem as BlogError {
                form.paragraphs = []
                form.problem = say(problem)
            } catch {
                // Without a majority, the invitation cannot be checked now. Sending the form checks it, and keeps the typed text if that fails.
            }
            // A good one came with the link, so nobody needs to see it.
            asksForInvitation = form.problem != nil
            if !asksForInvitation { form.hidden.append(.init(name: "invitation", value: invitation)) }
        } else if viewer.hasAccounts {
            let rule = try await microblog.accounts.signUpRule()
            asksForInvitation = !rule.isPublic
            if rule == .approval { form.askForReason(say) }
            if asksForInvitation {
                form.paragraphs = [say("You need an invitation. Ask for one: \(helpers(say))")] + howToAsk(say)
            }
        }
        if asksForInvitation {
            form.fields.append(
                .init(
                    name: "invitation", label: say("Invitation"), value: invitation,
                    hint: say("It is in the link that somebody sent you."), isRequired: false))
        }
        if !microblog.site.current.rules.isEmpty {
            form.paragraphs.append(say("Rules"))
            form.points = microblog.site.current.plainRules
        }
        let way = back == "/" ? nil : "back=\(PercentCoding.encode(back))"
        form.links = [
            .init(text: say("Already have an account? Sign in"), url: "/login" + (way.map { "?\($0)" } ?? ""))
        ]
        form.frame.path = "/signup?invitation=\(PercentCoding.encode(invitation))" + (way.map { "&\($0)" } ?? "")
        return form
    }

    private func signUp(_ context: RequestContext) async throws -> Response {
        let entered = try await Parameters.read(context)
        let (name, password, invitation) = (
            AccountName(entered["name"] ?? ""), entered["password"] ?? "", Self.code(of: entered["invitation"] ?? "")
        )
        let back = WebPages.own(entered["back"])
        let viewer = try await pages.viewer(context, sending: entered)
        let form = try await signUpForm(viewer, invitation: invitation, back: back)
        do {
            let agent = Self.agent(context)
            var profile = Profile()
            profile.displayName = entered["display_name"] ?? ""
            profile = try profile.checked()
            if try await microblog.accounts.needsApproval(invitation: invitation) {
                return try await pages.moderationPages.apply(entered, context)
            }
            let signedIn = try await pages.passwords.signUp(as: name, isInvited: !invitation.isEmpty, context) {
                _ = try await microblog.accounts.signUp(name: name, password: password, invitation: invitation)
            } then: {
                try await microblog.sessions.signIn(name: name, password: password, application: agent)
            }
            var next = back
            // The account exists now, so the form cannot be sent again. The user can enter a name that was not saved in the settings.
            if !profile.displayName.isEmpty, (try? await microblog.accounts.update(profile, of: signedIn.user)) == nil {
                next = SettingsPage.profile.rawValue
            }
            return try await welcome(signedIn, context, to: next)
        } catch { return try pages.again(form, error) }
    }

    /// Extracts the code, because many people paste the whole link.
    private static func code(of invitation: String) -> String {
        let code = invitation.split(separator: "invitation=").last ?? ""
        return String(code.prefix { $0 != "&" }.filter { !$0.isWhitespace })
    }

    static func agent(_ context: RequestContext) -> String {
        context.request.headers[.userAgent] ?? "A browser"
    }

    /// Starts the session in the browser, and marks the browser as known to this user.
    func welcome(_ signedIn: NewSession, _ context: RequestContext, to back: String = "/") async throws
        -> Response
    {
        Response.redirect(
            back == "/" ? "/home" : back, cookies: await pages.sessions.cookie(signedIn.secret, context),
            try await pages.sessions.knownBrowserCookie(context, signedIn.user.name))
    }

    // MARK: - The first account

    private func setUpForm(_ viewer: Viewer, secret: String) async -> FormPage {
        let say = viewer.say
        var form = await pages.form(
            say("Create the admin account"), viewer, action: "/setup", button: say("Create account"),
            fields: [
                .init(
                    name: "secret", label: say("Secret"), value: secret,
                    hint: pages.sessions.isDemo
                        ? say("The demo’s terminal shows a link that contains it.")
                        : say("You can find it in this server’s log.")),
                Self.nameField(say), Self.newPassword(say),
            ])
        form.paragraphs = [
            say("This will be the admin account. After this, everybody needs an account to post.")
        ]
        if await microblog.restoreChoice.isPending() {
            form.paragraphs.insert(
                say(
                    "This server has found backups. To get your site back, restore one instead of creating an account."),
                at: 0)
        }
        if pages.sessions.isDemo {
            form.paragraphs.append(
                say("The guest and the invented people are deleted. Only the text of new public posts stays."))
        }
        if microblog.backups.store != nil {
            let url = "/setup/restore?secret=\(PercentCoding.encode(secret))"
            form.links = [.init(text: say("Restore a backup"), url: url)]
        }
        form.frame.path = "/setup?secret=\(PercentCoding.encode(secret))"
        if viewer.hasAccounts { form.problem = say("There are accounts here already.") }
        return form
    }

    private func setUp(_ context: RequestContext) async throws -> Response {
        let entered = try await Parameters.read(context)
        let (password, secret) = (entered["password"] ?? "", entered["secret"] ?? "")
        let name = AccountName(entered["name"] ?? "")
        let form = await setUpForm(try await pages.viewer(context, sending: entered), secret: secret)
        do {
            let agent = Self.agent(context)
            let signedIn = try await pages.passwords.check(.founder, context) {
                guard await isSetupSecret(secret) else {
                    throw BlogError(.notAllowed, "This is not the secret. You can find it in this server’s log.")
                }
                _ = try await microblog.accounts.setUp(name: name, password: password)
                return try await microblog.sessions.signIn(name: name, password: password, application: agent)
            }
            return try await welcome(signedIn, context, to: "/admin")
        } catch { return try pages.again(form, error) }
    }

    /// Accepts the secret of any server, because a proxy may have led the user to a different one.
    func isSetupSecret(_ secret: String) async -> Bool {
        if ConstantTime.areEqual(secret.utf8, pages.setupSecret.utf8) { return true }
        return (try? await microblog.accounts.isSetupSecret(secret)) == true
    }
}
