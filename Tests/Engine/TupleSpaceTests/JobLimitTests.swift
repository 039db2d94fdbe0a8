import Testing

@testable import TupleSpace

@Suite("The limits of jobs")
struct JobLimitTests {
    private func text(_ count: Int) -> Value { .string(String(repeating: "x", count: count)) }

    @Test("leave a job held if its result is refused", arguments: [[], TupleMutations.refusedEndingsLoseJobs])
    func refusedResult(fault: TupleMutations) {
        var q = TestQueue(fault)
        let id = q.add("a", ["unique": "k"])
        let ending: JobFields = ["ticket": q.take()["ticket"], "result": text(4_000)]
        q.fill()
        #expect(q.send(.finish, ending)["refused"] == "limit-reached")
        q.send(.clear)
        q.send(.finish, ending)
        #expect((q.status(id) == .done) == fault.isEmpty)
    }

    @Test("let a member drain a full queue", arguments: [[], TupleMutations.takesNeedMemory])
    func draining(fault: TupleMutations) {
        var q = TestQueue(fault)
        q.test.setPolicy(Policy(), of: "")
        q.caller = "ann"
        let own = q.fill()
        // She now has far more than remains free.
        q.caller = "bob"
        let count = own + q.fill()
        q.caller = "ann"
        while let ticket = q.take()["ticket"] { q.send(.finish, ["ticket": ticket, "result": "y"]) }
        #expect((q.tuples("results").count == count) == fault.isEmpty)
    }

    @Test("end the room beyond the limit, so that no flood of pauses fills the memory")
    func ceiling() {
        var q = TestQueue()
        q.test.setPolicy(Policy(), of: "")
        q.caller = "ann"
        q.fill()
        let codes = (0..<2_000).map { number in
            let pause = JobRequest(.pause, queue: "q\(number)")
            return q.test.send(.job(pause), as: "ann", session: 1, below: q.test.sequence + 1)?.failure?.code
        }
        #expect(codes[0] == nil && codes[1_999] != nil)
        #expect(q.test.machine.memoryUse < 10_000 + 64 << 10)
    }

    @Test("leave a job held if its steps examine too many tuples")
    func costlySteps() {
        var q = TestQueue()
        let id = q.add("a")
        for _ in 0..<20 { q.test.write("x", in: "s") }
        let step = Transaction.Step.absent(space: "s", .init([.plain(.type(.int))]))
        let finish = JobRequest(.finish, queue: "q", ["ticket": q.take()["ticket"]], steps: [step])
        q.test.harness.machine.tuples.examinedCandidates = 10
        #expect(q.test.send(.job(finish), as: "", session: 1)?.failure?.code == .templateTooBroad)
        #expect(q.status(id) == .running)
    }

    @Test("give the reserve to errors, but neither to tracebacks nor to steps")
    func reserve() {
        var q = TestQueue()
        q.fill()
        let ticket = q.take()["ticket"]
        let step = Transaction.Step.write(space: "s", .init([.value(text(400))]), lease: .forever)
        #expect(q.send(.finish, ["ticket": ticket], steps: [step])["refused"] == "limit-reached")
        #expect(q.send(.fail, ["ticket": ticket, "error": "no", "traceback": "here"]).status == .retry)
        #expect(q.tuples("errors").map(\.last) == ["no", ""])
    }

    @Test("include the policies, for verbs, chains and steps")
    func rights() {
        var q = TestQueue()
        let closed = Policy(write: Rule([[.user("root")]]))
        for space in ["s", "b jobs"] { q.test.setPolicy(closed, of: space) }
        q.caller = "ann"
        let (id, delayed) = (q.add("a", ["then": "b"]), q.add("later", ["delay": 9]))
        let ending: JobFields = ["ticket": q.take(in: q.open())["ticket"]]
        let step = Transaction.Step.write(space: "s", .init([.value(1)]), lease: .forever)
        #expect(q.send(.finish, ending)["refused"] == "not-allowed")
        #expect(q.send(.finish, ending, steps: [step])["refused"] == "not-allowed")
        q.caller = "bob"
        #expect(q.send(.finish, ending, steps: [])["refused"] == "not-allowed")
        #expect(q.send(.delete, ["id": delayed])["refused"] == "not-allowed")
        #expect(q.send(.clear)["refused"] == 1)
        q.test.setPolicy(Policy(take: closed.write), of: "q jobs")
        #expect(q.take()["refused"] == "not-allowed")
        #expect(q.status(id) == .running && q.tuples("results").isEmpty)
    }

    @Test("keep the largest jobs when they fail", arguments: [(100, JobStatus.failed), (12, .delayed)])
    func largest(spare: Int, status: JobStatus) {
        var q = TestQueue()
        let id = q.send(.add, ["job": text(Limits.tupleBytes - spare)])["id"]
        q.send(.fail, ["ticket": q.take()["ticket"], "error": text(2_000), "permanent": .bool(true)])
        #expect(q.status(id) == status)
    }

    @Test("hold for forged tuples")
    func forged() {
        let deep = (1..<Limits.nestingDepth).reduce(Value.null) { inner, _ in .list([inner]) }
        for odd in [Value.int(.max), .int(.min), 1e300, -1e300, "\n", .list([1e300]), deep] {
            var q = TestQueue()
            let options: JobFields = ["attempts": odd, "backoff": odd, "first": odd, "keep": odd, "then": odd]
            let id = q.test.write("job", "a", "normal", options.value, in: "q jobs")
            q.test.write(.number(of: id), " at once)", odd, odd, in: "q running")
            q.test.write("deaths", .number(of: id), odd, in: "q control")
            q.test.write(.decimal(id), odd, "", "", in: "q errors")
            #expect(q.take().status == .again)
            let ticket = q.take()["ticket"]
            var failing = q
            #expect(failing.send(.fail, ["ticket": ticket, "error": "no"])["error"] == "no")
            #expect(q.send(.finish, ["ticket": ticket]).status == .done)
        }
    }

    @Test("refuse invalid arguments")
    func arguments() {
        var q = TestQueue()
        let wrong: [JobFields] = [
            ["dealy": 1], ["delay": -1], ["at": 1e300], ["delay": 1, "at": 1], ["priority": "urgent"], ["attempts": 0],
            ["keep": 0], ["limit": "1"], ["then": "q"], ["then": "\n"], ["backoff": 1e9], ["headers": 1], ["unique": 1],
        ]
        for var options in wrong {
            options["job"] = "a"
            #expect(q.send(.add, options)["refused"] == "malformed", "\(options)")
        }
        let id = q.add("a")
        #expect(q.send(.finish, ["ticket": q.take()["ticket"], "next": .map([])])["refused"] == "malformed")
        #expect(q.status(id) == .running)
    }
}
