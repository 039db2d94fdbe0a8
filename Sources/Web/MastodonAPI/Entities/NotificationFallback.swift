import Localization
import Microblog
import MicroblogHTTP
import TupleJSON

/// Texts for apps that do not know a kind of notifications, as in Mastodon 4.6.
struct NotificationFallback: Sendable {
    /// The kinds that the app knows, by their names in the API.
    let known: Set<String>
    let say: Language

    /// Mastodon has no such texts for other kinds, which all apps should know.
    private static let rareKinds: Set<BlogIndex.Notification.Kind> = [
        .report, .severed, .undelivered, .moderationWarning,
    ]

    /// Nil if the app knows the kind.
    /// - Parameter page: the address where the user can see the notification.
    func text(of kind: BlogIndex.Notification.Kind, by account: Account?, _ notice: Phrase?, page: String)
        -> JSON?
    {
        guard Self.rareKinds.contains(kind), !known.contains(kind.word) else { return nil }
        let name = account?.displayName ?? account?.handle.text ?? ""
        let link = MessageHTML.escape(say("This app cannot show it. Open it on the web page."))
        return [
            "title": .string(MessageHTML.escape(notice.map { say($0) } ?? say("\(name) reported something"))),
            "summary": .string("<a href=\"\(MessageHTML.escape(page))\">\(link)</a>"), "description": nil,
        ]
    }
}
