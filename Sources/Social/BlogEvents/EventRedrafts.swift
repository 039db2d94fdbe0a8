import BlogModel
import BlogStore
import BlogText
import Localization
import TupleSpace

/// Keeps an event's time and place when an app deletes the post and sends a copy. Otherwise, the copy would be a secret poll without them.
package struct EventRedrafts: BlogService {
    package let database: BlogDatabase

    /// Call this before an app deletes an event.
    package func expect(_ plan: EventPlan, by user: SignedInUser) async throws {
        guard clock.now < plan.start.moment else { return }
        let copy = EventPlan(plan.occasion, edition: plan.edition)
        let fields = DeletedEvent.fields(user: user.name, plan: copy)
        let steps: [Transaction.Step] = [
            .takeIfAny(space: BlogSpaces.settings, .init(DeletedEvent.template(of: user.name))),
            .write(fields, to: BlogSpaces.settings, lease: .lasting(RedraftMark.lifetime)),
        ]
        // Deleting must work when the user's share is full.
        try await database.commit(BlogTransaction(for: user, steps).essential)
    }

    /// The plan for a new poll with these options; nil unless it copies an event.
    package func plan(forOptions options: [String], by user: SignedInUser) async throws -> EventPlan? {
        guard EventAnswer.areTitles(options) else { return nil }
        return try await server.read(
            DeletedEvent.template(of: user.name), from: BlogSpaces.settings, timeout: .none, consistency: .linearizable
        ).tuple.flatMap(DeletedEvent.plan)
    }

    /// Call this when the copy is posted, so that the user's next poll is a poll again.
    package func finish(for user: SignedInUser) async {
        await log.attempt(to: "note the copy of an event") {
            try await database.takeAll(DeletedEvent.template(of: user.name), BlogSpaces.settings)
        }
    }
}

extension EventAnswer {
    package static func titles(in language: Language) -> [String] { allCases.map { language($0.title) } }

    /// Whether these are the options that apps get for an event, in any language.
    package static func areTitles(_ options: [String]) -> Bool {
        options.count == allCases.count && Languages.all.contains { titles(in: $0) == options }
    }
}
