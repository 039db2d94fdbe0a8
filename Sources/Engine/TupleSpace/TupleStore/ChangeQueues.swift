import Synchronization

/// The open change feeds of one state machine. Only the owner of the state machine calls `open` and `fill`, and only between two log entries.
package final class ChangeQueues: Sendable {
    private struct Entry: Sendable {
        weak var queue: ChangeQueue?
    }

    private let entries = Mutex<[Entry]>([])
    private let byteLimit: Int

    /// - Parameter byteLimit: how many bytes of events a reader may leave unread before its feed fails.
    package init(byteLimit: Int = 2 * Limits.eventRingBytes) { self.byteLimit = byteLimit }

    /// See `ChangeSource.follow`.
    package func open(
        _ spaces: [String], of machine: StateMachine, as credential: Credential
    ) -> (state: StateMachine, feed: any ChangeFeed) {
        let queue = ChangeQueue(spaces, after: machine.lastPosition, as: credential, byteLimit: byteLimit)
        entries.withLock { $0 = $0.filter { $0.queue != nil } + [Entry(queue: queue)] }
        return (machine.picture(), queue)
    }

    /// Passes the events that were applied since the last call to all feeds.
    package func fill(from machine: StateMachine) {
        for entry in entries.withLock({ $0 }) { entry.queue?.fill(from: machine) }
    }

    /// Ends all feeds, because the server stops.
    package func close() {
        for entry in entries.withLock({ $0 }) { entry.queue?.end(nil) }
    }
}

/// Holds events between the state machine's thread and one reader. They stay encoded, so that the reader pays for decoding them.
private final class ChangeQueue: ChangeFeed {
    private struct Item: Sendable {
        var position: Position
        /// An index into `spaces`.
        var space: Int32
        var encoding: [UInt8]

        /// The memory that the item takes, with the header of its array.
        var byteCount: Int { encoding.count + 64 }
        var event: Event? { encoding.withUnsafeBytes { EventView($0).event } }
    }

    private struct State: Sendable {
        var items: [Item] = []
        var byteCount = 0
        /// All events up to this position are in `items`, or were read.
        var filled: Position
        /// The position of the last batch that was read.
        var reported: Position
        /// The highest position for which progress was requested.
        var requested: Position
        var isEnded = false
        var failure: Failure?
        var reader: CheckedContinuation<Void, Never>?

        var hasBatch: Bool { !items.isEmpty || reported < min(requested, filled) }

        /// Removes the oldest items: `eventsPerBatch` of them, and the rest of the last one's log entry.
        mutating func takeBatch() -> (items: [Item], position: Position) {
            var count = min(items.count, ChangeQueue.eventsPerBatch)
            while count < items.count, items[count].position.index == items[count - 1].position.index { count += 1 }
            reported = count < items.count ? items[count - 1].position : filled
            let batch = Array(items[..<count])
            items.removeFirst(count)
            for item in batch { byteCount -= item.byteCount }
            return (batch, reported)
        }
    }

    /// A reader that is behind gets its events in parts, because it may block others while it applies a batch.
    private static let eventsPerBatch = 1_000

    private let spaces: [String]
    private let spaceNumbers: TextNumbers
    private let credential: Credential
    private let byteLimit: Int
    private let state: Mutex<State>

    init(_ spaces: [String], after position: Position, as credential: Credential, byteLimit: Int) {
        var numbers = TextNumbers()
        for (number, space) in spaces.enumerated() {
            Array(space.utf8).withUnsafeBytes { numbers.add($0, Int32(number)) }
        }
        self.spaces = spaces
        spaceNumbers = numbers
        self.credential = credential
        self.byteLimit = byteLimit
        state = Mutex(State(filled: position, reported: position, requested: position))
    }

    /// Changes the state, and wakes the reader if there is something for it.
    private func update(_ body: (inout State) -> Void) {
        let reader = state.withLock { state -> CheckedContinuation<Void, Never>? in
            body(&state)
            return state.hasBatch || state.isEnded ? state.reader.take() : nil
        }
        reader?.resume()
    }

    // MARK: - The state machine's side

    func fill(from machine: StateMachine) {
        let last = machine.lastPosition
        guard let filled = state.withLock({ $0.isEnded ? nil : $0.filled }), filled < last else { return }
        var items: [Item] = []
        var changed: [Int32] = []
        let isPresent = machine.forEachEvent(after: filled) { view in
            guard let space = spaceNumbers[view.space] else { return true }
            items.append(Item(position: view.position, space: space, encoding: [UInt8](view.encoding)))
            if !changed.contains(space) { changed.append(space) }
            return true
        }
        guard isPresent else {
            return end(Failure(.positionGone, "this server no longer has the events after position \(filled)"))
        }
        for space in changed where !machine.mayReadAll(of: spaces[Int(space)], as: credential) {
            if let refusal = machine.refusal(toRead: spaces[Int(space)], as: credential) { return end(refusal) }
            items = readable(items, in: space, machine)
        }
        append(items, upTo: last)
    }

    /// The items without those of one space that its policy hides from the reader.
    private func readable(_ items: [Item], in space: Int32, _ machine: StateMachine) -> [Item] {
        var readable: [Item] = []
        for item in items {
            if item.space == space, let event = item.event {
                guard machine.mayRead(event.tuple.tuple, in: event.space, as: credential) else { continue }
            }
            readable.append(item)
        }
        return readable
    }

    private func append(_ items: [Item], upTo position: Position) {
        var isFull = false
        update { state in
            state.items += items
            for item in items { state.byteCount += item.byteCount }
            state.filled = position
            isFull = state.byteCount > byteLimit
        }
        if isFull { end(Failure(.positionGone, "the reader left more than \(byteLimit) bytes of events unread")) }
    }

    func end(_ failure: Failure?) {
        update { state in
            guard !state.isEnded else { return }
            state.isEnded = true
            state.failure = failure
            state.items = []
        }
    }

    // MARK: - The reader's side

    func requestProgress(to position: Position) { update { $0.requested = max($0.requested, position) } }

    func next() async throws(Failure) -> EventBatch? {
        while !Task.isCancelled {
            let (batch, isEnded, failure) = state.withLock { state in
                (state.hasBatch && !state.isEnded ? state.takeBatch() : nil, state.isEnded, state.failure)
            }
            if let batch { return EventBatch(events: batch.items.compactMap(\.event), position: batch.position) }
            if let failure { throw failure }
            if isEnded { return nil }
            await withTaskCancellationHandler {
                await withCheckedContinuation { (reader: CheckedContinuation<Void, Never>) in
                    update { $0.reader = reader }
                    // The cancellation handler may have run before there was a continuation.
                    if Task.isCancelled { wakeReader() }
                }
            } onCancel: {
                wakeReader()
            }
        }
        return nil
    }

    private func wakeReader() { state.withLock { $0.reader.take() }?.resume() }
}
