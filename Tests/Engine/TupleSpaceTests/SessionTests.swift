import Testing
import TupleSpace

@Suite("A session")
struct SessionTests {
    private func code(_ reply: Reply?) -> Failure.Code? {
        if case .failed(let failure)? = reply { failure.code } else { nil }
    }

    @Test("is not changed by opening it again")
    func reopen() {
        var harness = Harness(sessions: 1)
        #expect(harness.reply(1, 0, .openSession(timeoutMilliseconds: 20_000)) == .done)
        #expect(harness.sessionsOpened.isEmpty)
        #expect(harness.machine.sessionTimeout(SessionID(1)) == 10_000)
    }

    @Test("refuses commands beyond its window, and names the limit")
    func window() {
        var harness = Harness(sessions: 1)
        for i in 1...UInt64(Limits.sessionWindow) { harness.add(1, i, .cancel(sequence: 0)) }
        harness.commit()
        let beyond = UInt64(Limits.sessionWindow) + 1
        let reply = harness.reply(1, beyond, .write(1))
        #expect(code(reply) == .sessionWindowFull)
        #expect(harness.machine.tupleCount == 0)
        if case .failed(let failure)? = reply { #expect(failure.message.contains("8192")) }
        // Refused is not done, so the same number may do it when there is room.
        #expect(code(harness.reply(1, beyond, .write(1), singles: [7])) == nil)
        #expect(harness.machine.tupleCount == 1)
    }

    @Test("refuses waiting takes beyond its limit, names the limit, and continues without loss")
    func waiters() {
        var test = TestMachine()
        let limit = Limits.waitersPerSession
        let takes = (0..<limit).map { _ in test.wait(.take(.any, timeout: .forever, holds: true)) }
        for refused: TupleSpace.Operation in [
            .take(.any, timeout: .forever), .reserve(1_000, timeout: .forever),
            .keyed(key: "k", digest: [], .take(.any, timeout: .forever)),
            .statement(Transaction([.init(.take(space: "s", .init([.plain(.any)])))], timeout: .forever)),
        ] {
            let failure = test.send(refused)?.failure
            #expect(failure?.code == .tooManyWaiters && failure?.message.contains("4096 waiting") == true)
        }
        #expect(test.machine.waiterCount == limit)
        // The session itself can cancel one of them and write for the others: each gets its tuple, in turn.
        #expect(test.send(.cancel(sequence: takes[0])) == .done && test.outcome(takes[0]) == .noMatch)
        for (number, take) in takes.dropFirst().enumerated() {
            #expect(test.send(.write(.int(Int64(number))), singles: [test.sequence])?.failure == nil)
            #expect(test.outcome(take)?.first == .int(Int64(number)))
        }
        #expect(test.machine.waiterCount == 0 && test.machine.heldCount == limit - 1)
        // There is room again, and what nobody waited for is there.
        test.write("left")
        #expect(test.send(.take(.any, timeout: .forever))?.first == "left")
    }

    @Test("keeps single acknowledgements as ranges, and its floor jumps over them")
    func ranges() throws {
        var harness = Harness(sessions: 1)
        for i in 1...6 as ClosedRange<UInt64> { harness.apply(1, i, .cancel(sequence: 0)) }
        harness.apply(1, 7, .acknowledge, singles: [2, 3, 5, .max])
        harness.apply(1, 7, .acknowledge, below: 2)
        harness.machine = try harness.restored()
        for (sequence, known) in [(1, true), (2, true), (3, true), (4, false), (5, true), (6, false)]
            as [(UInt64, Bool)]
        {
            #expect((code(harness.reply(1, sequence, .cancel(sequence: 0))) == .alreadyAcknowledged) == known)
        }
        #expect(code(harness.reply(1, .max, .write(1))) == .alreadyAcknowledged)
        harness.apply(1, 7, .acknowledge, below: .max)
        #expect(code(harness.reply(1, .max, .write(1))) == .alreadyAcknowledged)
    }

    @Test("A client's session cannot end other sessions")
    func expireByClient() {
        var harness = Harness(sessions: 1, 2)
        #expect(code(harness.reply(1, 1, .expireSessions([SessionID(2)]))) == .notAllowed)
        #expect(harness.machine.sessionCount == 2)
    }
}
