import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebBasics

/// The page of a password link. A mailed link also signs in, and an admin's link also links the account to the provider again.
///
/// Opening it changes nothing, because mail scanners open links, too.
struct NewPasswordPages: PageArea {
    private static let path = "/new-password"
    private static let relinkPath = "/login/provider/relink"

    let parts: PageParts

    static func isLink(_ address: String) -> Bool { address.hasPrefix(path + "?") }

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, Self.path) { context in
            let query = try context.query(allowing: "code", "back")
            let viewer = try await viewers.viewer(context)
            return .uncached(
                .form(
                    try await page(
                        query["code"] ?? "", back: MailedLinkPages.back(ofLink: query["back"]), viewer, context)))
        }
        onForm(&routes, Self.path) { entered, context in
            let (password, agent) = (entered["password"] ?? "", context.userAgent)
            let progress = try await passwords.inTurn(context) {
                let name = try await sessions.choosePassword(password, by: entered["code"] ?? "").name
                return try await sessions.beginSignIn(name: name, password: password, application: agent)
            }
            return (progress, MailedLinkPages.back(ofLink: entered["back"]))
        }
        onForm(&routes, Self.relinkPath) { entered, context in
            let back = ProviderPages.linkingPath
            guard let arrival = try await providerPages.arrival(context, back: back) else {
                throw BlogError.expiredTicket
            }
            return (
                try await sessions.relink(by: entered["code"] ?? "", to: arrival, application: context.userAgent), back
            )
        }
    }

    private func onForm(
        _ routes: inout Routes, _ path: String,
        _ body:
            @escaping @Sendable (Parameters, RequestContext) async throws -> (progress: SignInProgress, back: String)
    ) {
        routes.on(.post, path) { context in
            let entered = try await Parameters.read(context)
            let viewer = try await viewers.viewer(context, sending: entered)
            do {
                let (progress, back) = try await body(entered, context)
                return try await secondStep.proceed(progress, viewer, context, to: back)
            } catch {
                return try .refused(
                    await page(entered["code"] ?? "", back: WayBack.own(entered["back"]), viewer, context), error)
            }
        }
    }

    private func page(_ code: String, back: String, _ viewer: Viewer, _ context: RequestContext) async throws
        -> FormPage
    {
        let (say, address) = (viewer.say, "\(Self.path)?code=\(PercentCoding.encode(code))")
        let (heading, button) = (say("Choose a new password"), say("Save and sign in"))
        let (hidden, field) = ([("code", code), ("back", back)], FormPage.Field.newPassword(say("New password"), say))
        let provider = try await sessions.provider.settings()
        var page = await frames.form(
            heading, viewer, action: Self.path, button: button, fields: [field], hidden: hidden)
        let second = FormPage.SecondForm(
            summary: heading, action: Self.path, button: button, hidden: page.hidden, fields: [field])
        if mail.addresses.replacePasswords, let account = try await sessions.mailed.account(ofLink: code) {
            page = await frames.form(
                say("Sign in"), viewer, action: MailedLinkPages.linkPath, button: say("Sign in"), hidden: hidden)
            page.paragraphs = [say("For your account @\(account.name)")]
            if provider?.isOnlyWay != true, account.standing == .active { page.second = second }
            if back == IdentityPages.path, viewer.user?.name != account.name {
                page.paragraphs.append(
                    say("You began this in another browser. To finish, type the code from the mail there."))
                (page.button, page.second) = (
                    nil, .init(action: page.action, button: say("Sign in here instead"), hidden: page.hidden)
                )
            }
        } else {
            do {
                page.paragraphs = [
                    say("For your account @\(try await sessions.account(choosingPasswordBy: code).name)")
                ]
                if let provider { try await offer(provider, on: &page, at: address, say, context) }
            } catch let problem as BlogError where problem.kind == .notAllowed {
                (page.heading, page.problem, page.fields, page.button) = (say("Sign in"), say(problem.phrase), [], nil)
                if mail.isOn {
                    page.links = [
                        .init(text: say("Send me a link"), url: WayBack.link(MailedLinkPages.path, backTo: back))
                    ]
                }
            }
        }
        page.frame.path = address + (back == "/" ? "" : "&back=\(PercentCoding.encode(back))")
        return page
    }

    private func offer(
        _ provider: ProviderSettings, on page: inout FormPage, at address: String, _ say: Language,
        _ context: RequestContext
    ) async throws {
        if let arrival = try await providerPages.arrival(context, back: ProviderPages.linkingPath) {
            page.paragraphs += [
                providerPages.identified(arrival, provider, say),
                say("Linking the two accounts ends all other ways into this one."),
            ]
            (page.heading, page.action, page.fields, page.button) = (
                say("Link your account"), Self.relinkPath, [], say("Link your account")
            )
            return
        }
        page.provider = signInForms.link(to: provider, back: address, say)
        if provider.isOnlyWay { (page.heading, page.fields, page.button) = (say("Link your account"), [], nil) }
    }
}
