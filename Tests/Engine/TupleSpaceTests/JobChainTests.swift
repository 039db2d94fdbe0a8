import Testing

@testable import TupleSpace

@Suite("The id of a chain")
struct JobChainTests {
    private static let options: JobFields = ["then": .list(["b", "c"]), "attempts": 1, "keep": 60]

    @Test("leads from each queue to the present step", arguments: ["q", "b", "c"])
    func following(asked: String) {
        var q = TestQueue()
        let id = q.add("a", Self.options)
        for name in ["q", "b"] { q[name].finishNext() }
        #expect(q[asked].send(.state, ["id": id])["queue"] == (asked == "c" ? nil : .string("c")))
        #expect(q[asked].status(id) == .waiting)
        var deleted = q
        #expect(deleted[asked].send(.delete, ["id": id]).status == .done)
        #expect(deleted.status(id) == .unknown)
        let step = q["c"].take()
        #expect(step["id"] != id, "functions use it as the key of their effects")
        #expect(q["c"].status(step["id"]) == .running)
        #expect(q[asked].send(.cancel, ["id": id]).status == .done)
        q["c"].send(.release, ["ticket": step["ticket"]])
        q.pass(seconds: 89 * 86_400)
        #expect(q[asked].status(id) == .failed)
        #expect(q["c"].send(.failed).list("jobs").map { $0.asFields?["id"] } == [id])
        #expect(q[asked].send(.retry, ["id": id])["id"] == id)
        q.pass(seconds: 2 * 86_400)
        #expect(q["c"].finishNext() == step["id"])
        #expect(q[asked].send(.state, ["id": id])["result"] == "c")
        #expect(q["c"].status(step["id"]) == .done)
    }

    @Test("cannot be claimed by a forged job in another queue")
    func claimed() {
        var q = TestQueue()
        let id = q["b"].add("private")
        let options: JobFields = ["id": id, "then": .list(["b"])]
        q.test.write("job", "forged", "normal", options.value, in: "q jobs")
        q.finishNext()
        #expect(q["b"].send(.state, ["id": id])["job"] == "private")
    }

    @Test("leaves nothing behind when the results expire or are cleared")
    func leftovers() {
        var q = TestQueue()
        let id = q.add("a", Self.options)
        q.finishNext()
        q.send(.clear, ["results": .bool(true)])
        #expect(q.status(id) == .waiting)
        for name in ["b", "c"] { q[name].finishNext() }
        var cleared = q
        for name in ["q", "b", "c"] { cleared[name].send(.clear, ["results": .bool(true)]) }
        q.pass(seconds: 60)
        #expect([q, cleared].map(\.test.machine.tuples.count) == [0, 0])
    }

    @Test("has no links before the upgrade, and gets one when its step fails afterwards")
    func upgrade() {
        var q = TestQueue(level: FeatureLevels.jobs)
        let id = q.add("a", Self.options)
        q.finishNext()
        #expect(q.status(id) == .done && q.test.machine.tuples.count == 2)
        q.test.harness.apply(0, 0, .raiseLevel(FeatureLevels.chainIDs))
        let ticket = q["b"].take()["ticket"]
        q["b"].send(.fail, ["ticket": ticket, "error": "no"])
        #expect(q["b"].send(.retry, ["id": id])["id"] == id)
    }

    @Test("needs no rights for other queues, and gives none")
    func rights() {
        var q = TestQueue()
        let id = q.add("a", ["then": "b"])
        q.finishNext()
        for (space, user) in [("q control", "ann"), ("b control", "bob")] {
            let rule = Rule([[.user(user)]])
            q.test.setPolicy(Policy(write: rule, read: rule, take: rule), of: space)
        }
        q.caller = "ann"
        #expect(q.send(.cancel, ["id": id]).status == .unknown)
        q.add("another", ["then": "b"])
        q.finishNext()
        q.caller = "bob"
        for _ in 0..<2 { q["b"].finishNext() }
    }

    @Test("does not follow forged links into another queue, or in a circle")
    func forgery() throws {
        var q = TestQueue()
        let id = Value.number(of: try #require(q["b"].add("a")?.asID))
        q.test.send(.write(space: "q control", tuple: Tuple(["chain", id, id, "b", "b"])))
        #expect(q.send(.delete, ["id": id]).status == .unknown)
        q.test.send(.write(space: "b control", tuple: Tuple(["chain", id, id, "q", "q"])))
        #expect(q.status(id) == .waiting)
    }
}

extension TestQueue {
    /// Gives the next job the queue's name as its result, and returns its id.
    @discardableResult
    fileprivate mutating func finishNext() -> Value? {
        let job = take()
        #expect(send(.finish, ["ticket": job["ticket"], "result": .string(name)]).status == .done)
        return job["id"]
    }
}
