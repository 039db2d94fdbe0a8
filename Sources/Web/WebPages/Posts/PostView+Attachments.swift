import Federation
import HTMLTemplates
import Localization
import Microblog
import MicroblogHTTP
import RichText

/// The pictures, videos, sounds and other files of a post.
extension PostView {
    /// Lists show so many pictures, and the last says how many follow: see `.of-many` in starling.css.
    private static let picturesInList = 6

    var gallery: HTML {
        guard !pictures.isEmpty else { return "" }
        let images = pictures.filter { $0.kind.isPicture }
        let tiles = images.enumerated().map { place, picture in
            image(picture, followedBy: place + 1 == Self.picturesInList ? images.count - Self.picturesInList : 0)
        }
        var html: HTML =
            images.isEmpty
            ? ""
            : "<div class=\"pictures of-\(images.count > 4 ? "many" : String(images.count))\">\(tiles.joined())</div>\n"
        html += pictures.filter { !$0.kind.isPicture }.map(figure).joined()
        guard coversPictures else { return html }
        let label =
            images.count == pictures.count ? say("\(pictures.count) sensitive pictures") : say("Sensitive attachments")
        return
            "<details class=\"warned\"><summary\(pageLanguage)><img src=\"\(pictures[0].blurredURL)\" alt=\"\" loading=\"lazy\">\(label)</summary>\(html)</details>"
    }

    private func image(_ picture: Picture, followedBy further: Int) -> HTML {
        let more: HTML = further > 0 ? " data-more=\"+\(further)\"" : ""
        let description = picture.description ?? say("Picture without a description")
        return """
            <a class="picture\(picture.isAnimated ? " animated" : "")\(picture.hasSize ? "" : " unsized")\(picture.description == nil ? "" : " described")" href="\(picture.url)"\(more)><img src="\(picture.smallURL)" alt="\(description)"\
            \(picture.description == nil ? pageLanguage : "") width="\(picture.width)" height="\(picture.height)" loading="lazy"></a>
            """
    }

    private func download(_ file: Picture, named name: String) -> HTML {
        let size = say(FileLabel.size(ofBytes: file.byteCount))
        let link: HTML =
            "<a class=\"download\" href=\"\(file.url)\"><bdi>\(name)</bdi> <span class=\"quiet\"\(pageLanguage)>\(size)</span></a>\n"
        guard let description = file.description else { return link }
        return "\(link)<p class=\"quiet\" dir=\"auto\">\(description)</p>\n"
    }

    /// Nothing is loaded before the reader plays it. The link is for remote files that the proxy or the browser does not take.
    private func figure(_ file: Picture) -> HTML {
        if let name = file.fileName { return download(file, named: name) }
        var source: HTML = "src=\"\(file.url)\" controls preload=\"none\""
        if let description = file.description { source += " aria-label=\"\(description)\"" }
        let player: HTML =
            switch file.kind.traits.presentation {
            case .videoPlayer:
                "<video \(source)\(file.kind.traits.loops ? " class=\"gifv\" muted loop" : "") playsinline poster=\"\(file.smallURL)\" width=\"\(file.width)\" height=\"\(file.height)\"></video>"
            case .audioPlayer: "<audio \(source)></audio>"
            case .picture, .link: ""
            }
        let link =
            file.origin.map { HTMLRenderer(.preserved).link(to: $0, HTML(text: say("Open the file"))) } ?? ""
        return
            "<figure class=\"attachment\">\(player)<figcaption class=\"quiet\"><bdi>\(file.description ?? "")</bdi> <span\(pageLanguage)>\(link)</span></figcaption></figure>\n"
    }
}
