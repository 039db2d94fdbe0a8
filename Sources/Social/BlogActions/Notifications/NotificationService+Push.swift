import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import TupleSpace

/// Push notifications for applications that do not run: who wants them, and which server sends them.
extension NotificationService {
    /// The subscription of the user's current session.
    package func pushSubscription(of user: SignedInUser) -> PushSubscription? {
        let records = index.read { $0.people.records(.push, of: user.name) }
        return records.sorted { $0.key > $1.key }.compactMap { PushSubscription($0.value) }
            .first { $0.session == user.session.digest }
    }

    package typealias StoredSubscription = (id: TupleID, subscription: PushSubscription)

    /// The subscriptions to which the user's notifications go, newest first, each with its tuple's id.
    package func pushSubscriptions(of name: AccountName) -> [StoredSubscription] {
        index.read { $0.settings.isPaused(name) } ? [] : Self.latest(validPushSubscriptions(of: name))
    }

    /// All subscriptions of existing sessions, newest first.
    private func validPushSubscriptions(of name: AccountName) -> [StoredSubscription] {
        index.read { state in
            let records = state.people.records(.push, of: name)
            return records.sorted { $0.key > $1.key }.compactMap { id, record -> StoredSubscription? in
                guard let subscription = PushSubscription(record),
                    let session = state.accounts.session(for: subscription.session),
                    session.name == name, session.scopes.allow("push")
                else { return nil }
                return (id, subscription)
            }
        }
    }

    /// Drops all but the latest subscription of each session and of each device. The endpoint names the device. After a device has signed in again,
    /// it has a new session, and must not be notified twice. All subscriptions are of one user: a browser has one endpoint for all accounts, and each
    /// account is notified.
    ///
    /// The limit drops the oldest. Few people sign out before they delete an app, and apps that are still in use subscribe again now and then.
    /// - Parameter all: the newest first.
    private static func latest(_ all: [StoredSubscription]) -> [StoredSubscription] {
        var found: [StoredSubscription] = []
        for (id, new) in all where found.count < BlogLimits.pushSubscriptions {
            let isKnown = found.contains { $1.session == new.session || $1.endpoint == new.endpoint }
            if !isKnown { found.append((id, new)) }
        }
        return found
    }

    /// Replaces the subscription of the user's session; nil ends it.
    package func push(_ subscription: PushSubscription?, of user: SignedInUser) async throws {
        guard let subscription else {
            try await database.check(user)
            return try await database.endPush(of: user.session.digest, by: user.name)
        }
        let former = validPushSubscriptions(of: user.name)
        let kept = Set(Self.latest([(TupleID(.max), subscription)] + former).map(\.subscription.session))
        let gone = [user.session.digest] + former.map(\.subscription.session).filter { !kept.contains($0) }
        // If there are more, the others stay without effect.
        let taken = gone.prefix(Limits.fewSteps - 1).map { session in
            Transaction.Step.takeIfAny(
                space: BlogSpaces.own, .init(PushSubscription.template(of: session, by: user.name)))
        }
        try await database.commit(BlogTransaction(as: user, taken + [subscription.record(of: user.name).written]))
    }

    /// Ends a subscription after the push service has reported that the device is gone.
    package func endPush(_ id: TupleID, of name: AccountName) async throws {
        let former = index.read { $0.ownRecords.formerPush(of: name) { other, _ in other == id } }
        for id in [id] + former { _ = try await server.take(id, from: BlogSpaces.own) }
    }

    // MARK: - Which server sends it

    /// How long servers remember that a notification was sent. Stop trying to send it before then. Otherwise it could be sent twice.
    package static let sentPushMemory = TimeSpan.minutes(10)

    /// Recent notifications that may still have to be sent, for users with a push subscription. Like `BlogChange.notified`, it includes those that
    /// the user does not want, so that the caller can record that they are not to be sent.
    package func notificationsToPush(now: WallTime) -> [(name: AccountName, notification: BlogNotification)] {
        // The site before a restore may have sent its notifications later.
        let earliest = clock.firstID(at: max(now - Self.sentPushMemory / 2, index.read(\.lastRestore)))
        return index.read { state in
            state.people.all.lazy.filter { !($0.records[.push] ?? [:]).isEmpty }.flatMap { person in
                person.notifications[person.notifications.position(of: NotificationID(earliest).next)...].map {
                    (person.name, state.notificationFeed.notification($0))
                }
            }
        }
    }

    /// The work of sending a notification to the device of a subscription for the first time.
    /// - Parameter notification: its `sharedID`.
    package func claim(toPush notification: NotificationID, to subscription: TupleID) -> Claim {
        Claim(.push(subscription: .id(subscription), notification: .id(notification.tuple)), of: database)
    }

    // MARK: - Notifications that push services want later

    /// The notifications that are due, as this server knows them.
    package func postponedPushes(dueBy now: WallTime) async throws -> [PostponedPush] {
        try await database.readAll(PostponedPush.template(dueBy: now), from: BlogSpaces.settings).compactMap {
            PostponedPush($0.tuple.fields)
        }
    }

    /// Why no more notifications of this user can be postponed; nil if the limit is not reached.
    package func problem(postponingFor user: AccountName) async throws -> String? {
        let limits: [(AccountName?, Int)] = [
            (nil, BlogLimits.postponedPushes), (user, BlogLimits.postponedPushesPerPerson),
        ]
        for (name, limit) in limits {
            let template = PostponedPush.template(of: name)
            let waiting = try await server.count(template, in: BlogSpaces.settings, consistency: .local)
            guard waiting.count >= limit else { continue }
            let whose = name.map { " of \($0)" } ?? ""
            return "\(limit) notifications\(whose) wait for push services, which is the limit"
        }
        return nil
    }

    /// Ends this server's claim, and leaves the notification to any server that is there when it is due.
    /// - Returns: false if the claim had expired.
    package func postpone(_ push: PostponedPush, after claim: Claim) async throws -> Bool {
        try await claim.finish(
            rememberedFor: Self.sentPushMemory.duration, [push.written(at: clock.now)])
    }

    /// Changes a postponed notification; nil removes it.
    /// - Returns: false if another server has changed it.
    package func replace(_ old: PostponedPush, by new: PostponedPush?) async throws -> Bool {
        let guarded = Transaction.Guard.take(space: BlogSpaces.settings, .init(old.template))
        let steps = new.map { [$0.written(at: clock.now)] } ?? []
        return try await database.submit(BlogTransaction(if: guarded, steps)) != nil
    }

    /// The user's notification with this `sharedID`; nil if it is gone.
    package func notification(_ sharedID: NotificationID, of name: AccountName) -> BlogNotification? {
        index.read { state in
            let all = state.person(name)?.notifications
            return all?.lazy.map(state.notificationFeed.notification).last { $0.sharedID == sharedID }
        }
    }
}

extension NotificationService {
    /// Whether a device may get push messages about reports. A moderator's browser may not while a required second factor is missing.
    package func hearsOfReports(_ subscription: PushSubscription) -> Bool {
        index.user(by: subscription.session)?.reader.hearsOfReports ?? false
    }
}

extension NotificationService {
    /// The problems of all servers, as this server knows them.
    package func pushProblems() async throws -> [PushProblem] {
        let page = Page(limit: 100, order: .newest)
        let found = try await server.readAll(
            PushProblem.template, from: BlogSpaces.settings, page: page, consistency: .local)
        return found.tuples.compactMap { PushProblem($0.tuple.fields) }
    }

    package func remember(_ problem: PushProblem) async throws {
        let steps: [Transaction.Step] = [
            .takeIfAny(space: BlogSpaces.settings, .init(problem.template)),
            .write(problem.fields, to: BlogSpaces.settings, lease: .lasting(PushProblem.lifetime)),
        ]
        try await database.submit(BlogTransaction(steps))
    }

    package func forget(_ problem: PushProblem) async throws {
        let steps = [Transaction.Step.takeIfAny(space: BlogSpaces.settings, .init(problem.template))]
        try await database.submit(BlogTransaction(steps))
    }
}
