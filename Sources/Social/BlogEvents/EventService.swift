import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import BlogTimelines
import TupleSpace
import ZoneInfo

/// An event as one reader sees it.
package struct ShownEvent: Sendable {
    package let status: Status
    package let plan: EventPlan

    package var id: TupleID { status.id }
    package var post: PostContent { status.original.post }
    package var title: String { post.details.eventTitle(in: post.shownText) }

    init?(_ status: Status) {
        guard case .post(let post) = status.content, let plan = post.details.event else { return nil }
        self.status = status
        self.plan = plan
    }
}

/// The little that the frame of a page shows of an event.
package struct NextDate: Equatable, Sendable {
    package let id: TupleID
    package let title: String
    package let plan: EventPlan

    package var start: EventTime { plan.start }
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

    /// The first events that the user has not declined, without those that a filter matches. Only an event's first reader at this
    /// server reads its tuple.
    package func nextDates(of user: SignedInUser, limit: Int) async throws -> [NextDate] {
        let now = clock.now
        let next = index.read { $0.events.agendas.next(of: user.name, at: now, limit: limit) }
        var events: [TitledEvent] = []
        for (id, known) in next.events {
            if let known {
                events.append(known)
            } else if let event = try await posts.timelines.statuses([id], for: user.reader).first.flatMap(
                ShownEvent.init)
            {
                let titled: TitledEvent = (event.title, event.plan, event.status.changed { $0.filters = [] })
                index.read { $0.events.agendas.remember(titled, readAt: next.version) }
                events.append(titled)
            }
        }
        guard !events.isEmpty else { return [] }
        return zip(events, posts.timelines.filtered(events.map(\.status), for: user.name)).compactMap { event, status in
            status.filterTitle(in: .home) == nil ? NextDate(id: status.id, title: event.title, plan: event.plan) : nil
        }
    }

    package func next(of user: SignedInUser) async throws -> NextDate? { try await nextDates(of: user, limit: 1).first }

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

    package func setCancelled(_ isCancelled: Bool, _ id: TupleID, as user: SignedInUser) async throws {
        try await revise(id, saying: nil, as: user) { $0.isCancelled = isCancelled }
    }

    private func revise(
        _ id: TupleID, saying text: String?, as user: SignedInUser, _ change: (inout EventPlan) -> Void
    ) async throws {
        // The last change may have gone to another server.
        try await database.catchUp(.linearizable)
        try await posts.reviseEvent(id, saying: text, as: user) { former in
            var plan = former
            change(&plan)
            let now = clock.now
            try plan.occasion.check(replacing: former.occasion, now: now)
            if plan.start.moment != former.start.moment || former.isCancelled && !plan.isCancelled {
                plan.restartReminders(at: now)
            }
            return plan
        }
    }
}
