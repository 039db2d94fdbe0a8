import TupleSpace
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebBasics

/// Signing in and out, and the first account.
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
            if let user, !form.flag("confirmed"), try await sessions.identity.ways(of: user.name, .local).isEmpty {
                return .form(await lastWayWarning(try await viewers.viewer(context)))
            }
            if let user { try await sessions.signOut(user) }
            return await webSessions.signedOut(context)
        }
        routes.on(.get, "/setup") { context in
            let query = try context.query(allowing: "secret")
            return .form(await setUpForm(try await viewers.viewer(context), secret: query["secret"] ?? ""))
        }
        routes.on(.post, "/setup") { try await setUp($0) }
    }

    private func lastWayWarning(_ viewer: Viewer) async -> FormPage {
        let say = viewer.say
        var page = await frames.form(
            say("Sign out?"), viewer, action: "/logout", button: say("Sign out anyway"), hidden: [("confirmed", "yes")])
        page.paragraphs = [
            say(
                "This browser is your only way into your account. If you sign out now, only an admin can let you in again."
            )
        ]
        page.links = [
            .init(text: say("Confirm your e-mail address"), url: SettingsPage.email.rawValue),
            .init(text: say("Choose a password"), url: SettingsPage.account.rawValue),
        ]
        page.frame.path = "/home"
        return page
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
            let arrival = try await providerPages.arrival(context, back: back)
            let progress = try await passwords.check(claimant, context) {
                try await sessions.beginSignIn(name: name, password: password, application: agent, linking: arrival)
            }
            return try await secondStep.proceed(progress, viewer, context, to: back)
        } catch { return try .refused(form, error) }
    }

    // MARK: - The first account

    private static func accessField(_ say: Language) -> FormPage.Field {
        let all = [SiteAccess.members, .open, .closed]
        var field = FormPage.Field(
            name: "access", label: say("Who is this site for?"),
            hint: say(
                "Only members see profiles and new posts. On an open site, anyone on the Internet does. On a closed site, nobody can post in public. You can change this later."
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
                .userName(say), .newPassword(say("Password"), say), Self.accessField(say),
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
        guard let access = SiteAccess(rawValue: entered["access"] ?? SiteAccess.members.rawValue) else {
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
}
