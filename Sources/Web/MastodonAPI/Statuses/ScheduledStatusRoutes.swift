import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

/// Posts that wait for their time. `StatusRoutes` creates them.
struct ScheduledStatusRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        let path = "/api/v1/scheduled_statuses"
        routes.on(.get, path, needs: "read:statuses") { call, user in
            let found = posts.scheduledPosts(try call.parameters.page(), of: user).withinResponseLimits
            let oldest = found.last?.id
            let older = oldest.map { posts.scheduledPosts(StatusPage(limit: 1, maxID: $0), of: user) }
            return call.respond(
                found.map { call.entities.scheduled($0, of: user.account) }, oldest: oldest,
                newest: found.first?.id, hasOlder: !(older ?? []).isEmpty)
        }
        routes.on(.get, "\(path)/:id", needs: "read:statuses") { call, user in
            call.respond(
                call.entities.scheduled(try posts.scheduledPost(try call.id(), of: user), of: user.account))
        }
        routes.on(.put, "\(path)/:id", needs: "write:statuses") { call, user in
            guard let time = try await call.parameters.scheduledTime(view) else {
                throw APIError.invalid("'scheduled_at' is a time in the future")
            }
            return call.respond(
                call.entities.scheduled(
                    try await posts.reschedule(try call.id(), to: time, as: user), of: user.account))
        }
        routes.on(.delete, "\(path)/:id", needs: "write:statuses") { call, user in
            try await posts.cancel(scheduled: try call.id(), as: user)
            return call.respond([:])
        }
    }
}

extension Parameters {
    /// The time at which the post will be published; nil if none is given, or if it has passed.
    /// Swift 6.3.1 crashes in release builds if it inlines this function into a route.
    @inline(never) func scheduledTime(_ view: BlogView) async throws -> WallTime? {
        guard let time = try self.time("scheduled_at") else { return nil }
        return try await time > view.clusterTime() ? time : nil
    }
}
