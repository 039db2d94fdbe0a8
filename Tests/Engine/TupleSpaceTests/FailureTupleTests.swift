import Testing

@testable import TupleSpace

@Suite("Failure tuples")
struct FailureTupleTests {
    private func expire(_ test: inout TestMachine, _ sessions: UInt64...) {
        test.harness.apply(0, 0, .expireSessions(sessions.map { SessionID($0) }))
    }

    @Test("are written once and in order when their session expires, and go to waiting takes")
    func deposited() throws {
        var test = TestMachine()
        let ann = test.know("ann")
        test.write("held")
        test.send(.take(.any, holds: true))
        let left = [FailureTuple(Tuple("first"), to: "s"), FailureTuple(Tuple("second"), to: "t")]
        #expect(test.send(.leave(left), as: ann) == .done)
        #expect(test.machine.spaceCount == 1 && test.kinds == [.write, .take])
        let waiting = test.wait(.take("first", timeout: .forever), session: 2)
        // A server that begins with a snapshot of it does the same.
        test.harness.machine = try test.harness.restored()
        expire(&test, 1, 1)
        #expect(test.outcome(waiting, session: 2)?.first == "first")
        #expect(test.machine.answer(.read(space: "t", template: Template(.any))).first == "second")
        #expect(test.kinds == [.write, .take, .giveBack, .write, .take, .write])
        #expect(test.harness.events().map(\.caller) == ["", "", "", "ann", "", "ann"])
        expire(&test, 1)
        #expect(test.kinds.count == 6 && test.machine.tupleCount == 2)
    }

    @Test("are not written if a later policy forbids them, and the server learns of that")
    func forbiddenMeanwhile() {
        var test = TestMachine()
        let ann = test.know("ann")
        let left = [FailureTuple(Tuple("bob"), to: "s"), FailureTuple(Tuple("ann"), to: "s")]
        #expect(test.send(.leave(left), as: ann) == .done)
        test.setPolicy(Policy(write: Rule([[.fieldIsCaller(0)]])))
        expire(&test, 1)
        #expect(test.harness.events().map(\.tuple.tuple) == [Tuple("ann")])
        #expect(test.harness.applied.refusedLastWills == ["s"])
    }

    @Test("have leases, which begin when they are written")
    func leases() {
        var test = TestMachine()
        test.send(
            .leave([
                FailureTuple(Tuple(1), to: "s", lease: .milliseconds(500)),
                FailureTuple(Tuple(2), to: "s", lease: .none),
            ]))
        test.pass(milliseconds: 1_000)
        let waiting = test.wait(.take(2, timeout: .forever), session: 2)
        expire(&test, 1)
        #expect(test.kinds == [.write, .write, .expire] && test.outcome(waiting, session: 2) == nil)
        #expect(test.machine.nextDeadline == test.harness.leaseTime + 500)
        test.pass(milliseconds: 500)
        #expect(test.kinds == [.write, .write, .expire, .expire])
    }

    @Test("are all refused if one is invalid, and the earlier ones stay")
    func refused() {
        var test = TestMachine()
        test.send(.leave([FailureTuple(Tuple(1), to: "s")]))
        for bad in [
            FailureTuple(Tuple(2), to: ""), FailureTuple(Tuple(2), to: String(repeating: "s", count: 129)),
            FailureTuple(Tuple(2), to: "s", lease: .milliseconds(Limits.leaseMilliseconds + 1)),
        ] {
            let operation = TupleSpace.Operation.leave([FailureTuple(Tuple(3), to: "s"), bad])
            let failure = test.send(operation)?.failure
            #expect(failure != nil && operation.refusal == failure, "\(bad)")
        }
        let longest = FailureTuple(Tuple(1), to: "s", lease: .milliseconds(Limits.leaseMilliseconds))
        #expect(test.send(.leave([longest]), session: 2) == .done)
        expire(&test, 1)
        #expect(test.harness.events().map(\.tuple.tuple) == [Tuple(1)])
    }

    @Test("A session's failure tuples are limited in number and bytes")
    func sessionLimits() {
        var test = TestMachine()
        func leave(_ tuples: [Tuple]) -> (reply: Reply?, validated: Failure?) {
            let operation = TupleSpace.Operation.leave(tuples.map { FailureTuple($0, to: "s") })
            return (test.send(operation), operation.refusal)
        }
        func of(bytes: Int) -> Tuple { Tuple(.bytes([UInt8](repeating: 1, count: bytes - 5))) }
        let count = Limits.failureTuplesPerSession
        let fine = leave([Tuple](repeating: Tuple(1), count: count))
        #expect(fine.reply == .done && fine.validated == nil)
        let many = leave([Tuple](repeating: Tuple(1), count: count + 1))
        #expect(many.reply?.failure == many.validated && many.validated?.code == .malformed)
        #expect(many.validated?.message.contains("at most \(count) failure tuples, and not \(count + 1)") == true)
        let half = Limits.failureTupleBytesPerSession / 2
        let full = leave([of(bytes: half), of(bytes: half)])
        #expect(full.reply == .done && full.validated == nil)
        #expect(test.machine.lastWills.byteCount == 2 * half)
        let large = leave([of(bytes: half), of(bytes: half + 1)])
        #expect(large.reply?.failure == large.validated && large.validated?.code == .tupleTooLarge)
        #expect(large.validated?.message.contains("at most \(2 * half) bytes, and not \(2 * half + 1)") == true)
        #expect(test.machine.lastWills.byteCount == 2 * half, "what was said before stands")
    }

    @Test("The bytes of all sessions' failure tuples are limited, and are freed when a session ends or sets fewer")
    func limit() throws {
        var test = TestMachine()
        let one = FailureTuple(Tuple(1), to: "s")
        let rest = Limits.failureTupleBytes - one.encodedTuple.count
        test.harness.machine.lastWills.set(.init(credential: [], tuples: [], byteCount: rest, owner: 0), of: 99)
        #expect(test.send(.leave([one]), session: 1) == .done)
        // In the place of as much, there is room.
        #expect(test.send(.leave([one]), session: 1) == .done)
        let failure = try #require(test.send(.leave([one]), session: 2)?.failure)
        #expect(failure.code == .limitReached && failure.message.contains("\(Limits.failureTupleBytes) bytes"))
        #expect(test.send(.leave([]), session: 1) == .done)
        #expect(test.send(.leave([one]), session: 2) == .done)
        #expect(test.send(.leave([one]), session: 1)?.failure == failure)
        expire(&test, 2)
        #expect(test.send(.leave([one]), session: 1) == .done)
    }

    @Test("cannot be set with an idempotency key")
    func notKeyed() {
        var test = TestMachine()
        let operation = TupleSpace.Operation.keyed(key: "k", digest: [], .leave([]))
        #expect(test.send(operation)?.failure?.code == .malformed)
        #expect(operation.refusal?.code == .malformed)
    }
}
