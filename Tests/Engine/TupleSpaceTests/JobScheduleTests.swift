import Testing

@testable import TupleSpace

extension TestQueue {
    fileprivate mutating func schedule(_ job: Value, every period: Value = "10000") {
        let reply = send(.schedule, ["name": "s", "cron": period, "job": job, "unique": "k"])
        #expect(reply.status == .done)
    }

    /// Does all jobs that are due.
    fileprivate mutating func work() -> [Value] {
        (0..<6).compactMap { _ in
            let job = take()
            if job.status == .job { send(.finish, ["ticket": job["ticket"]]) }
            return job["job"]
        }
    }
}

@Suite("A schedule")
struct JobScheduleTests {
    @Test("runs once for all missed times, skips a run beside the last, and ends")
    func runs() {
        var q = TestQueue()
        q.schedule("a", every: "5000")
        q.schedule("a")
        q.pass(seconds: 5)
        #expect(q.work() == [])
        q.pass(seconds: 50)
        #expect(q.take().status == .again)
        q.pass(seconds: 10)
        #expect(q.take().fields("notice") == ["kind": "skipped", "schedule": "s"])
        #expect(q.work() == ["a"])
        q.send(.unschedule, ["name": "s"])
        q.pass(seconds: 10)
        #expect(q.work() == [] && q.test.machine.heldCount == 0)
    }

    @Test("keeps its due run when it changes", arguments: [[], TupleMutations.schedulesDropDueRuns], [false, true])
    func changes(fault: TupleMutations, isWithOldWorker: Bool) {
        for period: Value in ["10000", "20000"] {
            var q = TestQueue(fault)
            q.schedule("old")
            q.pass(seconds: 10)
            if isWithOldWorker { q.test.send(.take("tick", .any, .any, in: "q jobs", holds: true), session: 2) }
            q.schedule("new", every: period)
            #expect(q.work() == (fault.isEmpty ? ["new"] : []))
            q.pass(seconds: 20)
            #expect(q.work() == ["new"])
        }
    }

    @Test("whose tick was lost runs again when it changes")
    func lostTick() {
        var q = TestQueue()
        q.schedule("old")
        q.pass(seconds: 10)
        q.test.send(.take("tick", .any, .any, in: "q jobs", holds: false), session: 2)
        q.schedule("new")
        q.pass(seconds: 10)
        #expect(q.work() == ["new"])
    }

    @Test("ignores a next run whose time has passed")
    func outdated() {
        var q = TestQueue()
        q.schedule("a")
        q.pass(seconds: 10)
        q.test.harness.wallStamp += 60_000
        #expect(q.work() == ["a"])
    }

    @Test("with an unknown zone is refused, or holds up no jobs if it is stored already")
    func unknownZone() {
        var q = TestQueue()
        #expect(q.send(.schedule, ["name": "s", "cron": "1", "zone": "Mars", "job": "a"])["refused"] == "malformed")
        let id = q.test.write("schedule", "s", "1", "Mars", "a", .map([]), in: "q control")
        q.test.write("tick", .number(of: id), 0, in: "q jobs")
        q.add("b")
        #expect(q.take().fields("notice")?["kind"] == "postponed")
        #expect(q.work() == ["b"])
        q.schedule("mended")
        #expect(q.work() == ["mended"])
    }
}
