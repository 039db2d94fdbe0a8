import Microblog
import MicroblogHTTP
import OutgoingHTTP
import TupleSpace
import WebPush

/// A notification on its way to one device.
struct PushedNotification: Sendable {
    var notification: BlogNotification
    var user: AccountName
    var subscription: TupleID
}

/// The message for a device, or the reason why there is none.
enum PushDraft: Sendable {
    case message(OutgoingRequest)
    /// The subscription is gone, or asks for other kinds of notifications. That stays so: a changed subscription gets only later notifications.
    case notAskedFor
    /// The user does not want this notification, or its content is gone. This may change, but by then the notification is old.
    case unwanted
}

/// Writes the messages that are pushed.
final class PushWriter: ServiceUser {
    let microblog: Microblog
    private let sources: EntitySources

    init(microblog: Microblog) {
        self.microblog = microblog
        sources = EntitySources(microblog: microblog)
    }

    func draft(_ push: PushedNotification) async -> PushDraft {
        let name = push.user
        guard
            let subscription = notifications.pushSubscriptions(of: name).first(where: {
                $0.id == push.subscription
            })?.subscription,
            let endpoint = OutgoingURL(subscription.endpoint),
            let keys = secrets.knownCurrent.flatMap(WebPush.init)
        else { return .notAskedFor }
        guard let notice = await notice(push.notification, for: name, subscription.policy) else { return .unwanted }
        if notice.report != nil, !notifications.hearsOfReports(subscription) { return .notAskedFor }
        guard let type = AppTypes.pushed(notice.notification.kind, alerts: subscription.alerts) else {
            return .notAskedFor
        }
        // After a restore, the token is unknown until the app asks again. The device can still show the message's title and text.
        let token = await log.attempt(to: "read an app's token for a push message") {
            try await pushTokens.open(subscription) ?? ""
        }
        // Without a language from the app, use the one in which the person posts.
        let language = subscription.language ?? accounts.preferences(of: name).language ?? ""
        let numbers = await notifications.numbers(of: name)
        let text = PushText(
            notice, type: type, number: numbers.number(of: notice.notification.id), token: token ?? "",
            Entities(
                sources: sources, origin: subscription.origin, reader: .member(name),
                signer: sessions.knownUser(by: subscription.session)),
            in: Languages.best(for: language))
        let receiver = PushReceiver(
            endpoint: endpoint, key: subscription.key, secret: subscription.secret, isStandard: subscription.isStandard)
        let bytes = text.bytes
        guard bytes.count <= WebPush.textBytes,
            let message = try? keys.request(
                bytes, named: "\(push.subscription) \(push.notification.sharedID)", to: receiver,
                from: OutgoingURL(subscription.origin), now: clock.now.seconds,
                handling: handling(of: push.notification))
        else { return .notAskedFor }
        return .message(message)
    }

    /// News of an event is urgent, and expires with the event.
    private func handling(of notification: BlogNotification) -> WebPush.Handling {
        let kind = notification.kind
        guard kind.has(.isAboutEvent) || kind.has(.isNewPost) || kind == .mention || kind == .update else {
            return WebPush.Handling()
        }
        let post: TupleID? =
            if case .event(_, let key, _)? = notifications.accountNotice(notification) {
                TupleID(key)
            } else {
                notification.post
            }
        guard let end = post.flatMap(microblog.events.expiry) else {
            return WebPush.Handling(isUrgent: kind.has(.isAboutEvent))
        }
        return WebPush.Handling(isUrgent: true, seconds: end.since(clock.now).wholeSeconds)
    }

    /// Nil if the user does not want the notification, or has read it meanwhile.
    private func notice(
        _ notification: BlogNotification, for name: AccountName, _ policy: PushSubscription.Policy
    ) async -> ShownNotification? {
        let notices = await notifications.notices(causedBy: .notified(name, notification))
        guard let notice = notices.first(where: { $0.user == name && isWanted($0.notice, by: name, policy) })?.notice
        else { return nil }
        return notifications.unread.among([notice.notification], of: name).isEmpty ? nil : notice
    }

    private func isWanted(_ notice: ShownNotification, by name: AccountName, _ policy: PushSubscription.Policy) -> Bool
    {
        if notice.notification.kind.has(.ignoresPushPolicy) { return policy != .none }
        let relationship = relationships.relationship(of: name, to: notice.account.name)
        return switch policy {
        case .all: true
        case .followed: relationship.isFollowing
        case .follower: relationship.isFollowedBy
        case .none: false
        }
    }
}
