import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

/// Settings for notifications from people whom a user does not know, and requests from such people.
struct NotificationPolicyRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v2/notifications/policy", needs: "read:notifications") { call, user in
            try await policy(call, user, isOld: false)
        }
        routes.on(.get, "/api/v1/notifications/policy", needs: "read:notifications") { call, user in
            try await policy(call, user, isOld: true)
        }
        routes.on(.put, "/api/v2/notifications/policy", needs: "write:notifications") { call, user in
            guard ["", "accept"].contains(call.parameters["for_bots"] ?? "") else {
                throw APIError.invalid("there is no policy for bots here, so 'for_bots' can only be accept")
            }
            var policy = notifications.notificationPolicy(of: user)
            for people in NotificationPolicy.People.allCases {
                guard let word = call.parameters["for_\(people.rawValue)"] else { continue }
                guard let action = NotificationPolicy.Action(rawValue: word) else {
                    throw APIError(
                        .unprocessableContent, "invalid",
                        "'for_\(people.rawValue)' is accept, filter or drop, and not '\(word.prefix(32))'")
                }
                policy.actions[people] = action
            }
            try await notifications.setNotificationPolicy(policy, of: user)
            return try await self.policy(call, user, isOld: false)
        }
        routes.on(.put, "/api/v1/notifications/policy", needs: "write:notifications") { call, user in
            guard !call.parameters.flag("filter_bots") else {
                throw APIError.invalid("there is no policy for bots here, so 'filter_bots' can only be false")
            }
            var policy = notifications.notificationPolicy(of: user)
            for people in Self.oldNames where call.parameters["filter_\(people.rawValue)"] != nil {
                // This version shows `drop` as true, too.
                let isFiltered = call.parameters.flag("filter_\(people.rawValue)")
                policy.actions[people] = isFiltered ? max(policy[people], .filter) : .accept
            }
            try await notifications.setNotificationPolicy(policy, of: user)
            return try await self.policy(call, user, isOld: true)
        }
        addRequests(to: &routes)
    }

    private static let oldNames = NotificationPolicy.People.allCases.filter { $0 != .limitedAccounts }

    /// - Parameter isOld: whether to use the format of the first version, which had only yes and no.
    private func policy(_ call: Call, _ user: SignedInUser, isOld: Bool) async throws -> Response {
        let policy = notifications.notificationPolicy(of: user)
        let requests = try await notifications.notificationRequests(of: user)
        let members = (isOld ? Self.oldNames : NotificationPolicy.People.allCases).map { people in
            let action = policy[people]
            return JSON.Member(
                "\(isOld ? "filter" : "for")_\(people.rawValue)",
                isOld ? .bool(action != .accept) : .string(action.rawValue))
        }
        return call.respond(
            JSON.object(members).adding([
                "summary": [
                    "pending_requests_count": .count(min(requests.count, 100)),
                    "pending_notifications_count": .count(requests.reduce(0) { $0 + $1.notifications.count }),
                ]
            ]))
    }

    private func addRequests(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v1/notifications/requests", needs: "read:notifications") { call, user in
            let page = try call.parameters.page(default: 40, maximum: 80)
            let found = try await notifications.notificationRequests(of: user)
            let shown = page.part(of: found, \.account.id)
            let oldest = shown.last?.account.id
            return call.respond(
                shown.map(call.entities.notificationRequest), oldest: oldest,
                newest: shown.first?.account.id,
                hasOlder: oldest.map { oldest in found.contains { $0.account.id < oldest } } ?? false)
        }
        routes.on(.get, "/api/v1/notifications/requests/merged", needs: "read:notifications") { call, _ in
            // Accepted notifications appear at once.
            return call.respond(["merged": true])
        }
        routes.on(.get, "/api/v1/notifications/requests/:id", needs: "read:notifications") { call, user in
            let id = try call.id()
            guard
                let found = try await notifications.notificationRequests(of: user).first(where: {
                    $0.account.id == id
                })
            else { throw APIError.noRecord }
            return call.respond(call.entities.notificationRequest(found))
        }
        for (path, isHeard) in [("accept", true), ("dismiss", false)] {
            routes.on(.post, "/api/v1/notifications/requests/\(path)", needs: "write:notifications") { call, user in
                let ids = call.parameters.all("id").compactMap { TupleID($0) }
                try await notifications.answerRequests(of: ids, isHeard: isHeard, as: user)
                return call.respond([:])
            }
            routes.on(.post, "/api/v1/notifications/requests/:id/\(path)", needs: "write:notifications") { call, user in
                try await notifications.answerRequests(of: [try call.id()], isHeard: isHeard, as: user)
                return call.respond([:])
            }
        }
    }
}
