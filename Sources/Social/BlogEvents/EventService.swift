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
    package var title: String { post.details.eventTitle(in: post.ownText) }

    init?(_ status: Status) {
        guard case .post(let post) = status.content, let plan = post.details.event else { return nil }
        self.status = status
        self.plan = plan
    }
}

/// Reads, lists, changes and cancels events. `PostService` publishes them, and takes their answers as votes.
package struct EventService: BlogService {
    /// The most events that a group lists.
    package static let listed = 100

    package let database: BlogDatabase
    private let posts: PostService

    package init(database: BlogDatabase, posts: PostService) {
        self.database = database
        self.posts = posts
    }

    package var areOffered: Bool { database.offers(.events) }
    package var areCorrected: Bool { database.offers(.eventCorrections) }
    package var redrafts: EventRedrafts { EventRedrafts(database: database) }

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

    /// - Parameter url: the address of the event's page.
    package func calendarFile(of event: ShownEvent, at url: String) -> String {
        let post = event.post
        let changed = max(clock.time(of: post.edited ?? event.id), event.plan.corrected ?? .epoch)
        // The number of edits alone would go back with a restore, and two edits can be in the same second.
        let edits = index.read { $0.claims.newestEdits(of: event.id, upTo: 1_000).count }
        return CalendarFile(
            plan: event.plan, title: event.title, description: post.details.withoutMarkup(post.ownText),
            uid: "starling-\(event.status.account.id)-\(event.id)", url: url, changed: changed,
            sequence: Int(changed.since(clock.time(of: event.id)).wholeSeconds) + edits
                + (event.plan.corrected == nil ? 0 : 1)
        ).text
    }

    // MARK: - Changing

    /// The answers stay, and a cancelled event stays cancelled.
    package func change(_ id: TupleID, to new: EventPlan, saying text: String, as user: SignedInUser) async throws {
        try await revise(id, saying: text, as: user) { plan in
            let former = plan.occasion.zone == new.occasion.zone ? plan.edition : nil
            plan.edition = (areCorrected ? new.edition?.orNewer(former) : nil) ?? former
            plan.occasion = new.occasion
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
        let post = try await event(id, for: user.reader).post
        try await posts.edit(id, text ?? post.ownText, post.details, as: user) { former in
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
