import StarlingClient
import TupleSpace

/// Messages that every subscriber gets in the same order, even if servers fail, or the subscriber is away for less than their lease:
/// docs/programming/recipes.md.
///
///     (topic, text)            with a lease, so that the space does not grow
public struct NewsFeed: Sendable {
    private let space: Space

    public init(_ name: String, in store: any TupleStore) { space = store.space(name) }

    public func publish(_ text: String, on topic: String) async throws {
        try await space.write(topic, text, lease: .seconds(86_400))
    }

    /// Delivers the messages on a topic in order. Save the id of each message that you have processed, and pass it as `last` after a restart.
    /// An event's position would not do: all spaces share one short history, so that of a quiet topic is soon gone.
    public func news(
        on topic: String, after last: TupleID?, _ visit: (String, TupleID) async throws -> Bool
    ) async throws {
        var page = try await space.readAll(topic, .any(String.self), after: last)
        while true {
            for message in page { guard try await visit(message.fields.1, message.id) else { return } }
            guard let next = page.next else { break }
            page = try await space.readAll(topic, .any(String.self), after: next)
        }
        for try await event in space.events(matching: topic, .any(String.self), from: page.position) where event.kind == .write {
            guard try await visit(event.fields.1, event.id) else { return }
        }
    }
}
