import Testing

@testable import TupleSpace

@Suite("Rights at apply")
struct RightsTests {
    private let any = Template(.any)
    private var anything: Transaction.TemplateExpression { .init([.plain(.any)]) }

    private func waitingStatement() -> TupleSpace.Operation {
        .statement(Transaction([.init(.take(space: "s", anything))], timeout: .forever))
    }

    /// A final take, one that holds, a reserve and a transaction, all of which wait for anything in the space s.
    private func everyWait() -> [TupleSpace.Operation] {
        [
            .take(.any, timeout: .forever), .take(.any, timeout: .forever, holds: true),
            .reserve(5_000, timeout: .forever),
            waitingStatement(),
        ]
    }

    @Test("A command with a token costs the same, however many sessions there are")
    func costByToken() {
        func test(sessions: Int) -> (TestMachine, ann: String) {
            var test = TestMachine()
            let ann = test.know("ann")
            test.harness.open(9, caller: ann)
            for id in 10..<10 + sessions { test.harness.open(UInt64(id)) }
            return (test, ann)
        }
        func write(_ test: inout TestMachine, as ann: String) -> Duration {
            let sequence = test.sequence + 1
            return ContinuousClock().measure { test.send(.write(1), as: ann, session: 9, below: sequence) }
        }
        var (few, many) = (test(sessions: 0), test(sessions: 20_000))
        // The fastest of single writes: nothing else that runs here makes that slower.
        let rounds = (0..<500).map { _ in (write(&few.0, as: few.ann), write(&many.0, as: many.ann)) }
        let (ofFew, ofMany) = (rounds.map(\.0).min()!, rounds.map(\.1).min()!)
        #expect(few.0.machine.tupleCount == 500 && many.0.machine.tupleCount == 500)
        #expect(ofMany < ofFew * 4)
    }

    @Test(
        "A waiter whose token was revoked is refused when a tuple arrives, and the tuple goes to the next waiter",
        arguments: 0..<4)
    func tokenRemoved(kind: Int) {
        var test = TestMachine()
        let ann = test.know("ann")
        let waiting = test.wait(everyWait()[kind], as: ann)
        let next = test.wait(.take(.any, timeout: .forever), session: 2)
        test.send(.removeToken(.test(UInt8(ascii: "a"))), as: "!", session: 3)
        #expect(test.outcome(waiting) == nil, "nothing has come")
        test.write(1)
        #expect(test.outcome(waiting)?.failure == .unknownToken)
        #expect(test.outcome(next, session: 2)?.first == 1)
        #expect(test.machine.waiterCount == 0 && test.machine.reservationCount == 0)
    }

    @Test(
        "Tuples that a user may not read are invisible to them, and forbidden actions on readable ones are refused")
    func byID() {
        var test = TestMachine()
        let ann = test.know("ann")
        let (hers, other) = (test.write("ann"), test.write("bob"))
        test.setPolicy(Policy(write: .nobody, read: Rule([[.fieldIsCaller(0)]]), take: .nobody))
        for (id, reply) in [(hers, nil), (other, .noMatch)] as [(TupleID, Reply?)] {
            for operation in [
                .renew(space: "s", id: id, lease: .forever), .takeByID(space: "s", id: id),
                .replace(space: "s", id: id, tuple: Tuple("ann")),
            ] as [TupleSpace.Operation] {
                let answer = test.send(operation, as: ann)
                if let reply { #expect(answer == reply) } else { #expect(answer?.failure?.code == .notAllowed) }
            }
        }
        #expect(test.machine.answer(.count(space: "s", template: any), as: .user("ann")) == .count(1))
        #expect(test.machine.mayRead(Tuple("ann"), in: "s", as: .user("ann")))
        #expect(!test.machine.mayRead(Tuple("bob"), in: "s", as: .user("ann")))
    }

    @Test("A failure says who may not do what, where")
    func messages() {
        var test = TestMachine()
        let ann = test.know("ann")
        test.setPolicy(Policy(write: Rule([[.fieldIsCaller(0)]]), take: .nobody))
        #expect(
            test.send(.write("bob"), as: ann)?.failure?.message
                == "User ann may not write a tuple like this to space s.")
        #expect(
            test.send(.take(.any), as: "")?.failure?.message == "A caller with no token may not take from the space s.")
        #expect(test.send(.take(.any), as: "!")?.failure?.message == "An operator may not take from the space s.")
        let raising = test.send(.raiseLevel(9), as: "!")?.failure
        #expect(raising?.code == .notAllowed && raising?.message.contains("feature level") == true)
        #expect(test.machine.featureLevel == FeatureLevels.released)
    }

    @Test(
        "At the limit of tokens a new one is refused until one is removed, but existing ones can be changed")
    func tokenLimit() throws {
        var test = TestMachine()
        for number in 0..<Limits.tokens - 1 {
            let text = String(repeating: "0", count: 58) + String(number + 100_000, radix: 10)
            test.harness.machine.rights.set(TokenRecord(digest: try #require(TokenDigest(text)), user: "u"))
        }
        func set(_ token: UInt8, _ user: String) -> Reply? {
            test.send(.setToken(TokenRecord(digest: .test(token), user: user)), as: "!")
        }
        #expect(set(1, "ann") == .done)
        let failure = set(2, "bob")?.failure
        #expect(failure?.code == .limitReached && failure?.message.contains("\(Limits.tokens) tokens") == true)
        #expect(set(1, "eve") == .done)
        #expect(test.send(.removeToken(.test(1)), as: "!") == .done)
        #expect(set(2, "bob") == .done)
    }

    @Test("A policy creates its space, and is refused if that would exceed the limit of spaces")
    func spaceLimit() {
        var test = TestMachine()
        for number in 0..<Limits.spaces - 1 {
            Array("\(number)".utf8).withUnsafeBytes { _ = test.harness.machine.tuples.addSpace($0) }
        }
        test.setPolicy(Policy(), of: "last")
        #expect(test.machine.spaceCount == Limits.spaces)
        let failure = test.send(.setPolicy(space: "more", Policy()), as: "!")?.failure
        #expect(failure?.code == .tooManySpaces && failure?.message.contains("\(Limits.spaces)") == true)
        test.setPolicy(Policy(), of: "0")
        test.setPolicy(Policy(), of: "")
    }

    @Test("A session belongs to the user who opened it, with any of that user's tokens")
    func sessionOwner() {
        var test = TestMachine()
        let (ann, bob) = (test.know("ann"), test.know("bob"))
        let other = test.know("ann", token: 200)
        test.harness.open(9, caller: ann)
        for stranger in [bob, "", "!"] {
            #expect(test.send(.write(1), as: stranger, session: 9)?.failure == .notYours)
            #expect(test.send(.endSession, as: stranger, session: 9)?.failure == .notYours)
        }
        #expect(test.send(.write(1), as: other, session: 9)?.failure == nil)
        #expect(test.send(.write(1), as: "ann", session: 9)?.failure == nil)
        #expect(test.machine.tupleCount == 2)
    }
}
