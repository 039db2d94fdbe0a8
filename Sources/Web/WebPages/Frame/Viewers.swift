import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebBasics

/// Finds out who sent a request, and keeps people from pages that their role does not allow.
package struct Viewers: PagePart {
    package let parts: PageParts

    package func viewer(_ context: RequestContext) async throws -> Viewer {
        withServers(try await identified(context), context)
    }

    private func withServers(_ viewer: Viewer, _ context: RequestContext) -> Viewer {
        var viewer = viewer
        viewer.seesServers = viewer.user != nil || parts.insiders.includeAnonymous(context)
        return viewer
    }

    private func identified(_ context: RequestContext) async throws -> Viewer {
        let say = context.language
        let hasAccounts = try await accounts.hasAccounts()
        guard hasAccounts || webSessions.isDemo else { return Viewer(hasAccounts: false, say: say) }
        guard let user = try await webSessions.user(context) else {
            // If the session ended while the user wrote, the form is shown again, with its picture fields.
            return Viewer(
                hasAccounts: hasAccounts, uploads: UploadOptions(parts: parts), access: access.current,
                isFederated: isFederated, say: say)
        }
        context.refusal.isAbout(user.name.text)
        let preferences = accounts.preferences(of: user.name)
        return Viewer(
            user: user, hasAccounts: hasAccounts, formToken: try await webSessions.formToken(user),
            uploads: UploadOptions(parts: parts),
            visibility: preferences.visibility, access: access.current,
            writtenLanguage: preferences.language ?? Self.browserLanguage(context),
            quotePolicy: preferences.quotePolicy, postLength: site.current.postLength,
            isFederated: isFederated,
            approvesFollowers: preferences.approvesFollowers, preferences: preferences, say: say,
            notice: try await flash.notice(context, for: user)
                ?? (user.lacksSecondFactor ? FlashMessage(say(BlogError.staffNeedFactor)) : nil),
            renewedCookie: await webSessions.renewedCookie(of: user, context))
    }

    /// Adds a page for signed-in people.
    /// - Parameter role: the lowest role whose people can open the page.
    package func onPage(
        _ routes: inout Routes, _ pattern: String, needs role: Account.Role, by threads: Routes.Threads? = nil,
        _ answer: @escaping @Sendable (RequestContext, Viewer, SignedInUser) async throws -> Response
    ) {
        routes.on(.get, pattern, by: threads) { context in
            let (viewer, user) = try await signedIn(context, needs: role)
            return try await answer(context, viewer, user)
        }
    }

    /// - Parameter form: the form that was sent, if any.
    /// - Throws: a redirect to the sign-in page, which leads back here, or to the page with the form; 403 if the user's
    ///   role is lower than `role`.
    package func signedIn(
        _ context: RequestContext, sending form: Parameters? = nil, needs role: Account.Role = .user
    ) async throws -> (Viewer, SignedInUser) {
        let viewer = try await viewer(context)
        guard let user = viewer.user else {
            let query = context.request.uri.query.map { "?\($0)" } ?? ""
            let back =
                context.request.method == .get
                ? context.path + query : form.flatMap { WayBack.target($0) } ?? WayBack.page(ofForm: context.path)
            throw ResponseInstead(.redirect("/login?back=\(PercentCoding.encode(back))"))
        }
        if role > .user, user.lacksSecondFactor { throw ResponseInstead(.redirect(SettingsPage.security.rawValue)) }
        try Self.check(user, has: role)
        return (viewer, user)
    }

    static func check(_ user: SignedInUser, has role: Account.Role) throws(APIError) {
        guard user.role >= role else { throw APIError(BlogError.needs(role)) }
    }

    /// The viewer who sent a form. If a page with this form is shown now, it has everything that they typed.
    package func viewer(_ context: RequestContext, sending form: Parameters) async throws -> Viewer {
        var viewer = try await viewer(context)
        viewer.sent = SentForm(form, to: context.path)
        return viewer
    }

    /// Returns a signed-out viewer if the cluster cannot say who it is, because these pages must work even then.
    package func anyViewer(_ context: RequestContext) async -> Viewer {
        if blogView.isServing, let viewer = try? await viewer(context) { return viewer }
        return withServers(Viewer(hasAccounts: accounts.isKnownToHaveAccounts, say: context.language), context)
    }

    /// The viewer of a page about the servers.
    /// - Throws: a redirect to the sign-in page for an outsider.
    package func insider(_ context: RequestContext) async throws -> Viewer {
        var viewer = await anyViewer(context)
        if !viewer.seesServers { viewer.seesServers = try await parts.insiders.include(context) }
        guard viewer.seesServers else {
            throw ResponseInstead(.redirect("/login?back=\(PercentCoding.encode(context.path))"))
        }
        return viewer
    }

    private var isFederated: Bool { federation.setting?.state == .on }

    /// The browser's first language, even if the pages are not translated into it. Nil if the viewer chose another
    /// language for the pages.
    private static func browserLanguage(_ context: RequestContext) -> String? {
        let acceptLanguage = context.request.headers[.acceptLanguage] ?? ""
        let code = acceptLanguage.prefix { $0.isASCII && $0.isLetter }.lowercased()
        guard (2...3).contains(code.count), context.language.code == Languages.best(for: acceptLanguage).code else {
            return nil
        }
        // The list of languages has one entry for Norwegian.
        return code == "nb" ? "no" : code
    }
}

extension PagePart {
    package var viewers: Viewers { Viewers(parts: parts) }
}
