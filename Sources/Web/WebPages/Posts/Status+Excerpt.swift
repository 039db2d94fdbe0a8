import Federation
import Localization
import Microblog
import MicroblogHTTP

extension Status {
    /// Describes the post in a line of text, without anything that a content warning or one of the reader's filters hides.
    package func excerpt(in place: PostFilter.Place, _ say: Language) -> String {
        filterTitle(in: place).map { say("Filtered: \($0)") } ?? original.post.excerpt(say)
    }
}

extension PostContent {
    /// Describes a post in a line of text. It contains nothing that a content warning hides, because the reader could not open it there.
    package func excerpt(_ say: Language) -> String {
        guard details.warning.isEmpty else { return say("Content warning: \(shownWarning)") }
        let whole = details.withoutMarkup(shownText)
        let text = whole.utf8.count <= 200 ? whole : String(whole.prefix(200))
        if text.isEmpty, attachments.isEmpty, let quoted = quote?.status?.original.post {
            return "“\(quoted.excerpt(say))”"
        }
        return text.isEmpty ? nameOfAttachments(say) ?? "" : text
    }
}
