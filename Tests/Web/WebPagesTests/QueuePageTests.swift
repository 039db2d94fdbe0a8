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
            #expect(page.contains("dog.png"))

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
            let jobs = try await program.readAll(
                Template([.any, .any, .any, .any]), from: "photos jobs", page: Page(limit: 10))
            #expect(jobs.tuples.map { $0.tuple.fields[1] } == ["fox.png"])
            #expect(try await alice.send("\(path)/7/retry", form).status == 422)
        }
    }

    @Test("warns while every member can use the queue, shows tracebacks, and has its counts in the metrics")
    func rights() async throws {
        let store = InMemoryTupleStore()
        try await withServer(store: store) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let tuples: [(space: String, fields: [Value])] = [
                ("jobs", ["job", "cat.png"]), ("failed", ["7", "fox.png", "no file"]), ("errors", ["7", "no file"]),
                ("errors", ["7", 1, "no file", "line 3, in <module>"]),
            ]
            let program = store.acting(as: .user("photo-worker"))
            for (space, fields) in tuples {
                _ = try await program.write(Tuple(fields), to: "photos \(space)", key: nil)
            }
            let warning = "Every member can use this queue."
            for path in ["/admin/queues", "/admin/queues/photos"] {
                #expect(try await alice.get(path).body.contains(warning), "\(path)")
            }

            #expect(try await alice.get("/metrics").body.contains("queue=\"photos\",state=\"waiting\"} 1\n"))

            let rule = Rule([[.user("photo-worker"), .role(TokenRecord.adminRole)]])
            for space in ["jobs", "results", "errors", "failed", "running", "control"] {
                let policy = Policy(write: rule, read: rule, take: rule)
                _ = try await store.acting(as: .operator).setPolicy(policy, of: "photos \(space)")
            }
            let page = try await alice.get("/admin/queues/photos").body
            #expect(!page.contains(warning) && page.contains("cat.png") && page.contains("line 3, in &lt;module&gt;"))
            let metrics = try await alice.get("/metrics").body
            for (state, count) in [("waiting", 1), ("delayed", 0), ("running", 0), ("failed", 1)] {
                #expect(metrics.contains("starling_queue_jobs{queue=\"photos\",state=\"\(state)\"} \(count)\n"))
            }
            // A schedule that is due needs a worker, too.
            _ = try await program.write(Tuple(["tick", 1, 2]), to: "photos jobs", key: nil)
            #expect(try await alice.get("/metrics").body.contains("queue=\"photos\",state=\"waiting\"} 2\n"))
        }
    }

    @Test("shows idle and busy workers, and finished jobs")
    func workers() async throws {
        let store = InMemoryTupleStore()
        try await withServer(store: store) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let tuples: [(space: String, fields: [Value])] = [
                ("control", ["worker", "oak 1"]), ("control", ["worker", "oak 12"]), ("results", ["6", "a small cat"]),
                ("running", [7, "oak 12 (4 at once)", "", ""]), ("running", [8, "oak 12", "", ""]),
            ]
            let program = store.acting(as: .user("alice"))
            for (space, fields) in tuples {
                _ = try await program.write(Tuple(fields), to: "photos \(space)", key: nil)
            }
            let page = try await alice.get("/admin/queues/photos").body
            for (name, state) in [("oak 1", "Idle"), ("oak 12", "Running: 2")] {
                #expect(page.contains("<bdi>\(name)</bdi> <span class=\"quiet\">\(state)<"), "\(page)")
            }
            #expect(page.contains("a small cat"))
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
            ]
            let program = store.acting(as: .user("alice"))
            for (space, fields) in tuples { _ = try await program.write(Tuple(fields), to: space, key: nil) }
            _ = try await program.perform(JobRequest(.add, queue: "photos", ["job": "owl", "unique": "report"]))

            let (path, form) = ("/admin/queues/photos/retry", [("token", try await alice.token())])
            let reason = "Another job with the same key is waiting or running."
            let some = try await alice.send(path, form)
            #expect(some.status == 200 && some.body.contains("Waiting: 1. Failed: 1. \(reason)"), "\(some.body)")
            let none = try await alice.send(path, form)
            #expect(none.status == 422 && none.body.contains(reason) && !none.body.contains("Waiting: "))
        }
    }
}
