import HTMLTemplates
import Localization
import Microblog
import TupleSpace

/// Replies in reading order: below each post its own replies, the oldest first. They are indented only where a post has several.
struct ReplyTree {
    /// The deepest level. Phones are too narrow for more, so deeper branches follow each other, and name the person to whom they reply.
    private static let deepest = 4

    private let root: TupleID
    private var children: [TupleID: [Status]] = [:]

    /// - Parameter replies: all replies below the post, the oldest first. Replies to a post that is deleted or hidden
    ///   from the reader go to the first level.
    init(_ replies: [Status], to post: TupleID) {
        root = post
        let known = Set(replies.map(\.id))
        for reply in replies {
            let parent = reply.original.post.parent?.post
            children[parent.flatMap { known.contains($0) ? $0 : nil } ?? post, default: []].append(reply)
        }
    }

    /// The items of a list. Each has a chain of single replies, and then a list of branches that readers can fold.
    /// - Parameter render: returns the HTML of one reply. `isBelowParent` tells whether its position shows which post it replies to.
    func html(_ say: Language, _ render: (Status, _ isBelowParent: Bool) -> HTML) -> HTML {
        items(below: root, level: 1, say, render).html
    }

    /// The recursion ends at the deepest level, however long the conversation is.
    private func items(
        below parent: TupleID, level: Int, _ say: Language, _ render: (Status, Bool) -> HTML
    ) -> (html: HTML, count: Int) {
        var html: HTML = ""
        var count = 0
        var pending = Array(children[parent, default: []].reversed())
        while var reply = pending.popLast() {
            html += "<li class=\"branch\">"
            html += render(reply, reply.original.post.parent?.post == parent)
            count += 1
            while let replies = children[reply.id], replies.count == 1 {
                reply = replies[0]
                html += render(reply, true)
                count += 1
            }
            if level == Self.deepest {
                pending += children[reply.id, default: []].reversed()
            } else if children[reply.id] != nil {
                let branches = items(below: reply.id, level: level + 1, say, render)
                let label = say("\(branches.count) replies")
                html += "<details open><summary class=\"quiet\">\(label)</summary><ol>\(branches.html)</ol></details>"
                count += branches.count
            }
            html += "</li>\n"
        }
        return (html, count)
    }
}
