import Synchronization
import TupleSpace

/// A store whose change feed stops before each change in one space while a gate is closed.
struct LateStore: SharedTupleStore, TupleStoreWrapper {
    final class Gate: Sendable {
        private enum State { case open, closed, closedUntilAwaited }

        private let state = Mutex(State.open)

        func open(_ isOpen: Bool) { state.withLock { $0 = isOpen ? .open : .closed } }

        /// Closes the gate until somebody waits for the index.
        func closeUntilAwaited() { state.withLock { $0 = .closedUntilAwaited } }

        fileprivate func noteWaiter() { state.withLock { if $0 == .closedUntilAwaited { $0 = .open } } }

        /// - Returns: false if the task is cancelled.
        fileprivate func pass() async -> Bool {
            while state.withLock({ $0 != .open }) {
                guard (try? await Task.sleep(for: .milliseconds(1))) != nil else { return false }
            }
            return true
        }
    }

    private struct Feed: ChangeFeed {
        let base: any ChangeFeed
        let space: String
        let gate: Gate

        func next() async throws(Failure) -> EventBatch? {
            guard let batch = try await base.next() else { return nil }
            guard batch.events.contains(where: { $0.space == space }) else { return batch }
            return await gate.pass() ? batch : nil
        }

        func requestProgress(to position: Position) {
            gate.noteWaiter()
            base.requestProgress(to: position)
        }
    }

    let gate: Gate
    private let space: String
    private let whole: InMemoryTupleStore
    let base: any TupleStore

    init(_ store: InMemoryTupleStore, late space: String) { self.init(store, store, space, Gate()) }

    private init(_ whole: InMemoryTupleStore, _ base: any TupleStore, _ space: String, _ gate: Gate) {
        (self.whole, self.base, self.space, self.gate) = (whole, base, space, gate)
    }

    func acting(as credential: Credential) -> any TupleStore { Self(whole, whole.acting(as: credential), space, gate) }

    func follow(_ spaces: [String]) async throws(Failure) -> (state: StateMachine, feed: any ChangeFeed) {
        let (state, feed) = try await base.changeSource().follow(spaces)
        return (state, Feed(base: feed, space: space, gate: gate))
    }
}
