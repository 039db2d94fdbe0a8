import HTMLTemplates
import Localization
import Microblog
import MicroblogHTTP
import TupleJSON

/// Texts for apps that do not know a kind of notifications, as in Mastodon 4.6.
struct NotificationFallback: Sendable {
    /// The kinds that the app knows, by their names in the API.
    let known: Set<String>
    let say: Language

    /// Nil if the app knows the kind.
    /// - Parameter page: the address where the user can see the notification.
    func text(
        of kind: NotificationKind, by account: Account?, _ notice: Phrase?, _ news: GroupNews.Notice?, page: String
    )
        -> JSON?
    {
        guard kind.has(.needsFallback), !known.contains(kind.apiName) else { return nil }
        let name = account.map { $0.withHandle($0.displayName ?? $0.handle.text) } ?? ""
        let label = news?.text ?? say("This app cannot show it. Open it on the web page.")
        let link: HTML = "<a href=\"\(page)\">\(label)</a>"
        return [
            "title": .string(HTML(text: say(notice ?? news?.sentence ?? kind.title(from: name))).markup),
            "summary": .string(link.markup), "description": nil,
        ]
    }
}
