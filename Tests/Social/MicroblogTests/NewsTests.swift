@testable import Microblog
import Synchronization
import Testing
import TupleSpace

@Suite("What streams and phones are told", .timeLimit(.minutes(5)))
struct NewsTests {
    /// A store that answers when so many wait for it, or else after a while.
    private struct BusyStore: SharedTupleStore, TupleStoreWrapper {
        final class Questions: Sendable {
            private let counts = Mutex<(open: Int, most: Int)>((0, 0))
            var most: Int { counts.withLock { $0.most } }

            func begin() { counts.withLock { $0 = ($0.open + 1, max($0.most, $0.open + 1)) } }
            func end() { counts.withLock { $0.open -= 1 } }
        }

        let whole: InMemoryTupleStore
        let base: any TupleStore
        let questions: Questions
        let expected: Int

        func acting(as credential: Credential) -> any TupleStore {
            Self(whole: whole, base: whole.acting(as: credential), questions: questions, expected: expected)
        }

        func ask(_ query: Query, consistency: Consistency) async throws(Failure) -> (reply: Reply, position: Position) {
            questions.begin()
            defer { questions.end() }
            for _ in 0..<5_000 where questions.most < expected { try? await Task.sleep(for: .milliseconds(1)) }
            return try await base.ask(query, consistency: consistency)
        }
    }

    @Test("nobody waits for one answer after the other about a post, as all who look on wait for each post")
    func atOnce() async throws {
        let (whole, questions) = (InMemoryTupleStore(), BusyStore.Questions())
        let store = BusyStore(whole: whole, base: whole, questions: questions, expected: 7)
        await Microblog(store: store).notifications.waitForPost(of: TupleID(7), by: "bob", isChanged: true)
        #expect(questions.most >= 7)
    }
    @Test("whoever falls too far behind is told so by the end, and not left with gaps")
    func behind() async {
        let news = BlogChanges()
        let (slow, quick) = (news.listen(), news.listen())
        var told = quick.makeAsyncIterator()
        for _ in 0..<2_000 {
            news.tell([.reported])
            #expect(await told.next()?.count == 1)
        }
        var count = 0
        for await _ in slow { count += 1 }
        #expect(count > 0 && count < 2_000)
    }
}
