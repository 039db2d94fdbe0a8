import Testing

@testable import TupleSpace

@Suite("Tables that all callers share")
struct ShareTests {
    /// With accounts: there is a policy.
    private func test(level: UInt32 = FeatureLevels.shares) -> TestMachine {
        var test = TestMachine(level: level)
        test.setPolicy(Policy(write: .signedIn), of: "rights")
        return test
    }

    /// - Returns: how many sessions a caller could open.
    private func open(_ count: Int, from first: UInt64, as caller: String, _ test: inout TestMachine) -> Int {
        for number in 0..<UInt64(count) {
            test.harness.add(first + number, 0, .openSession(timeoutMilliseconds: 10_000), caller: caller)
        }
        return test.harness.commit().count { $0.reply == .done }
    }

    @Test(
        "A user who opens as many sessions as possible leaves as many for others, and the servers can always open some")
    func sessions() throws {
        var test = test()
        let before = test.machine.sessionCount
        let greedy = open(Limits.sessions, from: 1_000_000, as: "mallory", &test)
        #expect(greedy == (Limits.sessions - before + 1) / 2)
        #expect(open(100, from: 2_000_000, as: "ann", &test) == 100)
        #expect(open(1, from: 3_000_000, as: "mallory", &test) == 0)
        // Each further greedy user gets less, and none gets everything.
        for number in 0..<30 {
            _ = open(Limits.sessions / 4, from: UInt64(number + 10) * 1_000_000, as: "user\(number)", &test)
        }
        #expect(test.machine.sessionCount <= Limits.sessions)
        #expect(open(3, from: 100_000_000, as: "!", &test) == 3)
        let restored = try test.harness.restored(pieceBytes: 1 << 20)
        #expect(restored.table.shares[CallerCounts.key(Array("mallory".utf8))] == greedy)
    }

    @Test(
        "Without a policy, or at an older feature level, one caller may open all sessions", arguments: [true, false])
    func open(isOld: Bool) {
        var test = isOld ? test(level: FeatureLevels.released) : TestMachine(level: FeatureLevels.shares)
        let before = test.machine.sessionCount
        #expect(open(Limits.sessions, from: 1_000_000, as: "", &test) == Limits.sessions - before)
    }

    /// Writes a tuple into each of so many new spaces, in a session of its own.
    /// - Returns: how many it could.
    private func fill(
        _ count: Int, _ prefix: String, as caller: String, lease: UInt64? = nil, _ test: inout TestMachine
    )
        -> Int
    {
        let session = UInt64(test.machine.appliedIndex) + 1_000
        test.harness.open(session)
        for number in 0..<count {
            let (space, tuple) = ("\(prefix)\(number)", Tuple(1))
            let write =
                lease.map { Operation.writeLeased(space: space, tuple: tuple, leaseMilliseconds: $0) }
                ?? .write(space: space, tuple: tuple)
            test.harness.add(session, UInt64(number + 1), write, caller: caller)
        }
        return test.harness.commit().count { $0.reply.failure == nil }
    }

    private func write(to space: String) -> Transaction.Step {
        .write(space: space, .init([.value(1)]), lease: .forever)
    }

    @Test("A space without tuples gives its number to another")
    func emptySpaces() throws {
        var test = test()
        for round in 0..<12 { #expect(fill(8_000, "a\(round) ", as: "mallory", lease: 0, &test) == 8_000) }
        #expect(test.machine.spaceCount == Limits.spaces - Limits.placesKept)
        test.write(1, in: "mine", as: "ann")
        #expect(test.count(in: "mine") == .count(1))
        // A space with a policy does not count as empty.
        #expect(test.machine.answer(.policy(space: "rights"), as: .operator) == .policy(Policy(write: .signedIn)))
        let restored = try test.harness.restored(pieceBytes: 1 << 20)
        #expect(encoded(restored) == encoded(test.machine))
    }

    @Test("A user who fills spaces gets half of them, and accounts can still be set up")
    func fullSpaces() {
        var test = test()
        var got = 0
        for round in 0..<9 { got += fill(8_000, "b\(round) ", as: "mallory", &test) }
        #expect(got == (Limits.spaces - Limits.placesKept) / 2)
        #expect(fill(10, "ann ", as: "ann", &test) == 10)
        let transaction = Operation.statement(Transaction([.init(.always, [write(to: "new"), write(to: "newer")])]))
        #expect(test.send(transaction, as: "mallory")?.failure?.code == .tooManySpaces)
        #expect(test.send(transaction, as: "ann")?.failure == nil)

        var open = TestMachine(level: FeatureLevels.shares)
        for round in 0..<9 { _ = fill(8_000, "c\(round) ", as: "", &open) }
        #expect(open.send(.write(1, in: "one more"))?.failure?.code == .tooManySpaces)
        for number in 0..<12 { open.setPolicy(Policy(), of: "policy \(number)") }
    }

    @Test("A user who has created empty spaces can fill no more of them than of new ones")
    func filledLater() {
        var test = test()
        var got = 0
        for round in 0..<8 { _ = fill(8_000, "d\(round) ", as: "mallory", lease: 0, &test) }
        for round in 0..<8 { got += fill(8_000, "d\(round) ", as: "mallory", &test) }
        #expect(got == (Limits.spaces - Limits.placesKept) / 2)
        #expect(fill(10, "d7 79", as: "ann", &test) == 10, "what nobody has filled anybody may")
    }

    @Test("Removing failure tuples needs no room")
    func takenBack() {
        var test = test()
        test.harness.open(9, caller: "ann")
        #expect(test.send(.leave([FailureTuple(Tuple(1), to: "s")]), as: "ann", session: 9) == .done)
        test.harness.machine.lastWills.set(
            .init(credential: [], tuples: [], byteCount: Limits.failureTupleBytes - 3, owner: 0), of: 99)
        #expect(test.send(.leave([FailureTuple(Tuple(1, 2), to: "s")]), as: "ann", session: 9)?.failure != nil)
        #expect(test.send(.leave([]), as: "ann", session: 9) == .done)
    }

    @Test("Keys, reservations, waiting takes and failure tuples count against their caller until they are gone")
    func counted() throws {
        var test = test()
        let (ann, key) = ("ann", CallerCounts.key(Array("ann".utf8)))
        test.write(1)
        test.write(2)
        test.send(.keyed(key: "k", digest: [], .write(3, in: "other")), as: ann)
        let reservation = test.reserve(as: ann)
        let waiting = test.wait(.take("nothing", timeout: .forever), as: ann)
        test.harness.open(9, caller: ann)
        test.send(.leave([FailureTuple(Tuple(1), to: "s")]), as: ann, session: 9)
        for machine in [test.machine, try test.harness.restored()] {
            #expect(machine.keys.shares[key] == 1)
            #expect(machine.reservations.shares[key] == 1)
            #expect(machine.waiters.shares[key] == 1)
            #expect(machine.lastWills.shares[key] == machine.lastWills.byteCount)
            #expect(machine.lastWills.byteCount > 0)
        }
        test.send(.reservation(reservation, .complete), as: ann)
        test.send(.cancel(sequence: waiting), as: ann)
        test.send(.endSession, as: ann, session: 9)
        test.pass(milliseconds: Limits.idempotencyLifetimeMilliseconds + 1)
        let machine = test.machine
        #expect(machine.keys.shares[key] == 0 && machine.reservations.shares[key] == 0)
        #expect(machine.waiters.shares[key] == 0 && machine.lastWills.shares[key] == 0)
    }
}
