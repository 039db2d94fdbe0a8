import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

/// A user's notifications, singly and in groups.
struct NotificationRoutes: APIArea {
    let parts: APIParts

    /// Fixed paths come before paths with an `:id`, which would match them, too.
    func add(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v1/notifications", needs: "read:notifications") { call, user in
            let numbers = await notifications.numbers(of: user.name)
            let selection = try selection(call)
            let found = try await notifications.notifications(
                of: user, only: selection, numbers.ids(try call.parameters.page(default: 40, maximum: 80)))
            let (oldest, newest) = (found.last?.notification.id, found.first?.notification.id)
            return call.respond(
                found.map { call.entities.notification($0, numbers, Self.types(call), fallback(call)) },
                oldest: oldest.map(numbers.number), newest: newest.map(numbers.number),
                hasOlder: try await notifications.hasNotifications(before: oldest, of: user, selection))
        }
        routes.on(.get, "/api/v1/notifications/unread_count", needs: "read:notifications") { call, user in
            let count = await notifications.unread.count(
                of: user, only: try selection(call), upTo: Self.countLimit(call))
            return call.respond(["count": .count(count)])
        }
        routes.on(.get, "/api/v1/notifications/:id", needs: "read:notifications") { call, user in
            let numbers = await notifications.numbers(of: user.name)
            guard let id = numbers.id(of: try call.id().rawValue),
                let found = try await notifications.notice(near: id, for: user.reader)
            else {
                throw APIError.noRecord
            }
            return call.respond(call.entities.notification(found, numbers, Self.types(call), fallback(call)))
        }
        for version in ["v1", "v2"] {
            routes.on(.post, "/api/\(version)/notifications/clear", needs: "write:notifications") { call, user in
                try await notifications.clearNotifications(of: user)
                return call.respond([:])
            }
        }
        routes.on(.post, "/api/v1/notifications/:id/dismiss", needs: "write:notifications") { call, user in
            let numbers = await notifications.numbers(of: user.name)
            if let id = numbers.id(of: try call.id().rawValue) {
                try await notifications.dismissNotification(id, of: user)
            }
            return call.respond([:])
        }
        addNotificationGroups(to: &routes)
    }

    private static func countLimit(_ call: Call) -> Int {
        min(max(call.parameters.hint("limit") ?? 100, 1), 1_000)
    }

    private static func types(_ call: Call) -> AppTypes.Selection {
        .init(
            types: call.parameters.all("types"), excluding: call.parameters.all("exclude_types"),
            takesFallbacks: call.parameters.has("supported_types"))
    }

    private func selection(_ call: Call) throws -> NotificationSelection {
        var selection = NotificationSelection()
        selection.kinds = Self.types(call).kinds
        // If the account does not exist, use the empty name, which nobody has.
        selection.from = try call.parameters.id("account_id").map { accounts.account($0)?.name ?? "" }
        // Apps show a request by asking for the notifications from its account.
        selection.includingFiltered = call.parameters.flag("include_filtered") || selection.from != nil
        return selection
    }

    // MARK: - Groups

    private func addNotificationGroups(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v2/notifications", needs: "read:notifications") { call, user in
            let accounts = call.parameters["expand_accounts"] ?? "full"
            guard ["full", "partial_avatars"].contains(accounts) else {
                throw APIError(
                    .unprocessableContent, "invalid",
                    "'expand_accounts' is full or partial_avatars, and not '\(accounts.prefix(32))'")
            }
            let numbers = await notifications.numbers(of: user.name)
            let selection = try selection(call)
            let found = try await notifications.notificationGroups(
                of: user, only: selection, together: Self.grouped(call),
                numbers.ids(try call.parameters.page(default: 40, maximum: 80)))
            return call.respond(
                call.entities.notificationGroups(
                    found.groups, numbers, Self.types(call), fallback(call), isPartial: accounts != "full"),
                oldest: found.oldest.map(numbers.number), newest: found.newest.map(numbers.number),
                hasOlder: try await notifications.hasNotifications(before: found.oldest, of: user, selection))
        }
        routes.on(.get, "/api/v2/notifications/unread_count", needs: "read:notifications") { call, user in
            let count = await notifications.unread.count(
                of: user, only: try selection(call), together: Self.grouped(call),
                upTo: Self.countLimit(call))
            return call.respond(["count": .count(count)])
        }
        routes.on(.get, "/api/v2/notifications/:key", needs: "read:notifications") { call, user in
            let (key, numbers) = await groupKey(call, user)
            guard let group = try await notifications.notificationGroup(key, of: user) else {
                throw APIError.noRecord
            }
            return call.respond(call.entities.notificationGroups([group], numbers, Self.types(call), fallback(call)))
        }
        routes.on(.get, "/api/v2/notifications/:key/accounts", needs: "read:notifications") { call, user in
            let accounts = notifications.accounts(ofGroup: await groupKey(call, user).key, of: user)
            return call.respond(call.entities.unpaged(accounts))
        }
        routes.on(.post, "/api/v2/notifications/:key/dismiss", needs: "write:notifications") { call, user in
            try await notifications.dismissNotifications(ofGroup: await groupKey(call, user).key, of: user)
            return call.respond([:])
        }
    }

    /// Reads the key of a group from the path.
    private func groupKey(_ call: Call, _ user: SignedInUser) async -> (key: String, numbers: NotificationNumbers) {
        let numbers = await notifications.numbers(of: user.name)
        return (numbers.key(ofGroup: call.context.parameter("key")), numbers)
    }

    /// The texts for kinds of notifications that the app does not know. Nil if it does not ask for them.
    private func fallback(_ call: Call) -> NotificationFallback? {
        guard call.parameters.has("supported_types") else { return nil }
        let say = Languages.best(for: call.context.request.headers[.acceptLanguage] ?? "")
        return NotificationFallback(known: Set(call.parameters.all("supported_types")), say: say)
    }

    /// The kinds of notifications that the client shows in groups.
    private static func grouped(_ call: Call) -> Set<NotificationKind> {
        let named = call.parameters.all("grouped_types")
        return NotificationKind.grouped.filter { named.isEmpty || named.contains($0.apiName) }
    }
}
