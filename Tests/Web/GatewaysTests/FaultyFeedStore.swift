import Synchronization
import TupleSpace

/// A store whose tuples stay current while the index gets no changes.
struct FaultyFeedStore: SharedTupleStore, TupleStoreWrapper {
    enum Fault {
        /// The feed holds its changes back.
        case lag
        /// The same, until somebody waits for the index.
        case lagUntilAwaited
        /// The feed fails at its next change, and no new one opens.
        case gap
    }

    final class Switch: Sendable { let fault = Mutex<Fault?>(nil) }

    private struct Feed: ChangeFeed {
        let base: any ChangeFeed
        let store: FaultyFeedStore

        func next() async throws(Failure) -> EventBatch? {
            guard let batch = try await base.next() else { return nil }
            while !batch.events.isEmpty, let fault = store.fault {
                if fault == .gap { throw Failure(.positionGone, "a snapshot has skipped changes") }
                guard (try? await Task.sleep(for: .milliseconds(1))) != nil else { return nil }
            }
            return batch
        }

        func requestProgress(to position: Position) {
            if store.fault == .lagUntilAwaited { store.fault = nil }
            base.requestProgress(to: position)
        }
    }

    let whole: InMemoryTupleStore
    var credential = Credential.anonymous
    var shared = Switch()
    var base: any TupleStore { whole.acting(as: credential) }

    var fault: Fault? {
        get { shared.fault.withLock { $0 } }
        nonmutating set { shared.fault.withLock { $0 = newValue } }
    }

    func acting(as credential: Credential) -> any TupleStore {
        Self(whole: whole, credential: credential, shared: shared)
    }

    func follow(_ spaces: [String]) async throws(Failure) -> (state: StateMachine, feed: any ChangeFeed) {
        if fault == .gap { throw Failure(.busy, "the snapshot is being installed") }
        let (state, feed) = try await base.changeSource().follow(spaces)
        return (state, Feed(base: feed, store: self))
    }
}
