import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebBasics

/// Signing up. On a site with mail, a newcomer needs only their name and their address.
struct SignUpPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/signup") { context in
            let query = try context.query(allowing: "invitation", "back")
            let viewer = try await viewers.viewer(context)
            let code = query["invitation"] ?? ""
            if let page = try await InvitedMemberPages(parts: parts).page(of: code, viewer) { return .form(page) }
            if await sessions.provider.shownSettings()?.isOnlyWay == true {
                return .redirect(
                    WayBack.link(
                        "/login", backTo: code.isEmpty ? WayBack.own(query["back"]) : PagePath.invitation(code)))
            }
            var form = try await visitorForm(viewer, context, code: code, back: WayBack.own(query["back"]))
            // People send invitations in chats, which show a preview.
            form.frame.preview = LinkPreview(
                .everyone, (WayBack.address(context), form.heading), site, nil, context.origin.baseURL,
                description: await siteSummary.sentence(viewer.say), viewer.say)
            form.frame.isUnlisted = query["invitation"] != nil
            var response = Response.form(form)
            if form.folded != nil, await key(context) == nil {
                response.headers[values: .setCookie].append(await keyCookie(Secret(prefix: "").text, context))
            }
            return response
        }
        routes.on(.post, "/signup") { try await signUp($0) }
        routes.on(.get, "/signup/sent") { context in
            let viewer = try await viewers.viewer(context)
            let say = viewer.say
            guard try context.query(allowing: "by")["by"] == "mail" else {
                return await signInForms.waitingPage(say("Your sign-up is waiting for approval."), context, viewer)
            }
            if viewer.user != nil { return .redirect("/home") }
            var page = await frames.form(say("Thank you"), viewer, action: context.path, button: nil)
            page.paragraphs = [
                say("Your sign-up is waiting for approval."),
                say("You get the answer by mail. Then come back with this browser: it will be signed in."),
            ]
            return .form(page)
        }
    }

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
            hidden: [("back", back)])
        addFields(to: &form, say)
        if let provider = await sessions.provider.shownSettings() {
            form.provider = signInForms.link(
                to: provider, back: invitation.isEmpty ? back : PagePath.invitation(invitation), say)
        }
        // If anybody can sign up, do not ask for an invitation.
        var asksForInvitation = true
        var afterSignIn = back
        if !invitation.isEmpty {
            let name = site.current.name
            form.paragraphs = [
                form.folded == nil
                    ? say("You are invited to \(name). Choose a name and a password.")
                    : say("You are invited to \(name).")
            ]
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
        let signIn = WayBack.link("/login", backTo: afterSignIn)
        form.links = [.init(text: say("Already have an account? Sign in"), url: signIn)]
        if form.frame.signIn != nil { form.frame.signIn = signIn }
        form.frame.path = PagePath.invitation(invitation) + (back == "/" ? "" : "&back=\(PercentCoding.encode(back))")
        return form
    }

    private func addFields(to form: inout FormPage, _ say: Language) {
        var (name, password) = (FormPage.Field.userName(say), FormPage.Field.newPassword(say("Password"), say))
        guard mail.addresses.replacePasswords else {
            let displayName = FormPage.Field(
                name: "display_name", label: say("Display name"), autocomplete: "name",
                hint: say("Optional. It is shown above your posts, and may have spaces and any letters."),
                isRequired: false, isProse: true)
            form.fields = [displayName, name, password]
            return
        }
        (name.isRequired, password.isRequired) = (false, false)
        form.fields = [
            .init(
                name: "display_name", label: say("Your name"), autocomplete: "name", isRequired: false, isProse: true),
            Self.addressField(say),
        ]
        form.folded = .init(summary: say("Choose a user name or a password (optional)"), fields: [name, password])

    }

    private static func addressField(_ say: Language) -> FormPage.Field {
        .init(
            name: "email", label: say("E-mail address"), type: "email", autocomplete: "email",
            hint: say("You get news and cancellations there, and links for signing in. Other members never see it."),
            isRequired: false)
    }

    /// If a server dies before it responds, the browser sends the form again, and this key signs it in without a password. A response deletes
    /// the cookie, so that the browser's next user cannot do the same.
    private func key(_ context: RequestContext) async -> String? {
        await webSessions.values("sign-up", context, context.origin.isSecure).first { $0.utf8.count >= 32 }
    }

    private func keyCookie(_ key: String, _ context: RequestContext) async -> String {
        await webSessions.cookie("sign-up", key, for: key.isEmpty ? 0 : TimeSpan.days(1).wholeSeconds, context)
    }

    /// The person who has filled in the form.
    private struct Newcomer {
        var name: AccountName
        var secret: NewSecret
        var profile = Profile()
        var mailbox: Mailbox?
    }

    private func newcomer(_ entered: Parameters, _ say: Language, _ context: RequestContext) async throws -> Newcomer {
        let password = entered["password"] ?? ""
        var newcomer = Newcomer(name: AccountName(entered["name"] ?? ""), secret: .password(password))
        newcomer.profile.displayName = entered["display_name"] ?? ""
        newcomer.profile = try newcomer.profile.checked()
        if mail.addresses.replacePasswords {
            if password.isEmpty {
                guard entered["email"]?.trimmed.isEmpty == false else {
                    throw BlogError(.invalid, "Enter your e-mail address, or choose a password.")
                }
                newcomer.secret = .none(key: await key(context) ?? Secret(prefix: "").text)
            }
            if newcomer.name.plain.text.isEmpty {
                guard !newcomer.profile.displayName.isEmpty else { throw BlogError(.invalid, "Enter your name.") }
                newcomer.name = try await accounts.userNames.free(
                    like: newcomer.profile.displayName, for: newcomer.secret)
            }
        }
        newcomer.mailbox = try await mail.addresses.entered(entered["email"], by: newcomer.name, in: say)
        return newcomer
    }

    private func signUp(_ context: RequestContext) async throws -> Response {
        let entered = try await Parameters.read(context)
        let (invitation, back) = (Self.code(of: entered["invitation"] ?? ""), WayBack.own(entered["back"]))
        let viewer = try await viewers.viewer(context, sending: entered)
        let form = try await signUpForm(viewer, invitation: invitation, back: back)
        do {
            // People go back to the form to correct their address. A second account would end the only way into the first.
            if let user = viewer.user, try await sessions.identity.ways(of: user.name).isEmpty {
                let text = viewer.say("You have signed up as @\(user.name) already. You can change your address here.")
                return try await flash.send(
                    FlashMessage(text), with: .redirect(SettingsPage.email.rawValue), to: user, context)
            }
            let (newcomer, agent) = (try await newcomer(entered, viewer.say, context), context.userAgent)
            if try await accounts.needsApproval(invitation: invitation) {
                return try await apply(newcomer, reason: entered["reason"] ?? "", context)
            }
            let name = newcomer.name
            let signedIn = try await passwords.signUp(as: name, isInvited: !invitation.isEmpty, context) {
                _ = try await accounts.signUp(
                    name: name, newcomer.secret, mailbox: newcomer.mailbox, invitation: invitation)
            } then: {
                switch newcomer.secret {
                case .password(let password):
                    try await sessions.signIn(name: name, password: password, application: agent)
                case .none(let key): try await sessions.signIn(asNew: name, key: key, application: agent)
                }
            }
            var next = back
            // The account exists now, so the form cannot be sent again. The user can enter a name that was not saved in the settings.
            if !newcomer.profile.displayName.isEmpty,
                (try? await accounts.update(newcomer.profile, of: signedIn.user)) == nil
            {
                next = SettingsPage.profile.rawValue
            }
            var response = try await webSessions.welcome(signedIn, context, to: next)
            if await key(context) != nil { response.headers[values: .setCookie].append(await keyCookie("", context)) }
            return response
        } catch { return try .refused(form, error) }
    }

    /// Handles the form of a site that approves new accounts.
    private func apply(_ newcomer: Newcomer, reason: String, _ context: RequestContext) async throws -> Response {
        var applicant = Applicant(name: newcomer.name, displayName: newcomer.profile.displayName, reason: reason)
        applicant.mailbox = newcomer.mailbox
        guard case .none = newcomer.secret else {
            try await passwords.apply(applicant, newcomer.secret, context)
            return .redirect("/signup/sent")
        }
        let secret = try await passwords.apply(
            applicant, newcomer.secret, in: (.browser, context.userAgent, .all), context)
        let cookie = await webSessions.cookie(secret ?? "", lasting: SessionRecord.onlyWayLifetime, context)
        return .redirect("/signup/sent?by=mail", cookies: cookie, await keyCookie("", context))
    }

    /// Extracts the code, because many people paste the whole link.
    private static func code(of invitation: String) -> String {
        let code = invitation.split(separator: "invitation=").last ?? ""
        return String(code.prefix { $0 != "&" }.filter { !$0.isWhitespace })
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
