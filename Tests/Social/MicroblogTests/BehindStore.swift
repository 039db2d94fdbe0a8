import Synchronization
import TupleSpace

/// A store for a server that no longer learns of changes in one of its spaces: local reads always return their first
/// result.
struct BehindStore: SharedTupleStore, TupleStoreWrapper {
    private final class Past: Sendable {
        private let answer = Mutex<(reply: Reply, position: Position)?>(nil)

        func first(_ now: (reply: Reply, position: Position)) -> (reply: Reply, position: Position) {
            answer.withLock { answer in
                answer = answer ?? now
                return answer ?? now
            }
        }
    }

    private let past: Past
    private let space: String
    private let whole: InMemoryTupleStore
    let base: any TupleStore

    init(_ store: InMemoryTupleStore, behindIn space: String) { self.init(store, store, space, Past()) }

    private init(_ whole: InMemoryTupleStore, _ base: any TupleStore, _ space: String, _ past: Past) {
        (self.whole, self.base, self.space, self.past) = (whole, base, space, past)
    }

    func acting(as credential: Credential) -> any TupleStore { Self(whole, whole.acting(as: credential), space, past) }

    func ask(_ query: Query, consistency: Consistency) async throws(Failure) -> (reply: Reply, position: Position) {
        let answer = try await base.ask(query, consistency: consistency)
        guard consistency == .local, case .readAll(space, _, _) = query else { return answer }
        return past.first(answer)
    }
}
