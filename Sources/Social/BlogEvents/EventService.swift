import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import BlogTimelines
import Localization
import TupleSpace
import ZoneInfo

/// An event as one reader sees it.
package struct ShownEvent: Sendable {
    package let status: Status
    package let plan: EventPlan

    package var id: TupleID { status.id }
    package var post: PostContent { status.original.post }
    package var title: String { post.details.eventTitle(in: post.shownText) }
    /// The reader's answer.
    package var answer: EventAnswer? { post.results?.ownChoices.first.flatMap(EventAnswer.init(rawValue:)) }

    /// Whether the reader is the event's author, or owns its group.
    package func isOrganized(by name: AccountName) -> Bool {
        !post.readerState[.isKeptByGroup] && (status.account.name == name || post.readerState[.isInOwnedGroup])
    }

    init?(_ status: Status) {
        guard case .post(let post) = status.content, let plan = post.details.event else { return nil }
        self.status = status
        self.plan = plan
    }
}

/// Reads, lists, changes and cancels events. `PostService` publishes them, and takes their answers as votes.
package struct EventService: BlogService {
    /// The most events that an agenda lists.
    package static let listed = 100

    package let database: BlogDatabase
    private let posts: PostService

    package init(database: BlogDatabase, posts: PostService) {
        self.database = database
        self.posts = posts
    }

    package var calendars: Calendars { Calendars(database: database, timelines: posts.timelines) }

    // MARK: - Reading

    package func event(_ id: TupleID, for reader: Reader?) async throws -> ShownEvent {
        guard let event = ShownEvent(try await posts.timelines.status(id, for: reader)) else { throw BlogError.noPost }
        return event
    }

    /// An event that the user may change.
    package func organized(_ id: TupleID, by user: SignedInUser) async throws -> ShownEvent {
        let event = try await event(id, for: user.reader)
        if event.post.readerState[.isKeptByGroup] { throw BlogError.keptByGroup }
        guard event.isOrganized(by: user.name) else {
            throw BlogError(.notAllowed, "Only the author and the group’s owners can do that.")
        }
        return event
    }

    /// The events that have not ended, by their start.
    package func next(inTopic topic: String, for reader: Reader, limit: Int = listed) async throws -> [ShownEvent] {
        let now = clock.now
        let starts = index.read { state in
            state.events.posts(inTopic: topic, from: now, for: reader, limit: Self.listed).map {
                (state.details(of: $0)?.event?.start.moment ?? now, $0)
            }
        }
        guard !starts.isEmpty else { return [] }
        let ids = starts.sorted { $0 < $1 }.prefix(limit).map(\.1)
        return try await posts.timelines.statuses(ids, for: reader).compactMap(ShownEvent.init)
    }

    /// The same for all the user's groups, with the other events that they have answered.
    package func agenda(of user: SignedInUser) async throws -> [ShownEvent] {
        let ids = index.read { $0.events.agendas.events(of: user.name, from: clock.now) }.prefix(Self.listed).map(
            \.post)
        return try await posts.timelines.statuses(ids, for: user.reader).compactMap(ShownEvent.init)
    }

    /// These events and the other weeks of their series, by their start.
    package func dates(of events: [ShownEvent]) -> [AgendaDate] { AgendaDate.all(of: events, in: database) }

    /// The first dates that are neither cancelled nor declined, without the events that a filter matches.
    package func nextDates(of user: SignedInUser, limit: Int) async throws -> [NextDate] {
        try await NextDates(database: database, timelines: posts.timelines).first(limit, of: user)
    }

    package func next(of user: SignedInUser) async throws -> NextDate? { try await nextDates(of: user, limit: 1).first }

    /// When an event, or a post with its news, is of no use any more. Nil for any other post.
    package func expiry(of post: TupleID) -> WallTime? { index.read { $0.events.expiry(of: post) } }

    /// The time zone of a topic's latest event.
    package func usualZone(inTopic topic: String, for reader: Reader) -> String? {
        index.read { state in
            let latest = state.events.posts(inTopic: topic, from: .epoch, latestFirst: true, for: reader, limit: 1)
            return latest.first.flatMap { state.details(of: $0)?.event?.occasion.zone }
        }
    }

    /// The people who gave each answer, by its raw value.
    package func names(answering event: ShownEvent, for user: SignedInUser) -> [[Account]] {
        index.read { $0.events.names(in: event.id, for: user.name, upTo: .max) }
    }

    package func unanswered(_ event: ShownEvent, for user: SignedInUser) -> [Account] {
        index.read { $0.events.unanswered(event.id, for: user.name) }
    }

    // MARK: - Changing

    /// The answers stay unless the day changes, and a cancelled event stays cancelled.
    /// - Parameter text: nil keeps the words, as an owner of the event's group must.
    package func change(_ id: TupleID, to new: EventPlan, saying text: String?, as user: SignedInUser) async throws {
        try await revise(id, saying: text, as: user) { plan in
            let former = plan.occasion.zone == new.occasion.zone ? plan.edition : nil
            plan.edition = new.edition?.orNewer(former) ?? former
            plan.change(to: new.occasion)
        }
    }

    package func setCancelled(_ isCancelled: Bool, _ id: TupleID, because reason: String = "", as user: SignedInUser)
        async throws
    {
        let reason = try checked(reason)
        try await revise(id, saying: nil, as: user) { isCancelled ? $0.cancel(because: reason) : $0.reinstate() }
    }

    /// Cancels and reinstates dates of a weekly event in one change, of which people hear once.
    /// - Parameters:
    ///   - isCancelled: the new state of the post's own date; nil keeps it.
    ///   - days: the new states of some `EventPlan.laterDays`.
    package func setCancelled(
        _ isCancelled: Bool?, andLater days: [UInt64: Bool], _ id: TupleID, because reason: String,
        as user: SignedInUser
    ) async throws {
        let reason = try checked(reason)
        try await revise(id, saying: nil, as: user) { plan in
            guard let due = plan.nextDateDue, clock.now < due else { throw BlogError.notNewestDate }
            guard days.keys.allSatisfy(plan.laterDays.contains) else {
                throw BlogError(.invalid, "Choose among the next \(EventPlan.shownWeeks) dates of this event.")
            }
            plan.setDays(off: Set(days.filter(\.value).keys), on: Set(days.filter { !$0.value }.keys), because: reason)
            if let isCancelled { isCancelled ? plan.cancel(because: reason) : plan.reinstate() }
        }
    }

    /// Sends the reminder now to the people who have not answered, or have answered *Maybe*.
    package func chase(_ id: TupleID, as user: SignedInUser) async throws {
        try await database.catchUp(.linearizable)
        try await posts.annotateEvent(id, as: user) { plan in
            let now = clock.now
            guard !plan.isCancelled else { throw BlogError(.invalid, "This event is cancelled.") }
            guard now < plan.closingTime else {
                throw BlogError(.invalid, "This event has begun, so answers can no longer change.")
            }
            guard !plan.wasChased(withinIntervalBefore: now) else {
                throw BlogError(.invalid, "They have been reminded. You can do that once in 24 hours.")
            }
            plan.chase = .init(at: now, by: user.name)
        }
    }

    private func checked(_ reason: String) throws(BlogError) -> String {
        if let problem = DaysOff.problem(reason: reason) { throw BlogError(.invalid, problem) }
        return PostRules.plain(title: reason)
    }

    private func revise(
        _ id: TupleID, saying text: String?, as user: SignedInUser, _ change: (inout EventPlan) throws -> Void
    ) async throws {
        // The last change may have gone to another server.
        try await database.catchUp(.linearizable)
        try await posts.reviseEvent(id, saying: text, as: user) { former in
            var plan = former
            try change(&plan)
            let now = clock.now
            try plan.occasion.check(replacing: former.occasion, now: now)
            if plan.start.moment != former.start.moment || former.isCancelled && !plan.isCancelled {
                plan.restartReminders(at: now)
            }
            return plan
        }
    }
}

extension BlogError {
    package static let notNewestDate = BlogError(
        .conflict, "This is not the newest date of a weekly event. You find that one under Events.")
}
