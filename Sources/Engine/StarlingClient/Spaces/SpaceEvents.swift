import TupleSpace

/// A change of a tuple.
public struct SpaceEvent<Fields: Sendable>: Sendable {
    public let kind: Event.Kind
    public let id: TupleID
    public let fields: Fields
    /// The position of the event in the log. Save it, and pass it to `events(matching:from:)` to continue after this event.
    public let position: Position
    /// The user who made the change; empty if the user was anonymous.
    public let caller: String
}

/// The events of a space as an asynchronous sequence without gaps or duplicates. It ends when the task is cancelled, or when you leave the loop.
///
/// If a server fails, the sequence continues at another one. The servers keep the last `Limits.eventRingEvents` events. If the position of the
/// sequence is older, perhaps because the reader is too slow, the sequence throws `position-gone`.
///
/// It throws only `Failure`, but declares `any Error`, because Swift 6.3 crashes on typed errors in a `do` whose `catch` has a `where`.
public struct SpaceEvents<Fields: Sendable>: AsyncSequence, Sendable {
    public typealias Element = SpaceEvent<Fields>
    public typealias Failure = any Error

    let space: Space
    let template: TypedTemplate<Fields>
    let start: Position?

    public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(events: self) }

    public struct AsyncIterator: AsyncIteratorProtocol {
        private let events: SpaceEvents
        private var stream: EventStream.AsyncIterator?
        private var batch: ArraySlice<Event> = []

        fileprivate init(events: SpaceEvents) { self.events = events }

        /// Returns nil if the task was cancelled. The first call subscribes.
        public mutating func next(
            isolation actor: isolated (any Actor)? = #isolation
        ) async throws -> SpaceEvent<Fields>? {
            do {
                while batch.isEmpty {
                    if stream == nil { stream = try await events.subscribe().makeAsyncIterator() }
                    guard let next = try await stream?.next(isolation: actor) else { return nil }
                    batch = next.events[...]
                }
            } catch {
                if Task.isCancelled { return nil }
                throw error
            }
            let event = batch.removeFirst()
            let fields = try events.template.fields(of: event.tuple, in: event.space)
            return SpaceEvent(
                kind: event.kind, id: event.tuple.id, fields: fields, position: event.position, caller: event.caller)
        }
    }

    private func subscribe() async throws -> EventStream {
        try await space.store.events(matching: template.template, in: space.name, after: start)
    }
}

extension Space {
    /// Events of tuples that match: writes, takes, returns, replacements and expired leases.
    ///
    ///     for try await event in jobs.events(matching: "resize", .any(Int.self)) where event.kind == .write { … }
    ///
    /// - Parameters:
    ///   - template: the template for the tuples, field by field.
    ///   - position: the sequence begins after this position. Nil means the position at the start of the loop.
    public func events<each Pattern: FieldPattern>(
        matching template: repeat each Pattern, from position: Position? = nil
    ) -> SpaceEvents<(repeat (each Pattern).Matched)> {
        SpaceEvents(space: self, template: TypedTemplate(repeat each template), start: position)
    }
}
