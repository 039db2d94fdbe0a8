import Synchronization
import TupleSpace

/// A store that responds to some requests with `busy`, as an overloaded cluster does.
struct BusyStore: SharedTupleStore, TupleStoreWrapper {
    private final class Refusals: Sendable {
        let state = Mutex<(text: String, left: Int, count: Int)>(("", 0, 0))
    }

    let whole: InMemoryTupleStore
    let base: any TupleStore
    private let refusals: Refusals
    var clock: ClusterClock { whole.clock }

    init(_ store: InMemoryTupleStore = InMemoryTupleStore()) { self.init(store, store, Refusals()) }

    private init(_ whole: InMemoryTupleStore, _ base: any TupleStore, _ refusals: Refusals) {
        (self.whole, self.base, self.refusals) = (whole, base, refusals)
    }

    func acting(as credential: Credential) -> any TupleStore { Self(whole, whole.acting(as: credential), refusals) }

    /// Refuses the next commands whose description contains a text. A subscription is described as `events of SPACE`.
    func refuse(_ text: String, times: Int = .max) { refusals.state.withLock { $0 = (text, times, 0) } }
    func recover() { refusals.state.withLock { $0.left = 0 } }
    /// The number of refusals since the last call of `refuse`.
    var refused: Int { refusals.state.withLock { $0.count } }

    private func admit(_ request: @autoclosure () -> String) throws(Failure) {
        let isRefused = refusals.state.withLock { state in
            guard state.left > 0, request().contains(state.text) else { return false }
            (state.left, state.count) = (state.left - 1, state.count + 1)
            return true
        }
        if isRefused { throw Failure(.busy, "the cluster cannot commit this in time") }
    }

    func perform(
        _ operation: TupleSpace.Operation, key: IdempotencyKey?
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        try admit("\(operation)")
        return try await base.perform(operation, key: key)
    }

    func events(
        matching template: Template?, in space: String, after position: Position?
    ) async throws(Failure) -> EventStream {
        try admit("events of \(space)")
        return try await base.events(matching: template, in: space, after: position)
    }
}
