import Testing

@testable import TupleSpace

@Suite("A job")
struct JobTests {
    @Test("is finished by the command that takes the next, the most urgent first")
    func order() {
        var q = TestQueue()
        q.add("low", ["priority": "low"])
        let id = q.add("first", ["unique": "k"])
        #expect(q.add("twin", ["unique": "k"]) == id)
        q.add("second")
        q.add("high", ["priority": "high"])
        var (job, done) = (q.take(), [Value?]())
        #expect(q.take()["refused"] == "malformed")
        while job.status == .job {
            done.append(job["job"])
            let next: JobFields = ["worker": "w"]
            job = q.send(.finish, ["ticket": job["ticket"], "result": "r", "next": next.value]).fields("next") ?? [:]
        }
        #expect(done == ["high", "first", "second", "low"] && job.status == .nothing)
        #expect(q.send(.state, ["id": id])["result"] == "r")
        #expect(q.test.machine.tuples.count == 4, "only the results stay")
    }

    @Test("fails after its attempts, and keeps its id and chain through a retry")
    func attempts() {
        var q = TestQueue()
        let id = q.add("a", ["attempts": 2, "backoff": 5, "unique": "k", "then": "q b"])
        #expect(q.send(.fail, ["ticket": q.take()["ticket"], "error": "no"])["retry_in"] == 5)
        #expect(q.status(id) == .delayed)
        q.pass(seconds: 5)
        let second = q.take()
        #expect(second["attempt"] == 2)
        #expect(q.send(.fail, ["ticket": second["ticket"], "error": "no", "traceback": "here"]).status == .failed)
        #expect(q.send(.state, ["id": id])["traceback"] == "here")
        #expect(q.send(.failed).list("jobs").map { $0.asFields?["id"] } == [id])
        let rival = q.add("b", ["unique": "k"])
        #expect(q.send(.retry, ["id": id]).status == .keyTaken)
        #expect(q.send(.delete, ["id": rival]).status == .done)
        #expect(q.send(.retry, ["id": id])["id"] == id)
        let third = q.take()
        #expect(third["id"] == id && third["attempt"] == 1)
        q.send(.finish, ["ticket": third["ticket"], "result": "r"])
        #expect(q.tuples("results") == [[id ?? .null, "r"]])
        let options: JobFields = ["attempts": 2, "backoff": .list([5]), "id": id]
        #expect(q.tuples("b jobs") == [["job", "r", "normal", options.value]])
    }

    @Test("that keeps returning is overtaken, and ends when it is cancelled")
    func overtaking() {
        var q = TestQueue()
        let bad = q.add("bad")
        q.send(.add, ["jobs": .list(["a", "b"])])
        let order = (0..<4).map { _ in
            let job = q.take()
            let isBad = job["id"] == bad
            q.send(isBad ? .release : .finish, ["ticket": job["ticket"], "delay": isBad ? 0 : nil])
            return job["job"]
        }
        #expect(order == ["bad", "a", "bad", "b"])
        let ticket = q.take()["ticket"]
        q.send(.progress, ["ticket": ticket, "progress": "half"])
        #expect(q.send(.state, ["id": bad])["progress"] == "half")
        #expect(q.send(.delete, ["id": bad]).status == .running)
        q.send(.cancel, ["id": bad])
        #expect(q.send(.check, ["ticket": ticket]).status == .cancelled)
        #expect(q.send(.release, ["ticket": ticket, "delay": 0]).status == .failed)
    }

    @Test("does not begin again if it is cancelled and its worker stops")
    func cancelledAndReleased() {
        var q = TestQueue()
        let id = q.add("a")
        q.take()
        q.send(.cancel, ["id": id])
        #expect(q.send(.release).status == .done)
        #expect(q.take(in: 2).status == .nothing)
        #expect(q.status(id) == .failed)
    }

    @Test("does not stay set aside for a worker that may not begin it")
    func refusedBeginning() {
        var q = TestQueue()
        q.test.setPolicy(Policy(write: Rule([[.user("bob")]])), of: "q running")
        q.caller = "ann"
        q.take(in: 2, timeout: .null)
        q.add("a")
        #expect(q.take(in: 2).status == .again)
        #expect(q.take(in: 2)["refused"] == "not-allowed")
        q.caller = "bob"
        #expect(q.take(in: 3).status == .job)
    }

    @Test("can be finished after its session, until another take reaches it")
    func lateResults() {
        var q = TestQueue()
        let ids = [q.add("a", ["attempts": 1]), q.add("b", ["attempts": 1])]
        #expect(q.send(.finish, ["ticket": q.die()]).status == .done)
        let late = q.die()
        #expect(q.take().fields("notice")?["error"] == "its worker died")
        #expect(q.send(.finish, ["ticket": late]).status == .lost)
        #expect(ids.map { q.status($0) } == [.done, .failed])
    }

    @Test("stops no worker after one death", arguments: [[], TupleMutations.orphansStopWorkers])
    func oneDeath(fault: TupleMutations) {
        var q = TestQueue(fault)
        q.add("orphan", ["attempts": 1])
        q.die(places: 4)
        #expect(q.take(places: 4).fields("notice")?["kind"] == "died")
        #expect(q.take(places: 4)["attempt"] == 1)
        q.add("urgent")
        #expect((q.take(in: 2, places: 4)["job"] == "urgent") == fault.isEmpty)
    }

    @Test("waits for an idle worker after two deaths, but only for five minutes")
    func isolation() {
        var q = TestQueue()
        q.add("long")
        q.take(places: 4)
        let id = q.add("killer", ["attempts": 1])
        for _ in 0..<2 {
            q.die(places: 4)
            #expect(q.take(in: 2, places: 4).status == .again)
        }
        q.add("other")
        var (busy, idle, later) = (q, q, q)
        #expect(busy.take(in: 2, places: 4)["job"] == "other")
        #expect(idle.take(in: 2, as: "idle", places: 4)["alone"] == .bool(true))
        #expect(idle.take(in: 3, as: "idle", places: 4).status == .nothing)
        later.pass(seconds: 300)
        #expect(later.take(in: 2, places: 4)["job"] == "killer")
        q.die(places: 4)
        q.take(in: 2, places: 4)
        #expect(q.status(id) == .failed)
    }

    @Test("is set aside only in a take's first second, and is never begun by one that has waited", arguments: [0, 1])
    func waiting(seconds: UInt64) {
        var q = TestQueue()
        #expect(q.take(in: 2, timeout: .null) == [:])
        let take = q.test.sequence
        q.pass(seconds: seconds)
        q.add("a")
        #expect(q.test.outcome(take, session: 2) == .job(.reply(.again)))
        #expect(q.tuples("running").isEmpty && q.tuples("jobs").count == Int(seconds))
        var stopped = q
        stopped.send(.release, in: 2)
        #expect(stopped.take().status == .job)
        #expect(q.take(in: 2).status == .job)
    }

    @Test("is not taken during a pause")
    func pause() {
        var q = TestQueue()
        q.add("a")
        q.send(.pause)
        q.take(in: 2, timeout: .null)
        q.pass(seconds: 2)
        #expect(q.test.answers.map(\.reply) == [.job(.reply(.nothing))])
        q.send(.resume)
        #expect(q.take(in: 2).status == .job)
    }

    @Test("of a plain take can be adopted, and then outlives the acknowledgement")
    func adopting() {
        var q = TestQueue()
        let id = q.add("a")
        q.test.send(.take("job", .any, in: "q jobs", holds: true))
        #expect(q.send(.adopt, ["id": id, "worker": "w"], in: 2).status == .lost)
        let job = TestQueue.fields(q.test.send(.job(JobRequest(.adopt, queue: "q", ["id": id, "worker": "w"]))))
        #expect(q.send(.finish, ["ticket": job["ticket"]]).status == .done)
    }

    @Test("is cleared with its key, page by page, unless it runs")
    func clearing() {
        var q = TestQueue()
        q.add("done")
        q.send(.finish, ["ticket": q.take()["ticket"]])
        q.add("runs", ["unique": "r"])
        q.take()
        q.send(.add, ["jobs": .list(.init(repeating: "x", count: 1_000))])
        q.add("later", ["delay": 60, "unique": "k"])
        #expect(q.send(.clear, ["results": .bool(true)])["deleted"] == 1)
        let first = q.send(.clear)
        let second = q.send(.clear, ["after": first["after"]])
        #expect([first["deleted"], second["deleted"], second["after"]] == [999, 2, nil])
        let counts = q.send(.counts)
        #expect([counts["waiting"], counts["delayed"], counts["running"]] == [0, 0, 1])
        #expect(q.tuples("control").map { $0[1] } == ["r"])
    }
}
