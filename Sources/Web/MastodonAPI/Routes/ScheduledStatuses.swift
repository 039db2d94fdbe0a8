import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

extension MastodonAPI {
    func addScheduledStatuses(to routes: inout Routes) {
        let path = "/api/v1/scheduled_statuses"
        on(&routes, .get, path, needs: "read:statuses") { call, user in
            let found = microblog.posts.scheduledPosts(try call.parameters.page(), of: user).withinResponseLimits
            let oldest = found.last?.id
            let older = oldest.map { microblog.posts.scheduledPosts(StatusPage(limit: 1, maxID: $0), of: user) }
            return call.respond(
                found.map { call.entities.scheduled($0, of: user.account) }, oldest: oldest,
                newest: found.first?.id, hasOlder: !(older ?? []).isEmpty)
        }
        on(&routes, .get, "\(path)/:id", needs: "read:statuses") { call, user in
            call.respond(
                call.entities.scheduled(try microblog.posts.scheduledPost(try call.id(), of: user), of: user.account))
        }
        on(&routes, .put, "\(path)/:id", needs: "write:statuses") { call, user in
            guard let time = try await laterTime(call.parameters) else {
                throw APIError.invalid("'scheduled_at' is a time in the future")
            }
            return call.respond(
                call.entities.scheduled(
                    try await microblog.posts.reschedule(try call.id(), to: time, as: user), of: user.account))
        }
        on(&routes, .delete, "\(path)/:id", needs: "write:statuses") { call, user in
            try await microblog.posts.cancel(scheduled: try call.id(), as: user)
            return call.respond([:])
        }
    }

    /// The time at which the post will be published; nil if none is given, or if it has passed.
    /// Swift 6.3.1 crashes in release builds if it inlines this function into a route.
    @inline(never) func laterTime(_ parameters: Parameters) async throws -> WallTime? {
        guard let time = try parameters.time("scheduled_at") else { return nil }
        return try await time > microblog.view.clusterTime() ? time : nil
    }
}
