import Synchronization
import TupleSpace

/// A store that tells what happens in one of its spaces only when it is let.
struct LateStore: SharedTupleStore, TupleStoreWrapper {
    final class Gate: Sendable {
        private let isOpen = Mutex(true)
        private let questions = Mutex<Int?>(nil)

        func open(_ isOpen: Bool) { self.isOpen.withLock { $0 = isOpen } }

        /// Closes it until the server has asked the store so often.
        func close(forQuestions count: Int) {
            questions.withLock { $0 = count }
            open(false)
        }

        fileprivate func ask() {
            let isLast = questions.withLock { questions in
                questions = questions.map { $0 - 1 }
                return questions == 0
            }
            if isLast { open(true) }
        }

        fileprivate func pass() async throws {
            while !isOpen.withLock({ $0 }) { try await Task.sleep(for: .milliseconds(1)) }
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

    func ask(_ query: Query, consistency: Consistency) async throws(Failure) -> (reply: Reply, position: Position) {
        gate.ask()
        return try await base.ask(query, consistency: consistency)
    }

    func events(
        matching template: Template?, in space: String, after position: Position?
    ) async throws(Failure) -> EventStream {
        let stream = try await base.events(matching: template, in: space, after: position)
        guard space == self.space else { return stream }
        let (late, source) = EventStream.makeStream()
        let telling = Task { [gate] in
            do {
                for try await batch in stream {
                    try await gate.pass()
                    source.yield(batch)
                }
                source.finish()
            } catch { source.finish(throwing: error) }
        }
        source.onTermination = { _ in telling.cancel() }
        return late
    }
}
