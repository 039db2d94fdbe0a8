import Testing
import TupleSpace
import Waiting

@testable import TestGateway

@Suite("The API of a server that has just started")
struct StartingServerTests {
    /// A store that takes a moment to return the position from which its events begin, as after a restart with many
    /// posts.
    private struct SlowStartStore: SharedTupleStore, TupleStoreWrapper {
        let whole: InMemoryTupleStore
        let base: any TupleStore

        func ask(_ query: Query, consistency: Consistency) async throws(Failure) -> (reply: Reply, position: Position) {
            if case .count = query { try? await Task.sleep(for: .milliseconds(150)) }
            return try await base.ask(query, consistency: consistency)
        }

        func acting(as credential: Credential) -> any TupleStore {
            SlowStartStore(whole: whole, base: whole.acting(as: credential))
        }
    }

    @Test("responds with the stored lists, filters, markers and accounts, never with empty ones")
    func nothingIsGone() async throws {
        let store = InMemoryTupleStore()
        try await withServer(store: store) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let app = try await alice.application()
            for (path, body) in [
                ("v1/lists", #"{"title":"Friends"}"#), ("v2/filters", #"{"title":"Spiders","context":["home"]}"#),
                ("v1/markers", #"{"home":{"last_read_id":"7"}}"#),
            ] { #expect(try await app.ask("POST", "/api/\(path)", body).status == 200) }
            try await withServer(store: SlowStartStore(whole: store, base: store)) { other in
                let app = Application(client: other, id: "", token: app.token)
                let asked = [
                    ("v2/filters", "Spiders"), ("v1/lists", "Friends"), ("v1/markers?timeline[]=home", #""7""#),
                    ("v1/accounts/lookup?acct=alice", "alice"), ("v2/instance", #""username":"alice""#),
                ]
                // All at once, because a later request would find everything.
                try await withThrowingDiscardingTaskGroup { group in
                    for (path, words) in asked {
                        group.addTask {
                            var reply = try await app.ask("GET", "/api/\(path)")
                            // A busy machine may need longer than anybody waits.
                            for _ in 0..<30 where reply.status == 503 {
                                Retries.note("\(path) had the status 503")
                                reply = try await app.ask("GET", "/api/\(path)")
                            }
                            #expect(reply.status == 200 && reply.body.contains(words), "\(path): \(reply)")
                        }
                    }
                }
            }
        }
    }
}
