import Microblog
import TupleSpace

extension FlashMessage {
    /// Moves the notice about a deleted post to where the post was. Pages without a list of posts keep it at their beginning.
    func placed(in html: String) -> String {
        // Only a notice with a secret contains another `div`, and this one has none.
        guard let post = undo?.deletedPost.flatMap(TupleID.init),
            let notice = html.firstRange(of: #/<div class="notice news" .*?</div>/#)
        else { return html }
        let items = html.ranges(of: #/<li[^>]*><article /#).map(\.lowerBound)
        let ids = zip(items, items.dropFirst() + [html.endIndex]).map { begin, end in
            // The last post of an item is its newest.
            html[begin..<end].matches(of: #/<article [^>]*id="post-(\d+)"/#).last.flatMap { TupleID($0.1) } ?? .zero
        }
        guard let first = ids.first, let last = ids.last else { return html }
        // Lists begin with the newest post, and conversations with the oldest.
        let next = ids.firstIndex { first >= last ? $0 < post : $0 > post }
        guard let place = next.map({ items[$0] }) ?? html[items[items.count - 1]...].firstRange(of: "</ol>")?.lowerBound
        else { return html }
        return
            "\(html[..<notice.lowerBound])\(html[notice.upperBound..<place])<li>\(html[notice])</li>\n\(html[place...])"
    }
}
