import HTMLTemplates
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import RichText
import TupleJSON

/// The about page, the web app manifest and `robots.txt`.
struct AboutPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        // Other pages that search engines must leave out carry a `noindex` tag.
        routes.on(.get, "/robots.txt") { _ in
            .text("User-agent: *\nDisallow: /search\nDisallow: /live\nDisallow: /login\nDisallow: /compose\n")
        }
        routes.on(.get, "/about") { context in
            _ = try context.query()
            return try await aboutPage(context)
        }
        routes.on(.get, "/manifest.webmanifest") { context in
            _ = try context.query()
            return try manifest(context)
        }
    }

    private func aboutPage(_ context: RequestContext) async throws -> Response {
        let viewer = try await viewers.viewer(context)
        let (say, site) = (viewer.say, self.site.current)
        let description = await siteSummary.sentence(say)
        let usual = await siteSummary.survivesFailure() ? [HTML(text: About.more(say))] : []
        var frame = await frames.frame(say("About"), at: "/about", viewer)
        frame.preview = LinkPreview(url: "\(context.origin.baseURL)/about", title: site.name, description: description)
        let admins =
            viewer.user == nil && viewer.access == .closed
            ? [] : accounts.admins.filter { accounts.isKnown($0, to: viewer.user?.reader) }
        frame.preview?.show(self.site.look, context.origin.baseURL)
        let isMarkdown = site.isAboutMarkdown && !site.about.isEmpty
        frame.hasSettingsStyle = isMarkdown || self.site.privacy != nil
        let rule = viewer.hasAccounts ? try await accounts.signUpRule() : nil
        let view = AboutView(
            frame: frame, name: site.name, description: description,
            about: site.about.isEmpty ? usual : isMarkdown ? [] : paragraphs(site.about),
            formattedAbout: isMarkdown
                ? accounts.renderer(of: site.about).html(ofMarkdown: site.about, headingLevel: 2) : nil,
            ownPrivacy: self.site.privacy.map {
                accounts.renderer(of: $0.text).html(ofMarkdown: $0.text, headingLevel: 3)
            },
            hasRules: !site.rules.isEmpty, rules: site.formattedRules.map { accounts.renderer(of: $0.text).line($0) },
            contact: site.contact.isEmpty ? nil : ContactView(site.contact), hasAdmins: !admins.isEmpty,
            admins: admins.prefix(20).map {
                .init(
                    name: $0.plainName, user: $0.name.text, face: Avatar.url(of: $0),
                    url: PagePath.person($0.name) ?? PagePath.id(ofPerson: $0.name))
            },
            joining: viewer.user == nil ? rule.map { Self.joining($0, say) } : nil,
            signUp: viewer.user == nil && rule?.isPublic == true ? "/signup" : nil,
            privacy: About.privacy(say, on: viewer.access),
            needsSignIn: viewer.user == nil && viewer.access == .closed)
        return .page(view, template: "about")
    }

    private static func joining(_ rule: SignUpRule, _ say: Language) -> String {
        switch rule {
        case .open: say("Anyone can sign up.")
        case .approval: say("A moderator approves each new account.")
        case .invitation: say("You need an invitation. Ask an admin or a moderator.")
        case .closed: say("Nobody can sign up at the moment.")
        }
    }

    /// The text's paragraphs as HTML, with links.
    private func paragraphs(_ text: String) -> [HTML] {
        text.split(separator: "\n", omittingEmptySubsequences: false).split(whereSeparator: \.isEmpty).map {
            $0.map { accounts.withLinks(String($0)) }.joined(separator: "<br>")
        }
    }

    /// The manifest with the site's own name, colours and icon. Phones use it when somebody installs the page as an app.
    private func manifest(_ context: RequestContext) throws -> Response {
        let site = self.site.current
        let look = self.site.look
        var own: [String: JSON] = ["name": .string(site.name), "short_name": .string(site.name)]
        if !site.description.isEmpty { own["description"] = .string(site.description) }
        if let colours = look.theme?.light {
            own["theme_color"] = .string(colours.accent.text)
            own["background_color"] = .string(colours.paper.text)
        }
        if let icon = look.pictures[.icon] {
            own["icons"] = [
                ["src": .string(icon.path), "type": .string(icon.record.type), "sizes": .string(icon.size)]
            ]
        }
        guard case .object(let members) = try JSONParser.parse(Asset.manifest.bytes) else {
            preconditionFailure("the manifest is a JSON object")
        }
        let bytes = JSON.object(members.map { .init($0.name, own[$0.name] ?? $0.value) }).bytes
        let tag = "\"\(Asset.digest(of: bytes))\""
        let headers: HTTPFields = [
            .contentType: Asset.manifest.mediaType, .eTag: tag, .cacheControl: "no-cache",
        ]
        if context.knows(tag) { return Response(status: .notModified, headers: headers) }
        return Response(status: .ok, headers: headers, body: ResponseBody(bytes: bytes))
    }
}

struct AboutView: FramedView {
    struct Admin: Encodable, Sendable {
        var name: String
        var user: String
        var face: String
        var url: String
    }

    var frame: Frame
    var name: String
    var description: String
    /// The paragraphs.
    var about: [HTML]
    /// The HTML of the texts in Markdown.
    var formattedAbout, ownPrivacy: HTML?
    var hasRules: Bool
    var rules: [HTML]
    var contact: ContactView?
    var hasAdmins: Bool
    var admins: [Admin]
    /// The rule for signing up, or nil if the viewer is signed in.
    var joining: String?
    var signUp: String?
    var privacy: [String]
    /// Whether the viewer is a visitor of a closed site.
    var needsSignIn: Bool
}
