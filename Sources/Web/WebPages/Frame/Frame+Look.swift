import HTMLTemplates
import Microblog

extension Frame {
    /// The site's own colours. The page contains them, so that the first paint needs no further request.
    struct Colours: Encodable, Sendable {
        var style: HTML
        var digest: String
        /// The backgrounds, for the browser's own bars.
        var light, dark: String

        init(_ theme: Theme) {
            style = HTML(trusted: theme.style)
            digest = theme.digest
            light = theme.light.paper.text
            dark = theme.dark.paper.text
        }
    }

    /// A picture of the site.
    struct Picture: Encodable, Sendable {
        var url: String
        var smallURL: String
        /// The size in the page's header. With it, the page does not move when the picture arrives.
        var width, height: Int

        init(_ picture: SitePicture) {
            url = picture.path
            smallURL = picture.smallPath
            let shape = Double(max(1, picture.record.width)) / Double(max(1, picture.record.height))
            width = Int(min(80, 32 * shape).rounded(.up))
            height = Int(min(32, 80 / shape).rounded(.up))
        }
    }

    mutating func show(_ look: SiteLook) {
        colours = look.theme.map(Colours.init)
        icon = look.pictures[.icon].map(Picture.init)
        logo = look.pictures[.logo].map(Picture.init) ?? icon
        cover = look.pictures[.cover]?.path
    }
}
