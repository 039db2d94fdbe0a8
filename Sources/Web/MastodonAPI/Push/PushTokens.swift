import HTTPMessages
import HTTPServer
import Microblog
import TupleSpace
import WebPush

/// Encrypts the access tokens in push subscriptions, with the site's secret and the `PushTokenKey`.
struct PushTokens: ServiceUser {
    let microblog: Microblog
    private var key: PushTokenKey { microblog.pushTokenKey }

    func seal(_ token: String, of session: TokenDigest) async throws -> [UInt8] {
        let secret = try await secrets.current()
        // A browser's subscription has no token, so it need not depend on the servers' keys.
        let further = key.isUsed && !token.isEmpty ? try await key.required() : []
        guard let keys = WebPush(clusterSecret: secret + further) else {
            throw APIError(.internalServerError, "internal", "OpenSSL could not derive the keys for push messages")
        }
        return try keys.seal(token, of: session.text)
    }

    /// Nil if the token was sealed with a key that this server does not have.
    func open(_ subscription: PushSubscription) async throws -> String? {
        if let further = try await key.known(), let token = open(subscription, further) { return token }
        return open(subscription, [])
    }

    private func open(_ subscription: PushSubscription, _ further: [UInt8]) -> String? {
        secrets.knownCurrent.flatMap { WebPush(clusterSecret: $0 + further) }?
            .open(subscription.token, of: subscription.session.text)
    }

    /// Stores an app's token again if the site has lost it, as it does in a restore. The request that shows the token succeeds in any case.
    func learn(_ token: String, of user: SignedInUser) async {
        guard key.isUsed, let subscription = notifications.pushSubscription(of: user) else { return }
        await log.attempt(to: "store an app's token for push messages") {
            if try await open(subscription) == nil { try await store(token, in: subscription, of: user.name) }
        }
    }

    /// Shares the key with new members, and protects the tokens that release 0.2.0 stored. Runs until the task is cancelled.
    func maintain(every pause: Duration) async {
        var isUpgraded = false
        // No event tells of new members, or of a new feature level.
        while (try? await Task.sleep(for: pause)) != nil {
            guard key.isUsed, view.isServing else { continue }
            await log.attempt(to: "protect the tokens for push messages") {
                try await key.share()
                if !isUpgraded { try await upgrade() }
                isUpgraded = true
            }
        }
    }

    private func upgrade() async throws {
        for (name, subscription) in notifications.allPushSubscriptions() {
            guard let token = open(subscription, []), !token.isEmpty else { continue }
            try await store(token, in: subscription, of: name)
        }
    }

    private func store(_ token: String, in subscription: PushSubscription, of name: AccountName) async throws {
        let sealed = try await seal(token, of: subscription.session)
        try await notifications.replaceToken(of: subscription, by: sealed, for: name)
    }
}

extension ServiceUser {
    var pushTokens: PushTokens { PushTokens(microblog: microblog) }
}
