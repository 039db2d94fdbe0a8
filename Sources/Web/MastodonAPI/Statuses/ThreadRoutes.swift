import HTTPServer
import HTTPMessages
import Microblog
import MicroblogHTTP
import TupleJSON
import TupleSpace

/// The posts above and below a post.
struct ThreadRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        routes.onCached("/api/v1/statuses/:id/context") { call in
            let id = try call.id()
            let isComplete = await completeThread(around: id, call)
            let (above, below) = try await context(of: id, call)
            // Apps ask for the thread when their user opens a post. They also fetch the post alone for previews.
            if let user = call.user, user.session.scopes.allow("write:conversations"), timelines.isDirect(id) {
                try? await timelines.readConversation(with: id, as: user)
            }
            if let user = call.user, user.session.scopes.allow("write:notifications") {
                await notifications.reading.open([id], as: user)
            }
            let refresh = ThreadRefresh(of: id, known: above.count + below.count, begin: clock.now)
            return call.respond(
                [
                    "ancestors": .array(above.map(call.entities.status)),
                    "descendants": .array(below.map(call.entities.status)),
                ], isComplete ? [:] : refresh.header)
        }
        routes.on(.get, "/api/v1_alpha/async_refreshes/:id", needs: "read:statuses") { call, _ in
            guard let refresh = ThreadRefresh(call.context.parameter("id")) else { throw APIError.noRecord }
            let (above, below) = try await context(of: refresh.post, call)
            return call.respond(refresh.answer(count: above.count + below.count, now: clock.now))
        }
    }

    /// The maximum number of posts above and below a post, for signed-in users and for others. Mastodon has 4,096, and 40 and 60 for others.
    private static let (longestThread, longestThreadForAll) = (4_096, 1_000)

    private func context(of id: TupleID, _ call: Call) async throws -> (ancestors: [Status], descendants: [Status]) {
        let limit = call.user == nil ? Self.longestThreadForAll : Self.longestThread
        do {
            return try await timelines.context(of: id, for: call.reader, upTo: limit)
        } catch let error as BlogError where error.kind == .notFound {
            guard try await noticeStatus(id, call) != nil else { throw error }
            return ([], [])
        }
    }

    /// Fetches posts of the thread that are missing here.
    /// - Returns: false if some of them may come later.
    private func completeThread(around id: TupleID, _ call: Call) async -> Bool {
        guard let user = call.user, call.reader != nil, federation.setting != nil else { return true }
        return await federation.completeThread(around: id, for: user)
    }
}
