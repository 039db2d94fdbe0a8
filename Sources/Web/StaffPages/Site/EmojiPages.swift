import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import RichText
import WebPages

/// The page where admins add and delete custom emoji.
struct EmojiPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        let path = AdminPage.emoji.rawValue
        viewers.onPage(&routes, path, needs: .admin) { await emojiPage($1, $2, .none) }
        routes.on(.post, path) { context in
            let (sender, say) = (try await webSessions.user(context), context.language)
            let form = try await Parameters.read(
                context, upTo: GatewayLimits.sentPicturesBytes,
                uploadsTo: try sender.map { try pictures.uploads.request(by: $0.name) })
            return try await forms.reply(to: context, form, needs: .admin, showing: emojiPage) { user, form in
                guard let file = form.uploads["file"] else { throw BlogError(.invalid, "The file is empty.") }
                let picture = try await pictures.upload(file, as: user, limits)
                try await pictures.addEmoji(form["code"] ?? "", picture: picture.id, by: user)
                return FlashMessage(say("Saved"))
            }
        }
        routes.on(.post, "\(path)/delete") { context in
            try await forms.answer(context, needs: .admin, showing: emojiPage) { user, form in
                try await pictures.deleteEmoji(form["code"] ?? "", by: user)
                let say = context.language
                return say("Saved")
            }
        }
    }

    private func emojiPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async -> Response {
        let view = EmojiView(
            frame: await frames.frame(viewer.say("Emoji"), at: AdminPage.emoji.rawValue, viewer),
            tabs: adminTabs.tabs(.emoji, viewer),
            problem: outcome.problem, emoji: pictures.emoji, pictureTypes: viewer.pictureTypes)
        return .page(view, template: "emoji", status: outcome.status)
    }
}

struct EmojiView: FramedView {
    var frame: Frame
    var tabs: [PageTab]
    var problem: String?
    var emoji: [CustomEmoji]
    var pictureTypes: String
}
