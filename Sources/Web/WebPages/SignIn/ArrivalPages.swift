import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebBasics

/// Asks somebody whom the provider has identified whether they are new here, and creates their account.
struct ArrivalPages: PageArea {
    static let path = "/login/provider/new"

    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, Self.path) { context in
            guard let arrival = try await arrival(context) else { return .redirect("/login") }
            return .uncached(.form(try await form(arrival, viewers.viewer(context))))
        }
        routes.on(.post, Self.path) { context in
            let entered = try await Parameters.read(context)
            let viewer = try await viewers.viewer(context, sending: entered)
            guard let arrival = try await arrival(context) else {
                return try .refused(await signInForms.form(viewer, context, back: "/"), BlogError.expiredTicket)
            }
            do {
                let session = try await signUp(arrival, as: AccountName(entered["name"] ?? ""), context)
                return try await secondStep.proceed(.done(session), viewer, context, to: ProviderPages.linkingPath)
            } catch { return try .refused(await form(arrival, viewer, asksForName: true), error) }
        }
    }

    private func arrival(_ context: RequestContext) async throws -> ProviderArrival? {
        try await providerPages.arrival(context, back: ProviderPages.linkingPath)
    }

    private func signUp(_ arrival: ProviderArrival, as name: AccountName, _ context: RequestContext) async throws
        -> NewSession
    {
        let session = try await passwords.signUp(as: name, isInvited: true, context) {
            _ = try await accounts.signUp(name: name, arrival, language: context.language.code)
        } then: {
            try await sessions.signIn(asNew: name, key: arrival.key, byProvider: true, application: context.userAgent)
        }
        var profile = Profile()
        profile.displayName = arrival.fullName
        // If the provider's name breaks a rule of profiles, the user name is shown until its owner enters another.
        if !arrival.fullName.isEmpty { _ = try? await accounts.update(profile.checked(), of: session.user) }
        return session
    }

    private func form(_ arrival: ProviderArrival, _ viewer: Viewer, asksForName: Bool = false) async throws -> FormPage
    {
        let say = viewer.say
        var page = await frames.form(
            say("New here, or do you have an account?"), viewer, action: Self.path, button: say("Create account"))
        if let provider = try await sessions.provider.settings() {
            page.paragraphs = [providerPages.identified(arrival, provider, say)]
        }
        if !asksForName, let name = UserNames.derived(from: arrival.userName), try await accounts.userNames.isFree(name)
        {
            page.paragraphs.append(say("Your new account will be @\(name)."))
            page.hidden.append(.init(name: "name", value: name.text))
        } else {
            page.fields = [.userName(say)]
        }
        if !site.current.rules.isEmpty {
            page.paragraphs.append(say("Rules"))
            page.points = site.current.plainRules
        }
        let link = "/login?other=yes&back=\(PercentCoding.encode(ProviderPages.linkingPath))"
        page.links = [.init(text: say("I already have an account"), url: link)]
        return page
    }
}
