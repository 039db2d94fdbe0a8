import Testing

@testable import TupleSpace

@Suite("The replies that a session keeps")
struct KeptReplyTests {
    private let any = Template(.any)
    private var anything: Transaction.TemplateExpression { .init([.plain(.any)]) }

    /// A sixteenth of what a session may keep, together with what stands around a found tuple.
    private static let share = Value.bytes([UInt8](repeating: 7, count: Limits.keptReplyBytes / 16 - 26))

    /// - Returns: a test whose session 1 keeps exactly what it may, by final takes with the numbers returned.
    private func full(level: UInt32 = FeatureLevels.released) -> (test: TestMachine, takes: [UInt64]) {
        var test = TestMachine(level: level)
        let takes = (0..<16).map { _ in
            test.write(Self.share)
            test.send(.take(.any))
            return test.sequence
        }
        return (test, takes)
    }

    /// One more byte, at least.
    private func overfill(_ test: inout TestMachine) {
        test.write("one more")
        #expect(
            test.send(.take(.any))?.first == "one more", "at the limit there is room for one more, whatever its size")
    }

    /// One of each kind that a client may ask for, and that is bounded.
    private static let bounded: [TupleSpace.Operation] = [
        .write(1), .writeLeased(space: "s", tuple: Tuple(1), leaseMilliseconds: 5),
        .renew(space: "s", id: TupleID(1), lease: .forever), .takeByID(space: "s", id: TupleID(1)),
        .takeAll(space: "s", template: Template(.any), page: Page(limit: 1)),
        .replace(space: "s", id: TupleID(1), tuple: Tuple(1)), .take(.any), .take(.any, holds: true),
        .take(.any, timeout: .forever), .statement(Transaction([.init(.always)])), .reserve(1),
        .reservation(ReservationID(1), .complete), .leave([]), .setPolicy(space: "s", nil),
        .setToken(TokenRecord(digest: .test(1), user: "u")), .removeToken(.test(1)),
        .dropHeld(space: "s", before: TupleID(1)),
        .keyed(key: "k", digest: [], .write(1)),
    ]

    @Test(
        "are limited: further commands are refused with the limit, and succeed after an acknowledgement"
    )
    func refused() {
        let (fresh, takes) = full()
        var test = fresh
        overfill(&test)
        let (tuples, spaces) = (test.machine.tupleCount, test.machine.spaceCount)
        var refused: [UInt64] = []
        for operation in Self.bounded {
            let failure = test.send(operation, as: "!")?.failure
            #expect(failure?.code == .sessionWindowFull, "\(operation)")
            #expect(failure?.message.contains("more than \(Limits.keptReplyBytes) bytes") == true)
            refused.append(test.sequence)
        }
        #expect(test.machine.tupleCount == tuples && test.machine.spaceCount == spaces && test.machine.keyCount == 0)
        #expect(test.machine.waiterCount == 0)
        // A repeated command gets the same reply, and other users' sessions still have room.
        #expect(test.harness.reply(1, takes[0], .take(.any))?.first == Self.share)
        #expect(test.send(.write(1, in: "t"), session: 2)?.failure == nil)
        // Refused is not done: the same numbers do it when there is room.
        test.send(.acknowledge, singles: [takes[0]])
        for (sequence, operation) in zip(refused, Self.bounded) {
            let failure = test.harness.reply(1, sequence, operation, caller: "!")?.failure
            #expect(failure?.code != .sessionWindowFull, "\(operation)")
        }
    }

    @Test("do not prevent acknowledging, cancelling, releasing or ending the session when they exceed the limit")
    func exempt() {
        var test = full().test
        let waiting = test.wait(.take("never", timeout: .forever))
        test.write("held")
        test.send(.take("held", holds: true))
        let held = test.sequence
        overfill(&test)
        #expect(test.send(.cancel(sequence: waiting)) == .done && test.outcome(waiting) == .noMatch)
        #expect(test.send(.release(sequence: held)) == .done && test.machine.heldCount == 0)
        #expect(test.send(.openSession(timeoutMilliseconds: 5_000)) == .done)
        #expect(test.send(.acknowledge) == .done)
        #expect(test.send(.endSession) == .done)
    }

    @Test("leave room for other users' small replies in a server's session", arguments: [true, false])
    func shared(hasLevel: Bool) {
        var test = TestMachine(level: FeatureLevels.workBudget - (hasLevel ? 0 : 1))
        test.setPolicy(Policy(), of: "s")
        test.write(Self.share)
        let large = TupleSpace.Operation.statement(Transaction([.init(.read(space: "s", anything))]))
        for operation in [.keyed(key: "k", digest: [], large), large] {
            let refusals = (0..<20).compactMap { _ in test.send(operation, as: "eve")?.failure }
            #expect(refusals.last == (hasLevel ? .sharedSessionIsFull : .keepsTooMuch))
        }
        let post = Transaction([.init(.always, [.write(space: "s", .init([.value(1)]), lease: .forever)])])
        for operation in [TupleSpace.Operation.write(1), .keyed(key: "k", digest: [], .statement(post))] {
            #expect(test.send(operation, as: "ann")?.failure == (hasLevel ? nil : .keepsTooMuch))
        }
    }

    @Test("are the same after a restart from a snapshot")
    func restored() throws {
        var test = full().test
        test.harness.machine = try test.harness.restored(pieceBytes: 1 << 20)
        overfill(&test)
        test.harness.machine = try test.harness.restored(pieceBytes: 1 << 20)
        #expect(test.send(.write(1))?.failure == .keepsTooMuch)
    }

    @Test("limit only take-all and transactions until the cluster's feature level is raised")
    func lowerLevel() {
        var test = full(level: 0).test
        overfill(&test)
        #expect(test.send(.write("a", in: "t"))?.failure == nil)
        #expect(test.send(.take(.any, in: "t"))?.first == "a")
        #expect(test.send(.statement(Transaction([.init(.always)])))?.failure == .keepsTooMuch)
        let takeAll = TupleSpace.Operation.takeAll(space: "s", template: any, page: Page(limit: 1))
        #expect(test.send(takeAll)?.failure == .keepsTooMuch)
        // The leader says the level by the log, and it never falls.
        test.harness.apply(0, 0, .raiseLevel(FeatureLevels.released))
        test.harness.apply(0, 0, .raiseLevel(1))
        #expect(test.send(.write(1))?.failure == .keepsTooMuch)
    }

    @Test(
        "fail waiting takes when they exceed the limit; the tuple goes to the next waiter, which may hold it"
    )
    func waiting() {
        var test = full().test
        let waits: [TupleSpace.Operation] = [
            .take(.any, timeout: .forever), .reserve(1_000, timeout: .forever),
            .statement(Transaction([.init(.take(space: "s", anything))], timeout: .forever)),
            .keyed(key: "k", digest: [], .take(.any, timeout: .forever)),
        ]
        let sequences = waits.map { test.wait($0) }
        let holds = test.wait(.take(.any, timeout: .forever, holds: true))
        test.write("one more", in: "t")
        #expect(test.send(.take(.any, in: "t"))?.first == "one more")
        test.write(1)
        for sequence in sequences { #expect(test.outcome(sequence)?.failure == .keepsTooMuch) }
        #expect(test.outcome(holds)?.first == 1)
        // Nothing was done under the key, and so it is free.
        test.write(2)
        #expect(test.send(waits[3], session: 3)?.first == 2)
    }
}
