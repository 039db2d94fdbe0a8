import HTMLTemplates
import Microblog
import MicroblogHTTP

extension PostView {
    /// The preview of the post's first link, or the element that the page's script replaces with it.
    var cardHTML: HTML { card?.html ?? (awaitsCard ? "<p data-preview=\"\(path)\" hidden></p>\n" : "") }
}

extension PreviewCard {
    /// The whole preview is one link, so that it is one stop for keyboards and screen readers.
    var html: HTML {
        func line(_ element: HTML, _ words: String) -> HTML {
            words.isEmpty ? "" : "<\(element) dir=\"auto\">\(words)</\(element)>"
        }
        let language: HTML = language.map { " lang=\"\($0)\"" } ?? ""
        let picture: HTML = picture.map { "<img src=\"\($0.address)\" alt=\"\" loading=\"lazy\">" } ?? ""
        let site = site.isEmpty ? PreviewedLink(link[...])?.host ?? "" : site
        return """
            <a class="preview" href="\(link)" rel="nofollow noopener noreferrer"\(language)>\(picture)\
            <span>\(line("small", site))\(line("strong", title))\(line("span", description))</span></a>

            """
    }
}
