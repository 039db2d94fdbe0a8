import ClusterStatus
import HTMLTemplates
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleAPI
import TupleJSON
import TupleSpace

/// The web pages. The server renders them, and they work without JavaScript.
///
/// This type has the frame that all pages share, and the pages for reading and posting. Each other area has a type of its own.
package struct WebPages: Sendable {
    let microblog: Microblog
    let cluster: any ClusterView
    let positions: LatestPosition
    let limits: RequestLimits
    let sessions: WebSessions
    let passwords: PasswordGuard
    let setupSecret: String
    /// Streams tuplespace events, and limits the number of open requests.
    let tuples: TupleRoutes
    let pageCache = ResponseCache<CachedPage>()
    let homeCache = ResponseCache<CachedHome>()
    let renderedPosts = RenderedPosts()

    package init(
        microblog: Microblog, cluster: any ClusterView, positions: LatestPosition, limits: RequestLimits,
        sessions: WebSessions, passwords: PasswordGuard, setupSecret: String, tuples: TupleRoutes
    ) {
        self.microblog = microblog
        self.cluster = cluster
        self.positions = positions
        self.limits = limits
        self.sessions = sessions
        self.passwords = passwords
        self.setupSecret = setupSecret
        self.tuples = tuples
    }

    var adminPages: AdminPages { AdminPages(pages: self) }
    var moderationPages: ModerationPages { ModerationPages(pages: self) }
    var spamPages: SpamPages { SpamPages(pages: self) }
    var settingsPages: SettingsPages { SettingsPages(pages: self) }
    var signInPages: SignInPages { SignInPages(pages: self) }
    var listPages: ListPages { ListPages(pages: self) }
    var clusterPages: ClusterPages { ClusterPages(pages: self) }

    package var routes: Routes {
        var routes = Routes(.page)
        addTimelines(to: &routes)
        addLanguages(to: &routes)
        addPeople(to: &routes)
        routes.on(.post, "/posts") { try await post($0) }
        addCompose(to: &routes)
        addScheduled(to: &routes)
        addThreads(to: &routes)
        addEmbedding(to: &routes)
        addSharing(to: &routes)
        addMarks(to: &routes)
        addRelations(to: &routes)
        addHiddenPeople(to: &routes)
        addRequests(to: &routes)
        addReportPerson(to: &routes)
        addPostPeople(to: &routes)
        listPages.addRoutes(to: &routes)
        settingsPages.addRoutes(to: &routes)
        addQuotes(to: &routes)
        addPolls(to: &routes)
        addReading(to: &routes)
        addNotifications(to: &routes)
        addExplore(to: &routes)
        addSearch(to: &routes)
        addMessages(to: &routes)
        clusterPages.addRoutes(to: &routes)
        var asset = RouteOptions.page
        asset.isSameForAll = true
        routes.on(.get, "/assets/:name", asset) { context in
            guard let asset = Asset.all.first(where: { $0.name == context.parameter("name") }) else {
                throw APIError(.notFound, "not-found", "there is nothing at this address")
            }
            return try asset.response(to: context)
        }
        signInPages.addRoutes(to: &routes)
        adminPages.addRoutes(to: &routes)
        addNewcomers(to: &routes)
        moderationPages.addRoutes(to: &routes)
        spamPages.addRoutes(to: &routes)
        addAnnouncements(to: &routes)
        addFederatedTimeline(to: &routes)
        addSpaces(to: &routes)
        addFeeds(to: &routes)
        addAbout(to: &routes)
        addAppLinks(to: &routes)
        addLive(to: &routes)
        addOffline(to: &routes)
        addDemo(to: &routes)
        addSitePictures(to: &routes)
        return routes
    }

    /// - Parameter status: `seeOther` redirects to the page instead of showing it.
    func page(_ view: some FramedView, template: String, status: HTTPStatus = .ok) -> Response {
        guard status != .seeOther else { return .redirect(view.frame.path) }
        let language = Languages.named(view.frame.language) ?? Languages.english
        var html = Templates.shared.render(view, template, in: language)
        if view.frame.sent != nil || view.frame.notice != nil {
            var text = String(decoding: html, as: UTF8.self)
            text = view.frame.sent?.fill(text) ?? text
            text = view.frame.notice?.placed(in: text) ?? text
            html = Array(text.utf8)
        }
        var response = Self.page(html, in: language, status: status, colours: view.frame.colours)
        // Delete the notice's cookie, so that the notice appears only once.
        let cookies = [view.frame.notice?.end, view.frame.renewedCookie].compactMap { $0 }
        if !cookies.isEmpty { response.headers[values: .setCookie] = cookies }
        return response
    }

    static func page(
        _ html: [UInt8], in language: Language, status: HTTPStatus = .ok, colours: Frame.Colours? = nil
    ) -> Response {
        Response(
            status: status,
            headers: [
                .contentType: "text/html; charset=utf-8", .cacheControl: "no-cache", .contentLanguage: language.code,
                .referrerPolicy: "same-origin",
                .contentSecurityPolicy: colours.map { policy(styles: " 'sha256-\($0.digest)'") } ?? contentPolicy,
            ],
            body: ResponseBody(bytes: html))
    }

    func piece(_ view: some Encodable, template: String, in language: Language) -> String {
        String(decoding: Templates.shared.render(view, template, in: language), as: UTF8.self)
    }

    /// A text with its links as HTML. Posts already know the people whom they mention: see `PostView`.
    func withLinks(_ text: String) -> HTML {
        TextHTML(people: microblog.accounts.people(mentionedIn: text)).html(ofPlain: text)
    }

    static let contentPolicy = policy(styles: "")

    /// - Parameter styles: the sources of further styles, each after a space.
    private static func policy(styles: String) -> String {
        "default-src 'self'; style-src 'self' 'sha256-\(Asset.styleDigest)' 'sha256-\(Asset.composerStyleDigest)' 'sha256-\(PageStyle.settingsDigest)'\(styles); object-src 'none'; frame-ancestors 'none'; base-uri 'none'; form-action 'self'"
    }
}
