import Pictures
import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebPages

/// The page where admins choose the site's colour and pictures.
struct AppearancePages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        let path = AdminPage.appearance.rawValue
        viewers.onPage(&routes, path, needs: .admin) { context, viewer, _ in
            // The script asks for the samples of a colour that is not saved yet.
            let chosen = try Parameters(context.query)["accent"].map { try Colour(parsing: $0) }
            return await appearancePage(viewer, .none, trying: chosen)
        }
        routes.on(.post, path) { context in
            let (sender, say) = (try await webSessions.user(context), context.language)
            let form = try await Parameters.read(
                context, upTo: GatewayLimits.sentPicturesBytes,
                uploadsTo: try sender.map { try pictures.uploads.request(by: $0.name) })
            return try await forms.answer(
                context, form, needs: .admin, showing: { viewer, _, outcome in await appearancePage(viewer, outcome) }
            ) { user, form in
                try await saveAppearance(form, by: user, say)
                return say("Saved. Everybody can see it now.")
            }
        }
    }

    private func saveAppearance(_ form: Parameters, by user: SignedInUser, _ say: Language) async throws {
        let former = site.look.theme?.accent
        var accent = try form["accent"].map { try Colour(parsing: $0) } ?? former
        // A colour field always has a value, so the usual colour means no choice.
        if form.flag("remove-accent") || accent == Theme.defaultAccent { accent = nil }
        // All files are read first, so that a refused one changes nothing.
        var uploads: [SitePicture.Kind: TupleID] = [:]
        for kind in SitePicture.Kind.allCases {
            guard let file = form.uploads[kind.rawValue], !file.isEmpty else { continue }
            do {
                guard !file.isVideoOrSound else { throw BlogError(.videoOrSound) }
                uploads[kind] = try await pictures.upload(file, for: kind.use, as: user, limits).id
            } catch let error as BlogError {
                throw BlogError(error.kind, Phrase(verbatim: "\(kind.texts(say).label): \(say(error.phrase))"))
            }
        }
        for kind in SitePicture.Kind.allCases {
            if let upload = uploads[kind] {
                try await pictures.setSitePicture(kind, to: upload, by: user)
            } else if form.flag("remove-\(kind.rawValue)") {
                try await site.remove(kind, by: .user(user))
            }
        }
        if accent != former { try await site.setAccent(accent, by: .user(user)) }
    }

    private func appearancePage(_ viewer: Viewer, _ outcome: FormOutcome, trying accent: Colour? = nil) async
        -> Response
    {
        let (say, look) = (viewer.say, site.look)
        let theme = accent.map { Theme(accent: $0) } ?? look.theme ?? Theme(accent: Theme.defaultAccent)
        let view = AppearanceView(
            frame: await frames.frame(say("Appearance"), at: AdminPage.appearance.rawValue, viewer),
            tabs: adminTabs.tabs(.appearance, viewer), problem: outcome.problem,
            accent: theme.accent.text,
            samples: [.init(say("Light"), theme.light), .init(say("Dark"), theme.dark)],
            pictures: SitePicture.Kind.allCases.map { kind in
                let (label, hint) = kind.texts(say)
                return .init(name: kind.rawValue, label: label, hint: hint, url: look.pictures[kind]?.smallPath)
            }, pictureTypes: viewer.pictureTypes)
        return .page(view, template: "appearance", status: outcome.status)
    }
}

extension SitePicture.Kind {
    fileprivate func texts(_ say: Language) -> (label: String, hint: String) {
        switch self {
        case .logo: (say("Logo"), say("Beside the name on every page. It should suit light and dark backgrounds."))
        case .icon: (say("Icon"), say("For browser tabs, home screens and apps. A square PNG of 400 pixels is best."))
        case .cover: (say("Cover"), say("For visitors, shared links and apps. 1500 by 500 pixels is best."))
        }
    }
}

struct AppearanceView: FramedView {
    /// One theme, drawn in SVG, because the content security policy forbids style attributes.
    struct Sample: Encodable, Sendable {
        var label, paper, fill, ink: String

        init(_ label: String, _ palette: Theme.Palette) {
            self.label = label
            paper = palette.paper.text
            fill = palette.accent.text
            ink = palette.accentInk.text
        }
    }

    struct Picture: Encodable, Sendable {
        var name, label, hint: String
        var url: String?
    }

    var frame: Frame
    var tabs: [PageTab]
    var problem: String?
    var accent: String
    var samples: [Sample]
    var pictures: [Picture]
    var pictureTypes: String
}
