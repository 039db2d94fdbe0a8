import HTTPServer
import MicroblogHTTP
import HTTPTypes
import HummingbirdCore
import Microblog
import TupleJSON
import TupleSpace

extension MastodonAPI {
    func addScheduledStatuses(to routes: inout Routes) {
        let path = "/api/v1/scheduled_statuses"
        on(&routes, .get, path, needs: "read:statuses") { call, user in
            let found = microblog.posts.scheduledPosts(try call.parameters.page(), of: user)
            let oldest = found.last?.id.rawValue
            let older = oldest.map { microblog.posts.scheduledPosts(StatusPage(limit: 1, maxID: $0), of: user) }
            return call.respond(
                found.map { call.entities.scheduled($0, of: user.account) }, oldest: oldest,
                newest: found.first?.id.rawValue, hasOlder: !(older ?? []).isEmpty)
        }
        on(&routes, .get, "\(path)/:id", needs: "read:statuses") { call, user in
            call.respond(
                call.entities.scheduled(try microblog.posts.scheduledPost(try call.id(), of: user), of: user.account))
        }
        on(&routes, .put, "\(path)/:id", needs: "write:statuses") { call, user in
            let time = try Self.time(try call.parameters.required("scheduled_at"))
            guard try await isLater(time) else {
                throw APIError(
                    .unprocessableContent, "invalid",
                    "'scheduled_at' is at least \(BlogLimits.soonestPostMilliseconds / 60_000) minutes from now")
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

    /// The time at which the post will be published. Nil if it is published at once, as is everything that is due in the next minutes.
    func laterTime(_ parameters: Parameters) async throws -> UInt64? {
        guard let text = parameters["scheduled_at"], !text.isEmpty else { return nil }
        let time = try Self.time(text)
        return try await isLater(time) ? time : nil
    }

    private func isLater(_ time: UInt64) async throws -> Bool {
        try await time > microblog.database.clusterTime() + BlogLimits.soonestPostMilliseconds
    }

    private static func time(_ text: String) throws -> UInt64 {
        // A date without a time means midnight.
        guard let time = WrittenTime.milliseconds(text.utf8.count == 10 ? "\(text)T00:00:00Z" : text) else {
            throw APIError(
                .unprocessableContent, "invalid",
                "'scheduled_at' is a time such as 2027-01-31T08:00:00Z, and not '\(text.prefix(64))'")
        }
        return time
    }
}
