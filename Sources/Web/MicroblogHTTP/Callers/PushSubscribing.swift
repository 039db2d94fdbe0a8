import Microblog

/// Makes the push subscriptions of sessions. Apps and the page subscribe with the same parameters.
package protocol PushSubscribing: Sendable {
    /// The public key by which push services recognize this cluster; nil before there are accounts.
    var serverKey: String? { get }

    /// Returns a subscription to all notifications, which is not stored yet.
    /// - Parameter token: the app's access token. It is empty for the page.
    func subscription(_ parameters: Parameters, of user: SignedInUser, token: String, origin: String) async throws
        -> PushSubscription
}
