import Federation
import Localization
import MicroblogHTTP
import RichText

/// The pictures, videos, sounds and other files of a post.
extension PostView {
    var gallery: String {
        guard !pictures.isEmpty else { return "" }
        let images = pictures.filter { $0.kind == .image }
        var html =
            images.isEmpty
            ? ""
            : "<div class=\"pictures of-\(images.count > 4 ? "many" : String(images.count))\">\(images.map(image).joined())</div>\n"
        html += pictures.filter { $0.kind != .image }.map(figure).joined()
        guard coversPictures else { return html }
        let label =
            images.count == pictures.count ? say("\(pictures.count) sensitive pictures") : say("Sensitive attachments")
        return
            "<details class=\"warned\"><summary\(pageLanguage)><img src=\"\(pictures[0].blurredURL)\" alt=\"\" loading=\"lazy\">\(MessageHTML.escape(label))</summary>\(html)</details>"
    }

    private func image(_ picture: Picture) -> String {
        let description = MessageHTML.escape(picture.description ?? say("Picture without a description"))
        return """
            <a class="picture\(picture.isAnimated ? " animated" : "")\(picture.hasSize ? "" : " unsized")\(picture.description == nil ? "" : " described")" href="\(picture.url)"><img src="\(MessageHTML.escape(picture.smallURL))" alt="\(description)"\
            \(picture.description == nil ? pageLanguage : "") width="\(picture.width)" height="\(picture.height)" loading="lazy"></a>
            """
    }

    /// Nothing is loaded before the reader plays it. The link is for remote files that the proxy or the browser does not take.
    private func figure(_ file: Picture) -> String {
        let description = file.description.map { MessageHTML.escape($0) }
        let source =
            "src=\"\(file.url)\" controls preload=\"none\"" + (description.map { " aria-label=\"\($0)\"" } ?? "")
        let player =
            switch file.kind {
            case .video, .gifv:
                "<video \(source)\(file.kind == .gifv ? " class=\"gifv\" muted loop" : "") playsinline poster=\"\(MessageHTML.escape(file.smallURL))\" width=\"\(file.width)\" height=\"\(file.height)\"></video>"
            case .audio: "<audio \(source)></audio>"
            case .image, .unknown: ""
            }
        let link =
            file.origin.map { HTMLRenderer(.preserved).link(to: $0, MessageHTML.escape(say("Open the file"))) } ?? ""
        return
            "<figure class=\"attachment\">\(player)<figcaption class=\"quiet\"><bdi>\(description ?? "")</bdi> <span\(pageLanguage)>\(link)</span></figcaption></figure>\n"
    }
}
