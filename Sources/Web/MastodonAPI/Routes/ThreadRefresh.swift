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
    /// A call of `completeThread` that took longer goes on in the background.
    static let quick = Duration.seconds(1)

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

/// The posts above and below a post.
final class ThreadRoutes: APIArea {
    private let timelines: TimelineService
    private let federation: FederationService
    private let clock: BlogClock

    init(timelines: TimelineService, federation: FederationService, clock: BlogClock) {
        self.timelines = timelines
        self.federation = federation
        self.clock = clock
    }

    func add(to routes: inout APIRoutes) {
        routes.onCached("/api/v1/statuses/:id/context") { [self] call in
            let id = try call.id()
            let isComplete = await completeThread(around: id, call)
            let (above, below) = try await context(of: id, call)
            let refresh = ThreadRefresh(of: id, known: above.count + below.count, begin: clock.now)
            return call.respond(
                [
                    "ancestors": .array(above.map(call.entities.status)),
                    "descendants": .array(below.map(call.entities.status)),
                ], isComplete ? [:] : refresh.header)
        }
        routes.on(.get, "/api/v1_alpha/async_refreshes/:id", needs: "read:statuses") { [self] call, _ in
            guard let refresh = ThreadRefresh(call.context.parameter("id")) else { throw APIError.noRecord }
            let (above, below) = try await context(of: refresh.post, call)
            return call.respond(refresh.answer(count: above.count + below.count, now: clock.now))
        }
    }

    /// The maximum number of posts above and below a post, for signed-in users and for others. Mastodon has 4,096, and 40 and 60 for others.
    private static let (longestThread, longestThreadForAll) = (4_096, 1_000)

    private func context(of id: TupleID, _ call: Call) async throws -> (ancestors: [Status], descendants: [Status]) {
        let limit = call.user == nil ? Self.longestThreadForAll : Self.longestThread
        return try await timelines.context(of: id, for: call.reader, upTo: limit)
    }

    /// Fetches posts of the thread that are missing here.
    /// - Returns: false if some of them may come later.
    private func completeThread(around id: TupleID, _ call: Call) async -> Bool {
        guard let user = call.user, call.reader != nil, federation.setting != nil else { return true }
        let start = ContinuousClock.now
        await federation.completeThread(around: id, for: user)
        return start.duration(to: .now) < ThreadRefresh.quick
    }
}

extension HTTPField.Name {
    fileprivate static let asyncRefresh = HTTPField.Name("Mastodon-Async-Refresh")!
}
