import Microblog
@testable import MicroblogFixtures
import Synchronization
import Testing
import TupleSpace

/// A store in which something else happens between two steps of its caller.
struct InterruptedStore: SharedTupleStore, TupleStoreWrapper {
    typealias Happening = @Sendable () async throws -> Void

    /// Runs once: after a caller has read from a space, and before it gets the result.
    final class Interruption: Sendable {
        private let next = Mutex<(space: String, happening: Happening)?>(nil)
        private let refusal = Mutex<@Sendable (TupleSpace.Operation) -> Failure?> { _ in nil }

        /// Refuses operations from now on; nil lets an operation pass.
        func refuse(_ why: @escaping @Sendable (TupleSpace.Operation) -> Failure?) { refusal.withLock { $0 = why } }

        fileprivate func check(_ operation: TupleSpace.Operation) throws(Failure) {
            if let failure = refusal.withLock({ $0 })(operation) { throw failure }
        }

        func set(afterReading space: String, _ happening: @escaping Happening) {
            next.withLock { $0 = (space, happening) }
        }

        fileprivate func come(_ space: String) async {
            let happening = next.withLock { next -> Happening? in
                guard let (place, happening) = next, place == space else { return nil }
                next = nil
                return happening
            }
            do { try await happening?() } catch { Issue.record("what was to happen meanwhile did not: \(error)") }
        }
    }

    let interruption: Interruption
    private let whole: InMemoryTupleStore
    let base: any TupleStore

    init(_ store: InMemoryTupleStore) { self.init(store, store, Interruption()) }

    private init(_ whole: InMemoryTupleStore, _ base: any TupleStore, _ interruption: Interruption) {
        (self.whole, self.base, self.interruption) = (whole, base, interruption)
    }

    func acting(as credential: Credential) -> any TupleStore { Self(whole, whole.acting(as: credential), interruption) }

    func read(
        _ template: Template, from space: String, timeout: Timeout, consistency: Consistency
    ) async throws(Failure) -> (tuple: StoredTuple?, position: Position) {
        let found = try await base.read(template, from: space, timeout: timeout, consistency: consistency)
        await interruption.come(space)
        return found
    }

    func ask(_ query: Query, consistency: Consistency) async throws(Failure) -> (reply: Reply, position: Position) {
        let answer = try await base.ask(query, consistency: consistency)
        if case .readAll(let space, _, _) = query { await interruption.come(space) }
        return answer
    }

    func perform(
        _ operation: TupleSpace.Operation, key: IdempotencyKey?
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        try interruption.check(operation)
        return try await base.perform(operation, key: key)
    }
}

extension TestMicroblog {
    /// The same microblog as another server has it, whose operations can be interrupted.
    func interrupted() -> (microblog: Microblog, moment: InterruptedStore.Interruption) {
        let store = InterruptedStore(self.store)
        var settings = Microblog.Settings()
        settings.passwordRounds = 4
        return (Microblog(store: store, settings: settings), store.interruption)
    }
}
