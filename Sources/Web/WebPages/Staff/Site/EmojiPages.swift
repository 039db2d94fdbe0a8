import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import RichText

/// The page where admins add and delete custom emoji.
extension AdminPages {
    func addEmoji(to routes: inout Routes) {
        let path = AdminPage.emoji.rawValue
        pages.onPage(&routes, path, needs: .admin) { await emojiPage($1, $2, .none) }
        routes.on(.post, path) { context in
            let (sender, say) = (try await pages.sessions.user(context), WebPages.language(context))
            let form = try await Parameters.read(
                context, upTo: GatewayLimits.sentPicturesBytes,
                uploadsTo: try sender.map { try microblog.pictures.uploads.request(by: $0.name) })
            return try await pages.reply(to: context, form, needs: .admin, showing: emojiPage) { user, form in
                guard let file = form.uploads["file"] else { throw BlogError(.invalid, "The file is empty.") }
                let picture = try await microblog.pictures.upload(file, as: user, pages.limits)
                try await microblog.pictures.addEmoji(form["code"] ?? "", picture: picture.id, by: user)
                return FlashMessage(say("Saved"))
            }
        }
        routes.on(.post, "\(path)/delete") { context in
            try await pages.answer(context, needs: .admin, showing: emojiPage) { user, form in
                try await microblog.pictures.deleteEmoji(form["code"] ?? "", by: user)
                let say = WebPages.language(context)
                return say("Saved")
            }
        }
    }

    private func emojiPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async -> Response {
        let view = EmojiView(
            frame: await pages.frame(viewer.say("Emoji"), at: AdminPage.emoji.rawValue, viewer),
            tabs: adminTabs(.emoji, viewer), token: viewer.formToken,
            problem: outcome.problem, emoji: microblog.pictures.emoji, pictureTypes: viewer.pictureTypes)
        return pages.page(view, template: "emoji", status: outcome.status)
    }
}

struct EmojiView: FramedView {
    var frame: Frame
    var tabs: [PageTab]
    var token: String
    var problem: String?
    var emoji: [CustomEmoji]
    var pictureTypes: String
}
