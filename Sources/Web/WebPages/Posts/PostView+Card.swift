import Microblog
import MicroblogHTTP

extension PostView {
    /// The preview of the post's first link. The whole preview is one link, so that it is one stop for keyboards and screen readers.
    var cardHTML: String {
        // The page's script puts the preview here.
        guard let card else { return awaitsCard ? "<p data-preview=\"\(path)\" hidden></p>\n" : "" }
        func text(_ text: String) -> String { MessageHTML.escape(text) }
        func line(_ element: String, _ words: String) -> String {
            words.isEmpty ? "" : "<\(element) dir=\"auto\">\(text(words))</\(element)>"
        }
        let language = card.language.map { " lang=\"\(text($0))\"" } ?? ""
        let picture = card.picture.map { "<img src=\"\(text($0.address))\" alt=\"\" loading=\"lazy\">" } ?? ""
        let site = card.site.isEmpty ? PreviewedLink(card.link[...])?.host ?? "" : card.site
        return """
            <a class="preview" href="\(text(card.link))" rel="nofollow noopener noreferrer"\(language)>\(picture)\
            <span>\(line("small", site))\(line("strong", card.title))\(line("span", card.description))</span></a>

            """
    }
}
