import HTTPServer
import HTTPMessages
import Microblog
import MicroblogHTTP
import TupleJSON
import TupleSpace

/// A thread that an app has read while its other posts were still coming from their instances. Mastodon calls this an
/// async refresh.
///
/// Its id contains everything that is needed to answer later questions about it. So any server can answer them, and none has to remember anything.
struct ThreadRefresh: Equatable {
    /// How long apps ask for new posts, and how often.
    static let length = TimeSpan.seconds(15)
    private static let pause = 5

    var post: TupleID
    /// The number of posts in the thread when the app read it.
    var known: Int
    /// When the app read the thread.
    var begin: WallTime

    init(of post: TupleID, known: Int, begin: WallTime) {
        self.post = post
        self.known = known
        self.begin = begin
    }

    /// Nil if this is no id that `id` returns.
    init?(_ id: String) {
        let parts = id.split(separator: "-", omittingEmptySubsequences: false)
        guard parts.count == 3, let post = TupleID(parts[0]), let known = Int(parts[1]), known >= 0,
            let begin = WallTime(digits: parts[2])
        else { return nil }
        self.init(of: post, known: known, begin: begin)
    }

    var id: String { "\(post)-\(known)-\(begin)" }

    var header: HTTPFields { [.asyncRefresh: "id=\"\(id)\", retry=\(Self.pause)"] }

    /// - Parameter count: the number of posts in the thread now.
    func answer(count: Int, now: WallTime) -> JSON {
        let isOver = now < begin || now.since(begin) >= Self.length
        return [
            "async_refresh": [
                "id": .string(id), "status": isOver ? "finished" : "running",
                "result_count": .count(max(0, count - known)),
            ]
        ]
    }
}

extension HTTPField.Name {
    fileprivate static let asyncRefresh = HTTPField.Name("Mastodon-Async-Refresh")!
}
