import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebBasics

/// Signing up, in and out.
struct SignInPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/login") { context in
            let viewer = try await viewers.viewer(context)
            let query = try context.query(allowing: "back", "other")
            let back = WayBack.own(query["back"])
            if viewer.user != nil, query["other"] == nil { return .redirect(back) }
            return .form(await signInForms.form(viewer, context, back: back))
        }
        routes.on(.post, "/login") { try await signIn($0) }
        routes.on(.post, "/logout") { context in
            let form = try await Parameters.read(context)
            let user = try await webSessions.user(context)
            try await webSessions.check(form, user)
            if let user { try await sessions.signOut(user) }
            return await webSessions.signedOut(context)
        }
        routes.on(.get, "/signup") { context in
            let query = try context.query(allowing: "invitation", "back")
            let viewer = try await viewers.viewer(context)
            let code = query["invitation"] ?? ""
            if let page = try await InvitedMemberPages(parts: parts).page(of: code, viewer) { return .form(page) }
            var form = try await visitorForm(viewer, context, code: code, back: WayBack.own(query["back"]))
            // People send invitations in chats, which show a preview.
            form.frame.preview = LinkPreview(
                .everyone, (WayBack.address(context), form.heading), site, accounts, context.origin.baseURL,
                description: await siteSummary.sentence(viewer.say), viewer.say)
            form.frame.isUnlisted = query["invitation"] != nil
            return .form(form)
        }
        routes.on(.post, "/signup") { try await signUp($0) }
        routes.on(.get, "/signup/sent") { context in
            let viewer = try await viewers.viewer(context)
            return await signInForms.waitingPage(viewer.say("Your sign-up is waiting for approval."), context, viewer)
        }
        routes.on(.get, "/setup") { context in
            let query = try context.query(allowing: "secret")
            return .form(await setUpForm(try await viewers.viewer(context), secret: query["secret"] ?? ""))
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

    private func signIn(_ context: RequestContext) async throws -> Response {
        let entered = try await Parameters.read(context)
        let viewer = try await viewers.viewer(context, sending: entered)
        let back = WayBack.own(entered["back"])
        let form = await signInForms.form(viewer, context, back: back)
        do {
            let text = entered["name"] ?? ""
            let name = try await mail.addresses.owner(of: text) ?? AccountName(text)
            let browser = try await webSessions.knownBrowser(context, name)
            let (password, agent) = (entered["password"] ?? "", context.userAgent)
            let claimant = PasswordGuard.Claimant.stranger(name: name, browser: browser, entered: text)
            let progress = try await passwords.check(claimant, context) {
                try await sessions.beginSignIn(name: name, password: password, application: agent)
            }
            return try await secondStep.proceed(progress, viewer, context, to: back)
        } catch { return try .refused(form, error) }
    }

    // MARK: - Up

    /// A link that creates no accounts leads through the usual sign-up or sign-in, and then back to itself.
    private func visitorForm(_ viewer: Viewer, _ context: RequestContext, code: String, back: String) async throws
        -> FormPage
    {
        // The sign-up form explains what is wrong with an invitation.
        guard !code.isEmpty, let invitation = try? await accounts.invitation(code), invitation.isForMembers else {
            return try await signUpForm(viewer, invitation: code, back: back)
        }
        let (say, link, rule) = (viewer.say, PagePath.invitation(code), try await accounts.signUpRule())
        var form =
            if rule.isPublic {
                try await signUpForm(viewer, invitation: "", back: link)
            } else {
                await signInForms.form(viewer, context, back: link)
            }
        form.paragraphs.insert(say("You need an account to use this link."), at: 0)
        form.frame.path = link
        form.frame.signIn = "/login?back=\(PercentCoding.encode(link))"
        return form
    }

    private func signUpForm(_ viewer: Viewer, invitation: String, back: String) async throws -> FormPage {
        let say = viewer.say
        var form = await frames.form(
            say("Sign up"), viewer, action: "/signup", button: say("Create account"),
            fields: [Self.displayNameField(say), Self.nameField(say), Self.newPassword(say)], hidden: [("back", back)])
        if mail.addresses.areOfferedAtSignUp { form.fields.append(.newAddress(say)) }
        // If anybody can sign up, do not ask for an invitation.
        var asksForInvitation = true
        var afterSignIn = back
        if !invitation.isEmpty {
            form.paragraphs = [say("You are invited to \(site.current.name). Choose a name and a password.")]
            do {
                if try await !accounts.invitation(invitation).groups.isEmpty {
                    afterSignIn = PagePath.invitation(invitation)
                    form.paragraphs.append(say("If you already have an account, sign in to join the group."))
                }
                try await accounts.check(invitation: invitation)
            } catch let problem as BlogError {
                form.paragraphs = []
                form.problem = say(problem)
            } catch {
                // Without a majority, the invitation cannot be checked now. Sending the form checks it, and keeps the typed text if that fails.
            }
            // A good one came with the link, so nobody needs to see it.
            asksForInvitation = form.problem != nil
            if !asksForInvitation { form.hidden.append(.init(name: "invitation", value: invitation)) }
        } else if viewer.hasAccounts {
            let rule = try await accounts.signUpRule()
            asksForInvitation = !rule.isPublic
            if rule == .approval { form.askForReason(say) }
            if asksForInvitation {
                form.paragraphs =
                    [say("You need an invitation. Ask for one: \(signInForms.helpers(say))")]
                    + signInForms.howToAsk(say)
            }
        }
        if asksForInvitation {
            form.fields.append(
                .init(
                    name: "invitation", label: say("Invitation"), value: invitation,
                    hint: say("It is in the link that somebody sent you."), isRequired: false))
        }
        if !site.current.rules.isEmpty {
            form.paragraphs.append(say("Rules"))
            form.points = site.current.plainRules
        }
        let signIn = "/login" + (afterSignIn == "/" ? "" : "?back=\(PercentCoding.encode(afterSignIn))")
        form.links = [.init(text: say("Already have an account? Sign in"), url: signIn)]
        if form.frame.signIn != nil { form.frame.signIn = signIn }
        form.frame.path = PagePath.invitation(invitation) + (back == "/" ? "" : "&back=\(PercentCoding.encode(back))")
        return form
    }

    private func signUp(_ context: RequestContext) async throws -> Response {
        let entered = try await Parameters.read(context)
        let (name, password, invitation) = (
            AccountName(entered["name"] ?? ""), entered["password"] ?? "", Self.code(of: entered["invitation"] ?? "")
        )
        let back = WayBack.own(entered["back"])
        let viewer = try await viewers.viewer(context, sending: entered)
        let form = try await signUpForm(viewer, invitation: invitation, back: back)
        do {
            let agent = context.userAgent
            var profile = Profile()
            profile.displayName = entered["display_name"] ?? ""
            profile = try profile.checked()
            let mailbox = try await mail.addresses.entered(entered["email"], by: name, in: viewer.say)
            if try await accounts.needsApproval(invitation: invitation) {
                return try await apply(entered, mailbox, context)
            }
            let signedIn = try await passwords.signUp(as: name, isInvited: !invitation.isEmpty, context) {
                _ = try await accounts.signUp(name: name, password: password, invitation: invitation)
            } then: {
                try await sessions.signIn(name: name, password: password, application: agent)
            }
            var next = back
            // The account exists now, so the form cannot be sent again. The user can enter a name that was not saved in the settings.
            if !profile.displayName.isEmpty, (try? await accounts.update(profile, of: signedIn.user)) == nil {
                next = SettingsPage.profile.rawValue
            }
            if let mailbox, (try? await mail.addresses.add(mailbox, forNew: signedIn.user)) == nil {
                next = SettingsPage.email.rawValue
            }
            return try await webSessions.welcome(signedIn, context, to: next)
        } catch { return try .refused(form, error) }
    }

    /// Extracts the code, because many people paste the whole link.
    private static func code(of invitation: String) -> String {
        let code = invitation.split(separator: "invitation=").last ?? ""
        return String(code.prefix { $0 != "&" }.filter { !$0.isWhitespace })
    }

    // MARK: - The first account

    private static func accessField(_ say: Language) -> FormPage.Field {
        let all = [SiteAccess.members, .open, .closed]
        var field = FormPage.Field(
            name: "access", label: say("Who is this site for?"),
            hint: say(
                "New posts are for members. On an open site, they are for anyone on the Internet. A closed site hides even its profiles. You can change this later."
            ))
        field.choices = all.map { Choice(value: $0.rawValue, label: $0.label(say), isChosen: $0 == .members) }
        return field
    }

    private func setUpForm(_ viewer: Viewer, secret: String) async -> FormPage {
        let say = viewer.say
        var form = await frames.form(
            say("Create the admin account"), viewer, action: "/setup", button: say("Create account"),
            fields: [
                .init(
                    name: "secret", label: say("Secret"), value: secret,
                    hint: webSessions.isDemo
                        ? say("The demo’s terminal shows a link that contains it.")
                        : say("You can find it in this server’s log.")),
                Self.nameField(say), Self.newPassword(say), Self.accessField(say),
            ])
        form.paragraphs = [
            say("This will be the admin account. After this, everybody needs an account to post.")
        ]
        if await restoreChoice.isPending() {
            form.paragraphs.insert(
                say(
                    "This server has found backups. To get your site back, restore one instead of creating an account."),
                at: 0)
        }
        if webSessions.isDemo {
            form.paragraphs.append(
                say("The guest and the invented people are deleted. Only the text of new public posts stays."))
        }
        if backups.store != nil {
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
        guard let access = SiteAccess(rawValue: entered["access"] ?? SiteAccess.open.rawValue) else {
            throw APIError.malformed("'access' is one of \(SiteAccess.allCases.map(\.rawValue))")
        }
        let form = await setUpForm(try await viewers.viewer(context, sending: entered), secret: secret)
        do {
            let agent = context.userAgent
            let signedIn = try await passwords.check(.founder, context) {
                guard await setupSecret.matches(secret) else {
                    throw BlogError(.notAllowed, "This is not the secret. You can find it in this server’s log.")
                }
                _ = try await accounts.setUp(name: name, password: password, access: access)
                return try await sessions.signIn(name: name, password: password, application: agent)
            }
            return try await webSessions.welcome(signedIn, context, to: "/admin")
        } catch { return try .refused(form, error) }
    }

    /// Handles the sign-up form of a site that approves new accounts.
    private func apply(_ form: Parameters, _ mailbox: Mailbox?, _ context: RequestContext) async throws -> Response {
        var applicant = Applicant(
            name: AccountName(form["name"] ?? ""), displayName: form["display_name"] ?? "", reason: form["reason"] ?? ""
        )
        applicant.mailbox = mailbox
        try await passwords.apply(applicant, password: form["password"] ?? "", context)
        return .redirect("/signup/sent")
    }
}

extension FormPage {
    /// Turns the sign-up form into a request for approval.
    mutating func askForReason(_ say: Language) {
        paragraphs.append(say("A moderator approves each new account."))
        button = say("Ask to join")
        fields.append(
            .init(
                name: "reason", label: say("Why do you want to join?"), hint: say("Only moderators read this."),
                isRequired: false, isProse: true, rows: 6))
    }
}
