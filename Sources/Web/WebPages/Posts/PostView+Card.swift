import Microblog
import MicroblogHTTP

extension PostView {
    /// The preview of the post's first link, or the element that the page's script replaces with it.
    var cardHTML: String { card?.html ?? (awaitsCard ? "<p data-preview=\"\(path)\" hidden></p>\n" : "") }
}

extension PreviewCard {
    /// The whole preview is one link, so that it is one stop for keyboards and screen readers.
    var html: String {
        func text(_ text: String) -> String { MessageHTML.escape(text) }
        func line(_ element: String, _ words: String) -> String {
            words.isEmpty ? "" : "<\(element) dir=\"auto\">\(text(words))</\(element)>"
        }
        let language = language.map { " lang=\"\(text($0))\"" } ?? ""
        let picture = picture.map { "<img src=\"\(text($0.address))\" alt=\"\" loading=\"lazy\">" } ?? ""
        let site = site.isEmpty ? PreviewedLink(link[...])?.host ?? "" : site
        return """
            <a class="preview" href="\(text(link))" rel="nofollow noopener noreferrer"\(language)>\(picture)\
            <span>\(line("small", site))\(line("strong", title))\(line("span", description))</span></a>

            """
    }
}
