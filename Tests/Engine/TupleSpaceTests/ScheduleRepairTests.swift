import Testing

@testable import TupleSpace

extension TestQueue {
    fileprivate mutating func set(_ name: String = "s") {
        #expect(send(.schedule, ["name": .string(name), "cron": "10000", "job": "a"]).status == .done)
    }

    fileprivate var scanned: [ScheduleState] {
        var (scan, found) = (ScheduleScan(), [ScheduleState]())
        while !scan.isDone { found += scan.next(in: test.machine) }
        return found
    }

    fileprivate mutating func repair(_ state: ScheduleState, as caller: String = "!") -> JobFields {
        let due = test.machine.wallStamp + 5_000
        let request = state.repair(due: due, mark: .init(due: due, local: due, edition: "e"))
        return Self.fields(test.send(.job(request), as: caller, session: 3, below: test.sequence + 1))
    }

    /// The number of jobs that the next period brings.
    fileprivate mutating func runs() -> Int {
        pass(seconds: 10)
        return (0..<6).count { _ in
            let job = take()
            return job.status == .job && send(.finish, ["ticket": job["ticket"]]).status == .done
        }
    }
}

@Suite("A listed schedule")
struct ScheduleRepairTests {
    enum Loss: CaseIterable { case account, clearing, take }

    @Test("runs again after the loss of its tick", arguments: Loss.allCases, [false, true])
    func lost(loss: Loss, isSetAgain: Bool) throws {
        var q = TestQueue()
        q.caller = "ann"
        // Without policies, tuples have no owners.
        q.test.setPolicy(Policy())
        q.set()
        switch loss {
        case .account: q.test.send(.dropHidden(user: "ann"), as: "!", session: 3)
        case .clearing: q.test.send(.dropHeld(space: "q jobs", before: TupleID(.max)), as: "!", session: 3)
        case .take:
            q.pass(seconds: 10)
            q.test.send(.take("tick", .any, .any, in: "q jobs", holds: false), session: 2)
        }
        let state = try #require(q.scanned.first)
        #expect(state.ticks.isEmpty)
        if isSetAgain { q.set() } else { #expect(q.repair(state).status == .done) }
        #expect(q.repair(state).status == .lost)
        q.set()
        #expect([q.runs(), q.runs()] == [1, 1])
        q.send(.unschedule, ["name": "s"])
        #expect(!q.tuples("control").contains { $0[0] == "local time" })
    }

    @Test("stays without its tick at the level of release 0.4.0")
    func oldLevel() {
        var q = TestQueue()
        q.test = TestMachine(level: FeatureLevels.jobs)
        q.set()
        q.test.send(.dropHeld(space: "q jobs", before: TupleID(.max)), as: "!", session: 3)
        q.set()
        #expect(q.runs() == 0)
        #expect(q.scanned.isEmpty)
    }

    @Test("gets no second tick while an old worker holds the first, and loses a surplus one")
    func oneTick() throws {
        var q = TestQueue()
        q.set()
        q.test.write("tick", .number(of: try #require(q.scanned.first).id), 0, in: "q jobs")
        #expect(q.repair(q.scanned[0]).status == .done)
        #expect(q.runs() == 1)
        q.pass(seconds: 10)
        q.test.send(.take("tick", .any, .any, in: "q jobs", holds: true), session: 2)
        q.set()
        #expect(q.scanned.isEmpty && q.test.machine.heldCount == 1)
    }

    @Test("is found with its tick among many schedules and delayed jobs")
    func many() {
        var q = TestQueue()
        for number in 0..<110 { q.set("s\(number)") }
        let jobs = Value.list([Value](repeating: "x", count: JobLimits.examined))
        #expect(q.send(.add, ["jobs": jobs, "delay": 0.001]).status == .added)
        #expect(q.scanned.map(\.ticks.count) == [Int](repeating: 1, count: 110))
    }

    @Test("lets nobody fill the memory through repairs")
    func flood() {
        var q = TestQueue()
        q.test.setPolicy(Policy())
        q.test.harness.apply(0, 0, .limitMemory(40_000))
        let tuple = Tuple("schedule", "s", "1", "UTC", "a", .map([]))
        let write = Transaction.Step.write(space: "q control", .init(tuple.fields.map { .value($0) }), lease: .forever)
        for _ in 0..<70 {
            q.test.send(.statement(Transaction([.init(.always, [write])])), as: "ann", below: q.test.sequence + 1)
        }
        let replies = q.scanned.map { q.repair($0) }
        #expect(replies.first?.status == .done && replies.last?["refused"] == "limit-reached")
        q.caller = "bob"
        #expect(q.add("x") != nil)
    }

    @Test("is repaired by admins only, also in a closed queue, unless strangers may have written it")
    func rights() throws {
        var q = TestQueue()
        q.caller = "ann"
        q.set()
        let rule = Rule([[.user("ann")]])
        for space in ["q jobs", "q control"] {
            q.test.send(.setPolicy(space: space, Policy(write: rule, read: rule, take: rule)), as: "!", session: 3)
            #expect(q.scanned.isEmpty == (space == "q jobs"))
        }
        let state = try #require(q.scanned.first)
        #expect(q.repair(state, as: "ann")["refused"] == "not-allowed")
        #expect(q.repair(state).status == .done)
        #expect(q.runs() == 1)
    }
}
