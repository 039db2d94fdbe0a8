import Localization
import Microblog
import TupleSpace

/// Replies in reading order: below each post its own replies, the oldest first.
struct AnswerTree {
    private(set) var entries: [(status: Status, depth: Int)] = []

    /// - Parameter answers: all replies below the post, the oldest first. Replies to a post that is deleted or hidden
    ///   from the reader go to the first level.
    init(_ answers: [Status], to post: TupleID) {
        let known = Set(answers.map(\.id))
        var children: [TupleID: [Status]] = [:]
        for answer in answers {
            let parent = answer.original.post.parent?.post
            children[parent.flatMap { known.contains($0) ? $0 : nil } ?? post, default: []].append(answer)
        }
        // Use a list and no recursion, because a user may reply to their own posts a thousand times.
        var next = (children[post] ?? []).reversed().map { (status: $0, depth: 1) }
        while let entry = next.popLast() {
            entries.append(entry)
            next += (children.removeValue(forKey: entry.status.id) ?? []).reversed().map { ($0, entry.depth + 1) }
        }
    }

    /// The deepest indentation. Phones are too narrow for more, so deeper replies follow each other, and name the
    /// person to whom they reply.
    static let deepest = 4

    /// The items of a list, in which each post contains the list of its replies. Readers can fold these lists.
    /// - Parameter answer: returns the HTML of one reply.
    func html(_ say: Language, _ answer: (Status, _ depth: Int) -> String) -> String {
        // The ends of the lists that are open, the innermost last.
        var (html, ends) = ("", [String]())
        for (place, entry) in entries.enumerated() {
            let level = min(entry.depth, Self.deepest + 1)
            if level > ends.count {
                let count = entries[place...].prefix { $0.depth >= entry.depth }.count
                let (start, end) = level == 1 ? ("", "") : Self.list(of: count, say)
                html += start
                ends.append(end)
            } else {
                while level < ends.count { html += "</li>" + ends.removeLast() }
                html += "</li>\n"
            }
            html += "<li class=\"answer deep-\(level)\">" + answer(entry.status, entry.depth)
        }
        return html + ends.reversed().map { "</li>" + $0 }.joined()
    }

    /// - Parameter count: the number of posts in the list and below them. A single post is not worth folding.
    private static func list(of count: Int, _ say: Language) -> (start: String, end: String) {
        guard count > 1 else { return ("<ol>", "</ol>") }
        let label = say("\(count) replies")
        return ("<details open><summary class=\"quiet\">\(label)</summary><ol>", "</ol></details>")
    }
}
