import RichText
import Base64Coding
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebBasics

/// The round through the site's OpenID Connect provider.
struct ProviderPages: PageArea {
    static let path = "/login/provider"
    /// A sign-in that leads back here links its account to the person whom the provider has just identified.
    static let linkingPath = "/login/provider/link"

    let parts: PageParts

    /// The cookie of a round. Its secret binds the round to the browser.
    private struct Trip {
        var round: ProviderRound
        var back: String
        var isRepeated = false

        init(_ purpose: ProviderRound.Purpose, back: String) { (round, self.back) = (ProviderRound(purpose), back) }

        init?(cookie: String) {
            let pieces = cookie.split(separator: ".").map(String.init)
            guard pieces.count == 4, let purpose = ProviderRound.Purpose(rawValue: pieces[0]) else { return nil }
            (round, isRepeated) = (ProviderRound(purpose, secret: pieces[1]), pieces[2] == "true")
            back = WayBack.own(String(decoding: Base64URL.decode(pieces[3]) ?? [], as: UTF8.self))
        }

        /// Browsers drop a cookie of more than 4,096 bytes.
        var cookie: String {
            let back = Base64URL.encode((back.utf8.count <= 2_800 ? back : "/").utf8)
            return [round.purpose.rawValue, round.secret, "\(isRepeated)", back].joined(separator: ".")
        }
    }

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, Self.path) { context in
            let query = try context.query(allowing: "back", "moved")
            let back = WayBack.own(query["back"])
            guard let settings = try await sessions.provider.settings() else {
                return .redirect(WayBack.link("/login", backTo: back))
            }
            guard Self.getsCallback(settings, context) || query["moved"] != nil else {
                return .redirect("\(settings.site)\(Self.path)?moved=yes&back=\(PercentCoding.encode(back))")
            }
            let isConfirming = back == IdentityPages.path ? try await webSessions.user(context) != nil : false
            return try await begin(Trip(isConfirming ? .confirm : .signIn, back: back), context)
        }
        routes.on(.get, ProviderSettings.callbackPath) { .uncached(try await callback($0)) }
        routes.on(.get, Self.linkingPath) { _ in .redirect("/home") }
    }

    /// The callback needs the round's cookie, which browsers send only to the same host.
    private static func getsCallback(_ settings: ProviderSettings, _ context: RequestContext) -> Bool {
        func host(_ address: String) -> String? {
            HTMLText.host(of: address).map { String($0.lowercased().prefix { $0 != ":" }) }
        }
        return host(settings.site) == host(context.origin.baseURL)
    }

    private func begin(_ trip: Trip, _ context: RequestContext) async throws -> Response {
        let address = try await sessions.providerSignIns.begin(trip.round)
        return .uncached(.redirect(address, cookies: await cookie("provider", trip.cookie, context)))
    }

    /// Sends a browser through the provider, so that its account is not paused. Nil if that is not due, or cannot work now.
    func renewal(for user: SignedInUser, _ context: RequestContext) async throws -> Response? {
        // A page with a referrer may follow a form, whose redirects must not leave the site.
        guard !context.request.headers.contains(.referer),
            let settings = try await sessions.leavers.wantsRenewal(of: user.name),
            Self.getsCallback(settings, context), await value("renewed", context) == nil
        else { return nil }
        let back = WayBack.address(context)
        var response = Response.redirect(back)
        if await sessions.provider.probe(settings, within: .seconds(2)) == nil {
            response = try await begin(Trip(.renew, back: back), context)
        }
        response.headers[values: .setCookie].append(
            await webSessions.cookie("renewed", "yes", for: TimeSpan.days(1).wholeSeconds, context))
        return response
    }

    private func callback(_ context: RequestContext) async throws -> Response {
        let (answer, viewer) = (try await Parameters.read(context), try await viewers.viewer(context))
        let trip = await value("provider", context).flatMap { Trip(cookie: $0) }
        do {
            guard let trip else {
                throw BlogError(
                    .invalid,
                    "This sign-in began in another browser, or too long ago. Allow cookies, and start again here.")
            }
            return try await finish(trip, answer, viewer, context)
        } catch let problem as BlogError {
            // Nobody has asked for a renewal, so its failure shows nothing. The warning before the pause does.
            if let trip, trip.round.purpose == .renew { return .redirect(trip.back) }
            if let trip, !trip.isRepeated, problem == ProviderSignIns.refusedCode {
                var next = Trip(trip.round.purpose, back: trip.back)
                next.isRepeated = true
                return try await begin(next, context)
            }
            guard trip?.round.purpose == .confirm else {
                return try .refused(await signInForms.form(viewer, context, back: trip?.back ?? "/"), problem)
            }
            var page = await frames.form(
                viewer.say("Confirm that it’s you"), viewer, action: IdentityPages.path, button: nil)
            page.links = [.init(text: viewer.say("Try again"), url: IdentityPages.path)]
            return try .refused(page, problem)
        }
    }

    private func finish(_ trip: Trip, _ answer: Parameters, _ viewer: Viewer, _ context: RequestContext) async throws
        -> Response
    {
        // Anybody can write a text into this address, so the page shows only the error's standard name.
        if let error = answer["error"] {
            let name = error.wholeMatch(of: #/[a-z_]{1,32}/#) == nil ? "?" : error
            throw BlogError(
                .notAllowed,
                "The provider has not signed you in (\(name)). Try again, or ask its admin for access to this site.")
        }
        try limits.count(.any, of: context.origin.network)
        let outcome = try await sessions.providerSignIns.finish(
            trip.round, state: answer["state"] ?? "", code: answer["code"] ?? "", user: viewer.user?.name,
            application: context.userAgent)
        switch outcome {
        case .signedIn(let session):
            return try await secondStep.welcome(session, context, to: trip.back, keepsSession: true)
        case .unknown(let sealed):
            let next = NewPasswordPages.isLink(trip.back) ? trip.back : ArrivalPages.path
            return .redirect(next, cookies: await cookie("arrival", sealed, context))
        }
    }

    // MARK: - People without an account

    /// The person whom a sign-in links to its account. Nil unless it leads back to `linkingPath`: the next user of a shared browser must not
    /// be linked unawares.
    func arrival(_ context: RequestContext, back: String) async throws -> ProviderArrival? {
        guard back == Self.linkingPath, let sealed = await value("arrival", context) else { return nil }
        return try await sessions.providerSignIns.arrival(sealed)
    }

    /// Deletes the cookie, so that the browser's next user cannot send the newcomer's form again.
    func endOfArrival(_ context: RequestContext) async -> String {
        await webSessions.cookie("arrival", "", for: 0, context)
    }

    /// Says what a sign-in that leads back to `linkingPath` does; empty for all others.
    func linkingNotice(_ context: RequestContext, back: String, _ say: Language) async -> [String] {
        // If these cannot be read, the sign-in fails, too.
        guard let arrival = try? await arrival(context, back: back),
            let provider = try? await sessions.provider.settings()
        else { return [] }
        return [
            identified(arrival, provider, say), say("Sign in to your account here once. That links the two accounts."),
        ]
    }

    /// The page at which the last round began.
    func backAfterLinking(_ context: RequestContext) async -> String {
        let back = await value("provider", context).flatMap { Trip(cookie: $0) }?.back ?? "/"
        return NewPasswordPages.isLink(back) || back == Self.linkingPath ? "/" : back
    }

    func identified(_ arrival: ProviderArrival, _ provider: ProviderSettings, _ say: Language) -> String {
        arrival.title.isEmpty
            ? say("You have signed in at \(provider.label).")
            : say("You have signed in at \(provider.label) as \(arrival.title).")
    }

    private func value(_ kind: String, _ context: RequestContext) async -> String? {
        await webSessions.values(kind, context, context.origin.isSecure).first
    }

    private func cookie(_ kind: String, _ value: String, _ context: RequestContext) async -> String {
        await webSessions.cookie(kind, value, for: BlogLimits.detourLifetime.wholeSeconds, context)
    }
}

extension PagePart {
    var providerPages: ProviderPages { ProviderPages(parts: parts) }
}
