import Microblog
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
            let program = store.acting(as: .operator)
            let cat = try await program.write(Tuple(["job", "cat.png"]), to: "photos jobs", key: nil).id
            for fields in [["7", "fox.png", "no <such> file"], ["8", "dog.png", "too large"]] as [[Value]] {
                _ = try await program.write(Tuple(fields), to: "photos failed", key: nil)
            }
            let (path, form) = ("/admin/queues/photos", [("token", try await alice.token())])
            #expect(try await alice.get("/admin/queues").body.contains("href=\"\(path)\""))
            let page = try await alice.get(path).body
            #expect(!page.contains("cat.png") && page.contains("no &lt;such&gt; file"), "\(page)")
            #expect(page.contains("dog.png"))

            func press(_ button: String) async throws -> String {
                #expect(try await alice.get(path).body.contains("action=\"\(path)/\(button)\""), "\(button)")
                #expect(try await alice.send("\(path)/\(button)", form).status == 200, "\(button)")
                return try await alice.get(path).body
            }
            #expect(try await press("pause").contains("Workers take no jobs until you resume the queue."))
            #expect(try await !press("7/retry").contains("such"))
            let afterFailed = try await press("8/delete")
            #expect(!afterFailed.contains("dog.png") && afterFailed.contains("cat.png"))
            #expect(try await !press("\(cat)/delete").contains("cat.png"))
            #expect(try await !press("resume").contains("until you resume"))
            let jobs = try await program.readAll(
                Template([.any, .any, .any, .any]), from: "photos jobs", page: Page(limit: 10))
            #expect(jobs.tuples.map { $0.tuple.fields[1] } == ["fox.png"])
            let refused = try await alice.send("\(path)/7/retry", form + [("list", "later")])
            let current = refused.page.root.all("a").filter { $0["aria-current"] != nil }.map(\.text)
            #expect(refused.status == 422 && current.contains("Later"), "\(current)")
        }
    }

    @Test("shows a queue that was given to its programs, with tracebacks, and has its counts in the metrics")
    func rights() async throws {
        let store = InMemoryTupleStore()
        try await withServer(store: store) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let tuples: [(space: String, fields: [Value])] = [
                ("jobs", ["job", "cat.png"]), ("failed", ["7", "fox.png", "no file"]), ("errors", ["7", "no file"]),
                ("errors", ["7", 1, "no file", "line 3, in <module>"]),
            ]
            let token = TokenRecord(digest: Secret().digest, user: "photo-worker", roles: [ProgramAccess.role])
            _ = try await store.acting(as: .operator).setToken(token)
            let program = store.acting(as: .token(token.digest))
            for (space, fields) in tuples {
                _ = try await program.write(Tuple(fields), to: "photos \(space)", key: nil)
            }
            #expect(try await alice.get("/metrics").body.contains("queue=\"photos\",state=\"waiting\"} 1\n"))

            let rule = Rule([[.user("photo-worker"), .role(TokenRecord.adminRole)]])
            for space in ["jobs", "results", "errors", "failed", "running", "control"] {
                let policy = Policy(write: rule, read: rule, take: rule)
                _ = try await store.acting(as: .operator).setPolicy(policy, of: "photos \(space)")
            }
            let page = try await alice.get("/admin/queues/photos").body
            #expect(page.contains("fox.png") && page.contains("line 3, in &lt;module&gt;"))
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
            let program = store.acting(as: .operator)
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

    @Test("is green only if somebody does the waiting jobs")
    func status() async throws {
        let store = InMemoryTupleStore()
        try await withServer(store: store) { client in
            func status() async throws -> String {
                let page = try await client.get("/admin/queues/photos").page
                let box = try #require(page.root.all("div").first { $0["class"]?.hasPrefix("quorum") == true })
                return "\(box["class"] ?? ""): \(box.all("h2").first?.text ?? "")"
            }
            #expect(try await status() == "quorum degraded: No worker")
            _ = try await store.perform(JobRequest(.add, queue: "photos", ["job": "cat"]))
            #expect(try await status() == "quorum lost: No worker")
            #expect(try await client.get("/admin/queues").page.text.contains("No worker"))
            // This worker has died, but its report lasts for a minute.
            _ = try await store.perform(JobRequest(.report, queue: "photos", ["worker": "oak 1"]))
            #expect(try await status() == "quorum degraded: Waiting")
            _ = try await store.perform(JobRequest(.clear, queue: "photos"))
            #expect(try await status() == "quorum : Open")
            for job in ["dog", "fox"] {
                _ = try await store.perform(JobRequest(.add, queue: "photos", ["job": .string(job)]))
            }
            let opened = try await client.json("/v1/sessions", #"{"timeout":600}"#).body
            let session = String(try #require(opened.firstMatch(of: /"session":"([^"]+)"/)).1)
            let headers = ["Starling-Session": session, "Starling-Sequence": "1"]
            _ = try await client.json("/v1/queues/photos/take", #"{"worker":"oak 1"}"#, headers: headers)
            #expect(try await status() == "quorum : Open")
            _ = try await store.perform(JobRequest(.stopping, queue: "photos", ["worker": "oak 1"]))
            #expect(try await status() == "quorum degraded: Waiting")
        }
    }

    @Test("has every job of a long list on exactly one page", arguments: ["failed", "waiting", "later", "finished"])
    func paging(list: String) async throws {
        let store = InMemoryTupleStore()
        let names = (1...61).map { "job-\($0)." }
        for (number, name) in names.enumerated() {
            let (id, text) = (Value.string("\(number)"), Value.string(name))
            var arguments: JobFields = ["job": text]
            if number.isMultiple(of: 3) { arguments["priority"] = "high" }
            if list == "later" { arguments["delay"] = .int(Int64(3_600 + 60 * number)) }
            switch list {
            case "failed": _ = try await store.write(Tuple([id, text, "error"]), to: "q failed", key: nil)
            case "finished": _ = try await store.write(Tuple([id, text]), to: "q results", key: nil)
            default: _ = try await store.perform(JobRequest(.add, queue: "q", arguments))
            }
        }
        try await withServer(store: store) { client in
            var (shown, next): ([String], String?) = ([], "/admin/queues/q?list=\(list)")
            while let address = next {
                let page = try await client.get(address).page
                shown += page.text.matches(of: /job-[0-9]+\./).map { String($0.output) }
                #expect(list == "later" ? page.text.contains("Time left: ") : !page.root.all("time").isEmpty)
                next = page.root.all("a").first { $0["rel"] == "next" }?["href"]
            }
            #expect(shown == (["failed", "finished"].contains(list) ? names.reversed() : names))
            for query in ["list=all", "from=yesterday"] {
                #expect(try await client.get("/admin/queues/q?\(query)").status == 400)
            }
        }
    }

    @Test("can be read by everybody until there are accounts, as far as a program without a token may")
    func withoutAccounts() async throws {
        let store = InMemoryTupleStore()
        for queue in ["photos", "wages"] { _ = try await store.perform(JobRequest(.add, queue: queue, ["job": "cat"])) }
        let schedule = #"{"name":"weekly","cron":"0 7 * * mon","job":"count","zone":"Europe/Berlin"}"#
        try await withServer(store: store) { client in
            #expect(try await client.json("/v1/queues/photos/schedule", schedule).status == 200)
            _ = try await store.acting(as: .operator).setPolicy(Policy(read: .signedIn), of: "wages jobs")
            #expect(try await client.get("/cluster").page.links.contains { $0.address == "/admin/queues" })
            let all = try await client.get("/admin/queues").page.text
            #expect(all.contains("photos") && !all.contains("wages"), "\(all)")
            #expect(try await client.get("/admin/queues/wages").status == 403)
            let page = try await client.get("/admin/queues/photos").page
            #expect(page.text.contains("cat") && !page.forms.contains { $0.action?.hasPrefix("/admin") == true })
            let schedules = try await client.get("/admin/queues/photos?list=schedules").page.text
            #expect(["weekly", "0 7 * * mon (Europe/Berlin)", "Time left: "].allSatisfy { schedules.contains($0) })

            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            for path in ["/admin/queues", "/admin/queues/photos"] {
                let statuses = [
                    try await client.get(path).status, try await bob.get(path).status, try await alice.get(path).status,
                ]
                #expect(statuses == [303, 403, 200])
            }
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
            let program = store.acting(as: .operator)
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
