import HTMLTemplates
import MicroblogHTTP
import Microblog
import TupleSpace
import WebBasics

extension Feed {
    /// The feed as Atom (RFC 4287).
    var atom: HTML {
        """
        <?xml version="1.0" encoding="utf-8"?>
        <feed xmlns="http://www.w3.org/2005/Atom"><id>\(id)</id><title>\(title)</title>\
        <link href="\(page)"/><link rel="self" href="\(address(.atom))"/><updated>\(time(lastChange))</updated>
        \(posts.map(entry).joined(separator: "\n"))
        </feed>

        """
    }

    private func entry(_ status: Status) -> HTML {
        let (id, account, post) = status.original
        // If a post has only pictures, they give it its title.
        let words = post.message.isEmpty ? post.excerpt(Languages.english) : post.details.withoutMarkup(post.message)
        let title = Self.warning(of: status) ?? PostRules.plain(title: String(words.prefix(80)))
        let text: HTML =
            Self.warning(of: status).map { "<summary>\($0)</summary>" }
            ?? "<content type=\"html\">\(html(of: status).markup)</content>"
        return """
            <entry\(Self.language(of: status, "xml:lang"))><id>\(self.id(of: status))</id><link href="\(Self.address(of: status, origin))"/><title>\(title)</title>\
            <author><name>\(account.name.text.prefix(64))</name></author>\
            <published>\(time(id))</published><updated>\(time(Self.lastChange(status)))</updated>\(text)</entry>
            """
    }

    private func time(_ id: TupleID) -> String { Timestamp.iso8601(clock.time(of: id)) }
}
