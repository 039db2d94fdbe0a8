import Synchronization

/// The work that waits for the stream of one open page. Signals that arrive while it is busy lead to one further event, however many they are.
final class OpenPage: Sendable {
    struct Work: Equatable, Sendable {
        /// The numbers that may have changed.
        var stale: LiveNumbers.Kinds = []
        /// The numbers that may only have fallen, so that a 0 is still right.
        var lowered: LiveNumbers.Kinds = []
        /// The page must get an event, even if the numbers are the same.
        var needsHeartbeat = false
    }

    /// Has an element whenever work waits, and ends with the stream.
    let wakeUps: AsyncStream<Void>
    private let source: AsyncStream<Void>.Continuation
    private let work = Mutex(Work())

    init() {
        (wakeUps, source) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    func add(_ change: (inout Work) -> Void) {
        work.withLock { change(&$0) }
        source.yield()
    }

    func markStale(_ kinds: LiveNumbers.Kinds) { add { $0.stale.formUnion(kinds) } }

    func takeWork() -> Work { work.withLock { exchange(&$0, with: Work()) } }

    func end() { source.finish() }
}
