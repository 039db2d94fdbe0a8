import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import Pictures
import RichText
import WebBasics

/// The person who looks at a page.
struct Viewer: Sendable {
    var user: SignedInUser?
    /// Without accounts, everybody may write under any name. The guest of a demo is the only user then.
    var hasAccounts: Bool
    /// The token for the forms on the page.
    var formToken = ""
    /// Says which files the viewer may choose; nil on a site without accounts.
    var microblog: Microblog?
    /// The default visibility of the viewer's posts.
    var visibility = Visibility.public
    var access = SiteAccess.open
    /// The language of the viewer's posts, if they have said it.
    var writtenLanguage: String?
    /// The default quote policy of the viewer's posts.
    var quotePolicy = QuotePolicy.everybody
    var postLength = Site.postLengths.lowerBound
    /// Whether a server of an earlier release may receive the page's forms.
    var isUpgrading = false
    /// Whether this site exchanges posts with other instances.
    var isFederated = false
    /// Whether the viewer approves each follower. Then posts for followers also go to other instances.
    var approvesFollowers = false
    var preferences = Preferences()
    /// Translates texts into the viewer's language: `say("Reply")`.
    var say = Languages.english
    /// The result of the form that the viewer sent.
    var notice: FlashMessage?
    /// The cookie that keeps the viewer signed in, if it is time to send it again.
    var renewedCookie: String?
    /// The form that the viewer sent, for the page that says why it was refused.
    var sent: SentForm?
    /// The index's revision before the user and their preferences were read.
    var revision: UInt64 = 0

    /// The file types of pictures that the viewer may choose.
    var pictureTypes: String { microblog?.pictures.pictureTypes ?? "" }
    /// The names of their formats.
    var pictureFormats: String { microblog?.pictures.pictureFormats.names ?? "" }
    /// The file types that the viewer may attach to a post.
    var attachmentTypes: String { microblog?.pictures.attachmentTypes ?? "" }

    /// Whether the viewer posts under any name that they type.
    var choosesName: Bool { !hasAccounts && user == nil }

    func shown(_ emoji: [CustomEmoji]) -> [CustomEmoji] { preferences.stopsEmoji ? emoji.map(\.still) : emoji }
}

extension WebPages {
    func viewer(_ context: RequestContext) async throws -> Viewer {
        let (say, revision) = (Self.language(context), microblog.view.revision)
        let hasAccounts = try await microblog.accounts.hasAccounts()
        guard hasAccounts || sessions.isDemo else { return Viewer(hasAccounts: false, say: say) }
        guard let user = try await sessions.user(context) else {
            // If the session ended while the user wrote, the form is shown again, with its picture fields.
            return Viewer(
                hasAccounts: hasAccounts, microblog: microblog, access: microblog.access.current,
                isFederated: isFederated, say: say)
        }
        context.refusal.isAbout(user.name.text)
        let preferences = microblog.accounts.preferences(of: user.name)
        return Viewer(
            user: user, hasAccounts: hasAccounts, formToken: try await sessions.formToken(user),
            microblog: microblog,
            visibility: preferences.visibility, access: microblog.access.current,
            writtenLanguage: preferences.language ?? Self.browserLanguage(context),
            quotePolicy: preferences.quotePolicy, postLength: microblog.site.current.postLength,
            isUpgrading: !microblog.site.offers(.richPosts),
            isFederated: isFederated,
            approvesFollowers: preferences.approvesFollowers, preferences: preferences, say: say,
            notice: try await notice(context, for: user)
                ?? (user.lacksSecondFactor ? FlashMessage(say(BlogError.staffNeedFactor)) : nil),
            renewedCookie: await sessions.renewedCookie(of: user, context), revision: revision)
    }

    /// Adds a page for signed-in people.
    /// - Parameter role: the lowest role whose people can open the page.
    func onPage(
        _ routes: inout Routes, _ pattern: String, needs role: Account.Role, by threads: Routes.Threads? = nil,
        _ answer: @escaping @Sendable (RequestContext, Viewer, SignedInUser) async throws -> Response
    ) {
        routes.on(.get, pattern, by: threads) { context in
            let (viewer, user) = try await signedIn(context, needs: role)
            return try await answer(context, viewer, user)
        }
    }

    /// - Parameter form: the form that was sent, if any.
    /// - Throws: a redirect to the sign-in page, which leads back here, or to the page with the form; 403 if the user's role is lower than `role`.
    func signedIn(
        _ context: RequestContext, sending form: Parameters? = nil, needs role: Account.Role = .user
    ) async throws -> (Viewer, SignedInUser) {
        let viewer = try await viewer(context)
        guard let user = viewer.user else {
            let query = context.request.uri.query.map { "?\($0)" } ?? ""
            let back =
                context.request.method == .get
                ? context.path + query : form.flatMap { Self.wayBack($0) } ?? Self.page(ofForm: context.path)
            throw ResponseInstead(.redirect("/login?back=\(PercentCoding.encode(back))"))
        }
        if role > .user, user.lacksSecondFactor { throw ResponseInstead(.redirect(SettingsPage.security.rawValue)) }
        try Self.check(user, has: role)
        return (viewer, user)
    }

    static func check(_ user: SignedInUser, has role: Account.Role) throws(APIError) {
        guard user.role >= role else { throw APIError(BlogError.needs(role)) }
    }

    // MARK: - Language

    private static let languageCookie = "starling-language"

    /// The language that the viewer chose in this browser, or the best one for the browser's own settings.
    static func language(_ context: RequestContext) -> Language {
        let cookies = context.request.headers[values: .cookie].flatMap { $0.split(separator: ";") }
        let chosen = cookies.lazy.compactMap { cookie -> Language? in
            let halves = cookie.drop { $0 == " " }.split(separator: "=", maxSplits: 1)
            return halves.count == 2 && halves[0] == languageCookie ? Languages.named(halves[1]) : nil
        }
        return chosen.first ?? Languages.best(for: context.request.headers[.acceptLanguage] ?? "")
    }

    func addLanguages(to routes: inout Routes) {
        routes.on(.post, "/language") { context in
            let form = try await Parameters.read(context)
            guard let language = Languages.named(form["language"] ?? "") else {
                throw APIError.malformed("'language' is one of \(Languages.all.map(\.code))")
            }
            let secure = context.origin.isSecure ? "; Secure" : ""
            return .redirect(
                Self.own(form["back"]),
                cookies: "\(Self.languageCookie)=\(language.code); Path=/; Max-Age=31536000; SameSite=Lax\(secure)")
        }
    }
}
