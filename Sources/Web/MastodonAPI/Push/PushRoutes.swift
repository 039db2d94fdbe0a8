import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleJSON
import TupleSpace

/// Subscriptions to push notifications, for apps that do not run. Each access token has one subscription, which ends
/// with it.
struct PushRoutes: APIArea {
    private static let path = "/api/v1/push/subscription"

    let parts: APIParts
    private var subscriber: PushSubscriber { PushSubscriber(microblog: microblog) }

    func add(to routes: inout APIRoutes) {
        routes.on(.post, Self.path, needs: "push") { call, user in
            var subscription = try await subscriber.subscription(
                call.parameters, of: user, token: call.context.applicationToken, origin: call.entities.origin)
            subscription.alerts = Self.alerts(call.parameters) ?? []
            subscription.policy = try Self.policy(call.parameters) ?? .all
            subscription.language = Self.language(call)
            try await notifications.push(subscription, of: user)
            return call.respond(json(subscription))
        }
        routes.on(.get, Self.path, needs: "push") { call, user in
            await pushTokens.learn(call.context.applicationToken, of: user)
            return call.respond(json(try current(user)))
        }
        routes.on(.put, Self.path, needs: "push") { call, user in
            var subscription = try current(user)
            subscription.alerts = Self.alerts(call.parameters) ?? subscription.alerts
            subscription.policy = try Self.policy(call.parameters) ?? subscription.policy
            subscription.language = Self.language(call) ?? subscription.language
            try await notifications.push(subscription, of: user)
            return call.respond(json(subscription))
        }
        routes.on(.delete, Self.path, needs: "push") { call, user in
            try await notifications.push(nil, of: user)
            return call.respond([:])
        }
    }

    private func current(_ user: SignedInUser) throws(APIError) -> PushSubscription {
        guard let subscription = notifications.pushSubscription(of: user) else {
            throw APIError.noRecord
        }
        return subscription
    }

    private func json(_ subscription: PushSubscription) -> JSON {
        // Some clients store the id in 32 bits.
        let id = Int64(subscription.session.text.prefix(7), radix: 16) ?? 0
        return [
            "id": .int(id), "endpoint": .string(subscription.endpoint), "standard": .bool(subscription.isStandard),
            "alerts": .object(AppTypes.alerts.map { .init($0, .bool(subscription.alerts.contains($0))) }),
            "policy": .string(subscription.policy.rawValue), "server_key": .string(secrets.knownPushKey ?? ""),
        ]
    }

    // MARK: - What clients send

    private static func language(_ call: Call) -> String? {
        call.context.request.headers[.acceptLanguage].map { Languages.best(for: $0).code }
    }

    /// Nil if the request names no alerts.
    private static func alerts(_ parameters: Parameters) -> [String]? {
        let named = AppTypes.alerts.filter { parameters["data[alerts][\($0)]"] != nil }
        let wanted = named.filter { parameters.flag("data[alerts][\($0)]") }
        let lacksSwitch = wanted.contains("mention") && !named.contains("status")
        return named.isEmpty ? nil : wanted + (lacksSwitch ? [AppTypes.groupAlert] : [])
    }

    private static func policy(_ parameters: Parameters) throws(APIError) -> PushSubscription.Policy? {
        // Some apps send the policy outside `data`.
        guard let text = parameters["data[policy]"] ?? parameters["policy"], !text.isEmpty else { return nil }
        guard let policy = PushSubscription.Policy(rawValue: text) else {
            let known = PushSubscription.Policy.allCases.map(\.rawValue).joined(separator: ", ")
            throw APIError(.unprocessableContent, "invalid", "'data[policy]' is one of \(known).")
        }
        return policy
    }
}
