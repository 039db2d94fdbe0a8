import BlogText
import Base64Coding
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebBasics

/// *Send me a link*: asking for the mail, and signing in by its link or its code. `NewPasswordPages` shows the link's page.
struct MailedLinkPages: PageArea {
    static let path = "/forgot-password"
    static let linkPath = "/login/link"
    private static let codePath = "/login/code"

    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, Self.path) { context in
            let query = try context.query(allowing: "sent", "back")
            let (viewer, back) = (try await viewers.viewer(context), WayBack.own(query["back"]))
            guard try await isOffered(context, back: back) else {
                return .redirect(WayBack.link("/login", backTo: back))
            }
            guard query["sent"] != nil else { return .form(await requestForm(viewer, context, back: back)) }
            let asked = await webSessions.values("asked", context, context.origin.isSecure).first
            let name = asked.flatMap { Base64URL.decode($0) }.map { String(decoding: $0, as: UTF8.self) }
            return .form(await codeForm(viewer, context, name: name ?? "", back: back))
        }
        routes.on(.post, Self.path) { try await request($0) }
        routes.on(.post, Self.linkPath) { context in
            try await signIn(context, leadingTo: Self.back(ofLink:)) { entered, _ in
                try await sessions.mailed.signIn(byLink: entered["code"] ?? "", application: context.userAgent)
            } refusing: { viewer, _, back in
                await requestForm(viewer, context, back: back)
            }
        }
        routes.on(.post, Self.codePath) { context in
            try await signIn(context, leadingTo: WayBack.own) { entered, arrival in
                try await sessions.mailed.signIn(
                    byCode: entered["digits"] ?? "", mailedFor: entered["name"] ?? "", application: context.userAgent,
                    linking: arrival)
            } refusing: { viewer, entered, back in
                await codeForm(viewer, context, name: entered["name"] ?? "", back: back)
            }
        }
    }

    /// Anybody can have a link mailed with any way back. So only the code links an account to the provider, on a page that names the person.
    static func back(ofLink text: String?) -> String { text == ProviderPages.linkingPath ? "/" : WayBack.own(text) }

    private func isOffered(_ context: RequestContext, back: String) async throws -> Bool {
        guard mail.isOn, try await sessions.provider.settings()?.isOnlyWay == true else { return mail.isOn }
        return try await providerPages.arrival(context, back: back) != nil
    }

    private func request(_ context: RequestContext) async throws -> Response {
        guard mail.isOn else { return .redirect("/login") }
        let entered = try await Parameters.read(context)
        let (name, back) = ((entered["name"] ?? "").trimmed, WayBack.own(entered["back"]))
        guard try await isOffered(context, back: back) else { return .redirect(WayBack.link("/login", backTo: back)) }
        guard !name.isEmpty else { return .redirect(WayBack.link(Self.path, backTo: back)) }
        do {
            try limits.count(.passwordLink, of: context.origin.network)
            try await mail.linkRequests.request(for: name, back: Self.back(ofLink: back))
        } catch {
            return try .refused(
                await requestForm(viewers.viewer(context, sending: entered), context, back: back), error)
        }
        // A cookie carries the address to the next page, so that it appears in no history and no proxy's log.
        let cookie = await webSessions.cookie(
            "asked", Base64URL.encode(name.utf8.prefix(320)), for: BlogLimits.signInCodeLifetime.wholeSeconds, context)
        return .redirect(
            "\(Self.path)?sent=yes" + (back == "/" ? "" : "&back=\(PercentCoding.encode(back))"), cookies: cookie)
    }

    private func signIn(
        _ context: RequestContext, leadingTo way: (String?) -> String,
        _ body: @Sendable (Parameters, ProviderArrival?) async throws -> SignInProgress,
        refusing form: (Viewer, Parameters, String) async -> FormPage
    ) async throws -> Response {
        let entered = try await Parameters.read(context)
        let (viewer, back) = (try await viewers.viewer(context), way(entered["back"]))
        let progress: SignInProgress
        do {
            let arrival = try await providerPages.arrival(context, back: back)
            progress = try await passwords.check(.bearer, context) { try await body(entered, arrival) }
        } catch { return try .refused(await form(viewer, entered, back), error) }
        let response = try await secondStep.proceed(progress, viewer, context, to: back)
        guard case .done(let session) = progress, ![IdentityPages.path, ProviderPages.linkingPath].contains(back) else {
            return response
        }
        var notice = FlashMessage(
            viewer.say("You are signed in. With a password or a passkey, you need no mail next time."))
        notice.offersWaysIn = true
        return try await flash.send(notice, with: response, to: session.user, context)
    }

    private func requestForm(_ viewer: Viewer, _ context: RequestContext, back: String) async -> FormPage {
        let say = viewer.say
        var page = await frames.form(
            say("Sign in by e-mail"), viewer, action: Self.path, button: say("Send me a link"),
            fields: [.init(name: "name", label: say("User name or e-mail address"), autocomplete: "username")],
            hidden: [("back", back)])
        page.paragraphs = await providerPages.linkingNotice(context, back: back, say)
        page.links = [.init(text: say("Sign in"), url: WayBack.link("/login", backTo: back))]
        page.frame.path = WayBack.link(Self.path, backTo: back)
        return page
    }

    /// An app on the Home Screen has its own cookies, and links open beside it. So it needs the code.
    private func codeForm(_ viewer: Viewer, _ context: RequestContext, name: String, back: String) async -> FormPage {
        let say = viewer.say
        var page = await frames.form(
            say("Look for our mail"), viewer, action: Self.codePath, button: say("Sign in"),
            fields: [.mailedCode(say)], hidden: [("back", back)])
        if viewer.user?.name.text == name {
            page.hidden.append(.init(name: "name", value: name))
        } else {
            page.fields.insert(
                .init(name: "name", label: say("User name or e-mail address"), value: name, autocomplete: "username"),
                at: 0)
        }
        if !mail.addresses.replacePasswords { (page.fields, page.button) = ([], nil) }
        page.paragraphs = [
            say("If this account has a confirmed e-mail address, a link is on its way. Look in your spam folder, too."),
            say(
                "An account gets at most \(BlogLimits.mailedLinksPerDay) links a day, and only the newest one works. If none arrives, ask an admin."
            ),
        ]
        if viewer.user?.name.text == name {
            page.paragraphs[0] = say("Open the link in our mail, or type its code here.")
        }
        if case let linking = await providerPages.linkingNotice(context, back: back, say), !linking.isEmpty {
            page.paragraphs +=
                linking + [say("To link the accounts, type the code here instead of opening the link in the mail.")]
        }
        page.links = [.init(text: say("Send again"), url: WayBack.link(Self.path, backTo: back))]
        if (try? await mail.pause()) != nil {
            page.problem = say("The mail server takes no mail at the moment, so yours may come late.")
        }
        page.frame.path = "\(Self.path)?sent=yes&back=\(PercentCoding.encode(back))"
        return page
    }
}
