import HTMLTemplates
import Microblog
import MicroblogHTTP
import TupleJSON

/// The group of a post, as apps get it. They know no groups, so the post's first line names it.
struct ShownGroup {
    private let label: GroupLabel
    private let url: String

    init(_ label: GroupLabel, origin: String) {
        self.label = label
        url = origin + PagePath.group(label.id)
    }

    var json: JSON {
        ["id": .string(label.id.text), "title": .string(label.title), "open": .bool(label.isOpen), "url": .string(url)]
    }

    /// The line has a sign in place of words, because readers of all languages share one cached text.
    func labelling(_ content: HTML, isReply: Bool) -> HTML {
        // A private topic's posts have its hashtag, but their replies do not.
        guard isReply || !label.id.isHashtag else { return content }
        let sign = label.isOpen ? "👥" : "🔒"
        guard !label.title.isEmpty else { return "<p>\(sign)</p>\(content)" }
        return "<p>\(sign) <a href=\"\(url)\">\(label.title)</a></p>\(content)"
    }
}
