import HTMLTemplates
import HTTPServer
import Microblog

/// A frame that shows a post on a page of another site.
package struct EmbeddedPost: Sendable {
    package static let defaultWidth = 400

    package var width: Int
    package var height: Int
    /// The HTML for the other page.
    package var html: HTML

    /// - Parameters:
    ///   - origin: the beginning of this site's addresses.
    ///   - width, height: the space on the other page; nil for as much as needed.
    package init(_ status: Status, at origin: String, within width: Int? = nil, _ height: Int? = nil) {
        let (id, author, post) = status.original
        self.width = max(1, width ?? Self.defaultWidth)
        // Without a script on the other page, the frame cannot follow its content. If the text needs more space, the
        // frame scrolls.
        let lineLength = max(10, self.width / 9)
        let lines = post.ownText.split(separator: "\n", omittingEmptySubsequences: false).reduce(0) {
            $0 + 1 + $1.count / lineLength
        }
        let extras = [
            post.attachments.isEmpty ? 0 : 250, post.card == nil ? 0 : 110,
            60 * (post.details.question?.options.count ?? 0),
        ]
        self.height = max(1, min(170 + lines * 27 + extras.reduce(0, +), 800, height ?? .max))
        let address = "\(origin)\(PagePath.post(id, by: author.name))/embed"
        let attributes = [
            ("src", address), ("title", author.displayName ?? author.handle.text), ("width", "\(self.width)"),
            ("height", "\(self.height)"), ("frameborder", "0"), ("loading", "lazy"),
            ("sandbox", "allow-popups allow-popups-to-escape-sandbox"),
        ]
        html = "<iframe\(attributes.map { " \($0)=\"\($1)\"" }.joined())></iframe>"
    }
}
