import HTMLTemplates
import Localization
import Microblog
import TupleJSON
import TupleSpace

extension Entities {
    /// A notice of the site as a private message, for apps that know no type for it. No such post is stored, and it has the notification's id.
    func status(ofNotice notification: BlogNotification, by sender: Account) -> JSON {
        let notice = sources.notifications.accountNotice(notification)
        let news = sources.notifications.groups.notice(of: notification, for: reader?.name)
        // Streams have no headers.
        let language =
            languages.isEmpty ? reader.flatMap { sources.accounts.preferences(of: $0.name).language } : languages
        let say = Languages.best(for: language ?? "")
        let page = origin + (notice?.path ?? news?.path ?? "/notifications")
        let sentence = say(notice?.phrase ?? news?.sentence ?? notification.kind.title(from: sender.handle.text))
        let label = news?.text ?? say("Read the details")
        let content: HTML = "<p>\(sentence)</p><p><a href=\"\(page)\">\(label)</a></p>"
        return [
            "id": .string(notification.id.description), "created_at": .string(time(notification.id.tuple)),
            "account": account(sender), "content": .string(content.markup), "language": .string(say.code),
            "uri": .string("\(origin)/notifications#\(notification.id)"), "url": .string(page), "visibility": "direct",
            "local_only": true, "sensitive": false, "spoiler_text": "", "edited_at": nil, "in_reply_to_id": nil,
            "in_reply_to_account_id": nil, "replies_count": .count(0), "reblogs_count": .count(0),
            "favourites_count": .count(0), "quotes_count": .count(0), "favourited": false, "reblogged": false,
            "muted": false, "bookmarked": false, "pinned": false, "application": ["name": "Starling", "website": nil],
            "mentions": [], "tags": [], "emojis": [], "media_attachments": [], "filtered": [], "card": nil, "poll": nil,
            "reblog": nil, "quote": nil, "quote_approval": ["automatic": [], "manual": [], "current_user": "denied"],
        ]
    }
}

extension APIArea {
    /// The status of `Entities.status(ofNotice:by:)`, for an app whose user opens it; nil if the caller has no such notice.
    func noticeStatus(_ id: TupleID, _ call: Call) async throws -> JSON? {
        guard let user = call.user, user.session.scopes.allow("read:notifications"),
            let notice = try await notifications.notice(NotificationID(id), for: user.reader),
            notice.notification.kind.has(.isOurOwn)
        else { return nil }
        return call.entities.status(ofNotice: notice.notification, by: notice.account)
    }
}
