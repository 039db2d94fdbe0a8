import MicroblogHTTP
import RichText
import Localization
import Microblog
import TupleJSON
import TupleSpace

/// The text of a push notification, in Mastodon's format. Push services refuse long messages, so names, texts and addresses are cut.
struct PushText {
    private let json: JSON

    /// - Parameters:
    ///   - number: the notification's number: see `NotificationNumbers`.
    ///   - token: the access token, by which the app finds the account to which the notification belongs. It is empty for the page, which gets
    /// the path to open instead.
    init(
        _ notice: ShownNotification, type: String, number: UInt64, token: String, _ entities: Entities,
        in language: Language
    ) {
        let icon = entities.avatar(of: notice.account)
        let name = notice.account.withHandle(Self.cut(notice.account.displayName ?? notice.account.handle.text, to: 40))
        let post = notice.status?.withoutRecipients.original.post
        let words = post.map { Self.summary(ofEventIn: $0, language) ?? Self.words(of: $0, language) }
        let accountNotice = entities.sources.notifications.accountNotice(notice.notification)
        let siteMessage = entities.sources.decisions.decision(of: notice.notification)?.phrase ?? accountNotice?.phrase
        let text =
            siteMessage.map { language($0) } ?? post.flatMap { $0.details.warning.isEmpty ? words : $0.details.warning }
        let news = entities.sources.notifications.groups.notice(of: notice.notification, for: entities.reader?.name)
        var title = language(news?.sentence ?? accountNotice?.title ?? notice.notification.kind.title(from: name))
        if notice.notification.kind == .mention, post?.visibility == .direct { title = name }
        if let group = post?.group, group.id != .everybody, !group.title.isEmpty {
            title += " · " + Self.cut(group.title, to: 30)
        }
        let (field, value) =
            token.isEmpty
            ? ("path", news?.path ?? accountNotice?.path ?? Self.path(of: notice)) : ("access_token", token)
        json = [
            field: .string(value), "preferred_locale": .string(language.code),
            "notification_id": .int(Int64(clamping: number)), "notification_type": .string(type),
            "icon": .string(icon.utf8.count <= 400 ? icon : ""),
            "title": .string(title),
            "body": .string(
                Self.cut(news?.text ?? text ?? notice.report?.comment ?? notice.account.shownProfile.note, to: 140)),
        ]
    }

    var bytes: [UInt8] { json.bytes }

    private static func words(of post: PostContent, _ say: Language) -> String {
        let details = post.details
        let text = details.body(of: post.quote == nil ? details.message(post.shownText) : post.shownText).visibleText
        let words = details.namingPDFs(after: text)
        return words.isEmpty ? post.nameOfAttachments(say) ?? "" : words
    }

    /// A long text must not push out an event's time, or its cancellation.
    private static func summary(ofEventIn post: PostContent, _ say: Language) -> String? {
        guard let plan = post.details.shownEvent else { return post.details.news?.text(say) }
        let facts =
            plan.isCancelled ? [say("This event is cancelled.")] : [EventText(plan, say).time, plan.occasion.place]
        return ([cut(post.details.eventTitle(in: post.shownText), to: 50)] + facts).joined(separator: "\n")
    }

    private static func path(of notice: ShownNotification) -> String {
        if notice.report != nil { return "/moderation" }
        if notice.notification.kind == .moderationWarning { return "/account/moderation" }
        if let (id, _, post) = notice.status?.original {
            return post.visibility == .direct ? "/messages/post/\(id)" : PagePath.id(ofPost: id)
        }
        if notice.notification.kind == .followRequest { return "/account/requests" }
        return PagePath.person(notice.account.name) ?? "/notifications"
    }

    /// Limits the bytes, too. A character may have many bytes, and some bytes need six in JSON.
    private static func cut(_ text: String, to count: Int) -> String {
        var (short, bytes) = ("", 0)
        for character in text.prefix(count) {
            bytes += character.utf8.count
            guard bytes <= count * 8 else { break }
            short.append(character)
        }
        return short.utf8.count == text.utf8.count ? short : short + "…"
    }
}
