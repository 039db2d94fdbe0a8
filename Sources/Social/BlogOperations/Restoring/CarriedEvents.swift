import BlogIndexing
import BlogModel
import BlogStore
import TupleSpace

/// Takes each coming event whole from the later state, with its answers. Otherwise, guests would be reminded of one that was cancelled or moved.
struct CarriedEvents: BlogService {
    struct Event: Equatable, Sendable {
        var stored: StoredTuple
        /// The answers that count, oldest first.
        var answers: [[Value]] = []
    }

    let database: BlogDatabase

    /// The events that end after a time.
    func current(endingAfter time: WallTime) async throws -> [Event] {
        var (cursor, events) = (AgendaCursor(), [Event]())
        repeat {
            for (post, plan) in index.read({ $0.events.plans(endingAfter: time, from: &cursor) }) {
                guard let stored = try await tuple(index.read { $0.limited.tuple(of: post) }) else { continue }
                events.append(Event(stored: stored, answers: try await answers(to: post, plan).map(\.tuple.fields)))
            }
        } while !cursor.isAtStart
        return events
    }

    /// - Parameter keys: of the accounts that belong to the same people as in the later state.
    /// - Returns: also the events that are taken from the later state.
    func changes(toReach events: [Event], at now: WallTime, for keys: Set<String>) async throws -> (
        changes: RestoreService.RightsChanges, posts: [TupleID]
    ) {
        var (changes, posts) = (RestoreService.RightsChanges(), [TupleID]())
        for event in events {
            guard let stored = try await tuple(event.stored.id), let own = Post(stored, in: BlogSpaces.limited),
                var later = Post(event.stored, in: BlogSpaces.limited), let former = own.details.event,
                let plan = later.details.event, now < max(former.closingTime, plan.closingTime)
            else { continue }
            // The next date of a series is a lost post, and a hidden event belongs to a group or an account that may be back.
            guard plan.hasNextDate == former.hasNextDate, !plan.isHidden else { continue }
            posts.append(own.id)
            // The restore has no later pictures.
            later.details.attachments = own.details.attachments
            if later.fields != own.fields {
                changes.updated.append((stored.id, .init(space: later.space, fields: later.fields)))
            }
            let given = try await answers(to: own.id, plan)
            for answer in given where !event.answers.contains(answer.tuple.fields) {
                changes.removed.append((answer.id, .init(space: BlogSpaces.relations, fields: answer.tuple.fields)))
            }
            for fields in event.answers where !given.contains(where: { $0.tuple.fields == fields }) {
                guard let answer = PersonalRecord(fields), keys.contains(answer.by.key) else { continue }
                changes.added.append(.init(space: BlogSpaces.relations, fields: fields))
            }
        }
        return (changes, posts)
    }

    private func tuple(_ id: TupleID?) async throws -> StoredTuple? {
        guard let id else { return nil }
        return try await server.readAll(PostTuple.template, from: BlogSpaces.limited, page: Page(only: id)).tuples
            .first
    }

    private func answers(to post: TupleID, _ plan: EventPlan) async throws -> [StoredTuple] {
        try await database.readAll(Vote.template(post: post), from: BlogSpaces.relations).filter {
            $0.id > plan.askedAfter ?? .zero
        }
    }
}
