import Testing
import TupleSpace

@testable import TestGateway

@Suite("The page of a queue")
struct QueuePageTests {
    @Test("shows why jobs failed, and its buttons retry, delete and pause")
    func buttons() async throws {
        let store = InMemoryTupleStore()
        try await withServer(store: store) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let program = store.acting(as: .user("alice"))
            let cat = try await program.write(Tuple(["job", "cat.png"]), to: "photos jobs", key: nil).id
            for fields in [["7", "fox.png", "no <such> file"], ["8", "dog.png", "too large"]] as [[Value]] {
                _ = try await program.write(Tuple(fields), to: "photos failed", key: nil)
            }
            let (path, form) = ("/admin/queues/photos", [("token", try await alice.token())])
            #expect(try await alice.get("/admin/queues").body.contains("href=\"\(path)\""))
            let page = try await alice.get(path).body
            #expect(page.contains("cat.png") && page.contains("no &lt;such&gt; file"), "\(page)")

            func press(_ button: String) async throws -> String {
                #expect(try await alice.get(path).body.contains("action=\"\(path)/\(button)\""), "\(button)")
                #expect(try await alice.send("\(path)/\(button)", form).status == 200, "\(button)")
                return try await alice.get(path).body
            }
            #expect(try await press("pause").contains("Workers take no jobs until you resume the queue."))
            #expect(try await !press("7/retry").contains("such"))
            #expect(try await !press("8/delete").contains("dog.png"))
            #expect(try await !press("\(cat)/delete").contains("cat.png"))
            #expect(try await press("resume").contains("Workers take jobs as they come."))
            let jobs = try await program.readAll(Template([.any, .any]), from: "photos jobs", page: Page(limit: 10))
            #expect(jobs.tuples.map(\.tuple) == [Tuple(["job", "fox.png"])])
            #expect(try await alice.send("\(path)/7/retry", form).status == 422)
        }
    }

    @Test("says how many jobs wait again, and why the others do not")
    func retryAll() async throws {
        let store = InMemoryTupleStore()
        try await withServer(store: store) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let options = Value.map([.init(key: "unique", value: "report")])
            let tuples: [(space: String, fields: [Value])] = [
                ("photos failed", ["1", "cat", "error"]), ("photos failed", ["2", "dog", "error"]),
                ("photos control", ["options", 2, "normal", options, "report"]),
                ("photos control", ["unique", "report", 3]),
            ]
            let program = store.acting(as: .user("alice"))
            for (space, fields) in tuples { _ = try await program.write(Tuple(fields), to: space, key: nil) }

            let (path, form) = ("/admin/queues/photos/retry", [("token", try await alice.token())])
            let reason = "Another job with the same key is waiting or running."
            let some = try await alice.send(path, form)
            #expect(some.status == 200 && some.body.contains("Waiting: 1. Failed: 1. \(reason)"), "\(some.body)")
            let none = try await alice.send(path, form)
            #expect(none.status == 422 && none.body.contains(reason) && !none.body.contains("Waiting: "))
        }
    }
}
