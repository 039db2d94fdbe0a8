import TupleSpace

/// The place where an application receives notifications while it does not run. Each session has one. Users can write such tuples themselves, with
/// any content, so a subscription counts only if it is complete and its session exists.
package struct PushSubscription: Equatable, Sendable {
    /// The people whose actions are pushed, by their relation to the user.
    package enum Policy: String, Sendable, CaseIterable {
        case all, followed, follower, none
    }

    package var session: TokenDigest
    /// An address that the application chose. Nobody has checked where it leads.
    package var endpoint: String
    /// The receiver's key and secret, for encryption: see `PushReceiver`.
    package var key: [UInt8]
    package var secret: [UInt8]
    package var isStandard: Bool
    /// The kinds of notifications that are pushed, by their names in the Mastodon API.
    package var alerts: [String]
    package var policy: Policy
    /// The application's access token, encrypted. By it, the application knows whose notification it receives.
    package var token: [UInt8]
    /// The address by which the application knows this site, such as `https://starling.example`.
    package var origin: String
    /// The language of the notifications, such as `de`; nil if the application named none.
    package var language: String?

    package init(
        session: TokenDigest, endpoint: String, key: [UInt8], secret: [UInt8], isStandard: Bool, alerts: [String],
        policy: Policy, token: [UInt8], origin: String, language: String? = nil
    ) {
        self.session = session
        self.endpoint = endpoint
        self.key = key
        self.secret = secret
        self.isStandard = isStandard
        self.alerts = alerts
        self.policy = policy
        self.token = token
        self.origin = origin
        self.language = language
    }

    /// Returns nil also for a record that is longer than any that a server writes.
    package init?(_ record: PersonalRecord) {
        guard record.kind == .push, record.isWellFormed,
            let session = record[.session].text.flatMap(TokenDigest.init),
            let entries = record[.map].entries, let endpoint = entries["endpoint"]?.text,
            let key = entries["key"]?.bytes, let secret = entries["secret"]?.bytes,
            let token = entries["token"]?.bytes, let origin = entries["origin"]?.text,
            let policy = entries["policy"]?.text.flatMap(Policy.init), case .list(let alerts)? = entries["alerts"],
            endpoint.utf8.count + key.count + secret.count + token.count + origin.utf8.count <= 4_096,
            alerts.count <= 32
        else { return nil }
        self.init(
            session: session, endpoint: endpoint, key: key, secret: secret,
            isStandard: entries["standard"] == .bool(true), alerts: alerts.compactMap(\.text), policy: policy,
            token: token, origin: origin, language: entries["language"]?.text)
    }

    package func record(of name: AccountName) -> PersonalRecord {
        let map = Value.map([
            "endpoint": .string(endpoint), "key": .bytes(key), "secret": .bytes(secret),
            "standard": isStandard ? .bool(true) : nil, "alerts": .list(alerts.map { .string($0) }),
            "policy": .string(policy.rawValue), "token": .bytes(token), "origin": .string(origin),
            "language": language.map { .string($0) },
        ])
        return PersonalRecord.push(by: name, session: .string(session.text), map: map)
    }

    /// Finds the subscription of a session, whatever its content.
    package static func template(of session: TokenDigest, by name: AccountName) -> Template {
        PersonalRecord.Kind.push.template(by: name, about: .string(session.text))
    }
}

extension PushSubscription {
    /// The subscriptions that devices left when they signed in earlier. They have no effect, but would count again once the latest one has ended.
    /// - Parameter isEnding: whether a subscription ends now.
    package static func former(
        among all: [(id: TupleID, subscription: PushSubscription)], _ isEnding: (TupleID, PushSubscription) -> Bool
    ) -> [TupleID] {
        let ending = all.filter { isEnding($0.id, $0.subscription) }
        return all.filter { old in
            ending.contains { old.id < $0.id && old.subscription.endpoint == $0.subscription.endpoint }
        }.map(\.id)
    }
}
