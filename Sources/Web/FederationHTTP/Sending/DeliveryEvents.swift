import Federation
import Microblog
import Synchronization

/// The events that a `DeliveryRound` gets from its tasks. It reads all events that have gathered at once.
final class DeliveryEvents: Sendable {
    enum Event: Sendable {
        case news(OutgoingChange)
        /// This server was too busy to read all changes of the outbox.
        case newsEnded
        /// One of a task's inboxes has responded.
        case reached(DeliveryScheduler.DeliveryTask, InboxReceipt)
        case finished(DeliveryScheduler.DeliveryTask, DeliveryOutcome)
        /// A task has left its other inboxes to the next round.
        case interrupted
        /// - Parameter isOurs: whether this server still has the claim; nil if the cluster did not respond.
        case recorded(isOurs: Bool?)
        /// This server stops.
        case stop
    }

    /// Whether the round is ending, so that tasks must begin no further request.
    let isEnding = Atomic(false)
    private let events = Mutex<[Event]>([])
    private let signals: AsyncStream<Void>
    private let source: AsyncStream<Void>.Continuation

    init() { (signals, source) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1)) }

    func add(_ event: Event) {
        events.withLock { $0.append(event) }
        source.yield()
    }

    /// Wakes the reader so that it checks the time, even if nothing has happened.
    func tick() { source.yield() }

    /// Waits for events or a tick.
    func next() async -> [Event] {
        for await _ in signals { break }
        return events.withLock { events in
            defer { events = [] }
            return events
        }
    }
}
