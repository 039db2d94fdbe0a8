import HTTPServer
import MicroblogHTTP
import HTTPTypes
import HummingbirdCore
import Localization
import Microblog
import OutgoingHTTP
import TupleJSON
import TupleSpace
import WebPush

/// Subscriptions to push notifications, for apps that do not run. Each access token has one subscription, which ends with it.
extension MastodonAPI {
    private static let path = "/api/v1/push/subscription"

    /// All kinds of notifications that clients can ask for. Some of them never occur here.
    private static let kinds = [
        "mention", "status", "reblog", "follow", "follow_request", "favourite", "poll", "update", "quote",
        "quoted_update", "admin.sign_up", "admin.report",
    ]

    /// The public key by which push services recognize this cluster. It is empty before there are accounts, and in a program without TLS.
    var pushKey: String { microblog.database.knownSecret.map(Self.pushKey) ?? "" }

    /// - Parameter secret: the cluster's secret.
    static func pushKey(_ secret: [UInt8]) -> String { WebPush(clusterSecret: secret)?.publicKey ?? "" }

    func addPush(to routes: inout Routes) {
        on(&routes, .post, Self.path, needs: "push") { call, user in
            guard let keys = WebPush(clusterSecret: try await microblog.database.clusterSecret()) else {
                throw Self.invalid("This server was built without TLS, and pushes nothing.")
            }
            let (key, secret) = try Self.keys(call.parameters)
            let subscription = PushSubscription(
                session: user.session.digest, endpoint: try Self.endpoint(call.parameters), key: key, secret: secret,
                isStandard: call.parameters.flag("subscription[standard]"), alerts: Self.alerts(call.parameters) ?? [],
                policy: try Self.policy(call.parameters) ?? .all,
                token: try keys.seal(call.context.applicationToken, of: user.session.digest.text),
                origin: call.entities.origin, language: Self.language(call))
            try await microblog.notifications.push(subscription, of: user)
            return call.respond(json(subscription))
        }
        on(&routes, .get, Self.path, needs: "push") { call, user in
            call.respond(json(try current(user)))
        }
        on(&routes, .put, Self.path, needs: "push") { call, user in
            var subscription = try current(user)
            subscription.alerts = Self.alerts(call.parameters) ?? subscription.alerts
            subscription.policy = try Self.policy(call.parameters) ?? subscription.policy
            subscription.language = Self.language(call) ?? subscription.language
            try await microblog.notifications.push(subscription, of: user)
            return call.respond(json(subscription))
        }
        on(&routes, .delete, Self.path, needs: "push") { call, user in
            try await microblog.notifications.push(nil, of: user)
            return call.respond([:])
        }
    }

    private func current(_ user: SignedInUser) throws(APIError) -> PushSubscription {
        guard let subscription = microblog.notifications.pushSubscription(of: user) else {
            throw APIError.noRecord
        }
        return subscription
    }

    private func json(_ subscription: PushSubscription) -> JSON {
        // Some clients store the id in 32 bits.
        let id = Int64(subscription.session.text.prefix(7), radix: 16) ?? 0
        return [
            "id": .int(id), "endpoint": .string(subscription.endpoint), "standard": .bool(subscription.isStandard),
            "alerts": .object(Self.kinds.map { .init($0, .bool(subscription.alerts.contains($0))) }),
            "policy": .string(subscription.policy.rawValue), "server_key": .string(pushKey),
        ]
    }

    // MARK: - What clients send

    private static func invalid(_ sentence: String) -> APIError { APIError(.unprocessableContent, "invalid", sentence) }

    private static func endpoint(_ parameters: Parameters) throws(APIError) -> String {
        let name = "subscription[endpoint]"
        let text = try parameters.required(name)
        guard let url = OutgoingURL(text) else {
            throw invalid(
                "'\(name)' is the address of a push service, such as https://push.example/abc, of at most \(OutgoingURL.byteLimit) bytes."
            )
        }
        if let problem = OutgoingHTTP.problem(with: url) { throw invalid("'\(name)': \(problem).") }
        return text
    }

    private static func keys(_ parameters: Parameters) throws(APIError) -> (key: [UInt8], secret: [UInt8]) {
        let names = ["subscription[keys][p256dh]", "subscription[keys][auth]"]
        guard let key = Secret.bytes(of: try parameters.required(names[0])), WebPush.isKey(key) else {
            throw invalid("'\(names[0])' is a public key on the curve P-256, uncompressed, in base64.")
        }
        guard let secret = Secret.bytes(of: try parameters.required(names[1])), secret.count == PushReceiver.secretBytes
        else { throw invalid("'\(names[1])' has \(PushReceiver.secretBytes) bytes, in base64.") }
        return (key, secret)
    }

    private static func language(_ call: Call) -> String? {
        call.context.request.headers[.acceptLanguage].map { Languages.best(for: $0).code }
    }

    /// Nil if the request names no alerts.
    private static func alerts(_ parameters: Parameters) -> [String]? {
        let named = kinds.filter { parameters["data[alerts][\($0)]"] != nil }
        return named.isEmpty ? nil : named.filter { parameters.flag("data[alerts][\($0)]") }
    }

    private static func policy(_ parameters: Parameters) throws(APIError) -> PushSubscription.Policy? {
        // Some apps send the policy outside `data`.
        guard let text = parameters["data[policy]"] ?? parameters["policy"], !text.isEmpty else { return nil }
        guard let policy = PushSubscription.Policy(rawValue: text) else {
            let known = PushSubscription.Policy.allCases.map(\.rawValue).joined(separator: ", ")
            throw invalid("'data[policy]' is one of \(known).")
        }
        return policy
    }
}
