import Testing

@testable import TupleSpace

@Suite("Memory that all callers share")
struct MemoryTests {
    private static let limit = 1 << 20
    private static let text = Value.string(String(repeating: "x", count: 10_000))

    /// - Parameter hasAccounts: with them, each has a share.
    private func test(hasAccounts: Bool = true) -> TestMachine {
        var test = TestMachine(level: FeatureLevels.memory)
        if hasAccounts { test.setPolicy(Policy(write: .signedIn), of: "rights") }
        test.harness.apply(0, 0, .limitMemory(UInt64(Self.limit)))
        return test
    }

    /// - Returns: how many tuples of 10 kB somebody could write, and why there were no more.
    private func fill(_ test: inout TestMachine, as caller: String, in space: String = "s") -> (count: Int, Failure?) {
        for count in 0..<1_000 {
            let write = Operation.write(space: space, tuple: Tuple([.int(Int64(count)), Self.text]))
            if let failure = test.send(write, as: caller)?.failure { return (count, failure) }
        }
        return (1_000, nil)
    }

    private func memory(_ test: TestMachine, of users: String...) -> [UInt64] {
        guard case .memory(let report) = test.machine.answer(.memory(of: users), as: .operator) else { return [] }
        return report.users
    }

    @Test("A user who keeps writing gets half of the memory; others still find room, and operators always do")
    func shares() {
        var test = test()
        let (greedy, failure) = fill(&test, as: "mallory")
        #expect((40...48).contains(greedy))
        #expect(failure?.code == .limitReached)
        #expect(failure?.message.contains("memory") == true)
        #expect(fill(&test, as: "ann").count > 15)
        #expect(fill(&test, as: "mallory").count == 0)
        for number in 0..<10 { _ = fill(&test, as: "user\(number)") }
        #expect(test.machine.memoryUse <= Self.limit)
        #expect(test.send(.write(space: "s", tuple: Tuple([Self.text])), as: "!")?.failure == nil)
        #expect(test.send(.write(space: "s", tuple: Tuple([Self.text])), as: Credential.serverName)?.failure == nil)
    }

    @Test(
        "Idempotency keys with empty replies leave room for others",
        arguments: [FeatureLevels.disk, FeatureLevels.payers])
    func emptyReplies(level: UInt32) {
        var test = test()
        test.harness.apply(0, 0, .raiseLevel(level))
        for number in 0..<3_500 {
            test.send(.keyed(key: "\(number)", digest: [], .take(.any)), as: "mallory", below: test.sequence)
        }
        #expect((fill(&test, as: "ann").count > 10) == (level == FeatureLevels.payers))
    }

    @Test("Without accounts there is one limit for all, and none while older programs may be there")
    func withoutAccounts() {
        var test = test(hasAccounts: false)
        #expect((85...98).contains(fill(&test, as: "").count))
        var old = TestMachine(level: FeatureLevels.shares)
        #expect(fill(&old, as: "").count == 1_000)
    }

    @Test("When memory is full, tuples can still be taken, moved and made smaller")
    func deletion() {
        var test = test()
        _ = fill(&test, as: "mallory")
        for number in 0..<12 { _ = fill(&test, as: "user\(number)") }
        let all = Template(.any, .any)
        let move = Transaction([
            .init(
                .take(space: "s", .init([.bind(0, .int), .bind(1, .string)])),
                [.write(space: "moved", .init([.formal(0), .formal(1)]), lease: .forever)])
        ])
        #expect(test.send(.statement(move), as: "mallory")?.failure == nil)
        let page = test.machine.answer(.readAll(space: "s", template: all, page: Page(limit: 1)), as: .operator)
        guard case .tuples(let found, _) = page, let first = found.first else { return #expect(Bool(false)) }
        #expect(test.send(.replace(space: "s", id: first.id, tuple: Tuple(1)), as: "mallory")?.failure == nil)
        let before = test.machine.memoryUse
        #expect(test.send(.takeAll(space: "s", template: all, page: Page(limit: 20)), as: "mallory")?.failure == nil)
        #expect(test.machine.memoryUse < before - 150_000)
        #expect(fill(&test, as: "ann").count > 0)
    }

    @Test("A tuple counts for the user for whom a server wrote it, or for the user who last replaced it")
    func owners() {
        var test = test()
        test.setPolicy(Policy(write: Rule([[.fieldIsCaller(1), .user(Credential.serverName)]])), of: "own")
        test.send(.write(space: "own", tuple: Tuple(["post", "ann", Self.text])), as: Credential.serverName)
        let owned = memory(test, of: "ann", "bob")
        #expect(owned[0] > 10_000 && owned[1] == 0)
        guard case .written(let id, _)? = test.send(.write(space: "s", tuple: Tuple([Self.text])), as: "ann") else {
            return #expect(Bool(false))
        }
        #expect(memory(test, of: "ann")[0] > 20_000)
        test.send(.replace(space: "s", id: id, tuple: Tuple([Self.text, 1])), as: "bob")
        #expect(
            memory(test, of: "ann", "bob") == [
                owned[0],
                owned[0] + UInt64(MemoryCost.of(Tuple([Self.text, 1])))
                    - UInt64(MemoryCost.of(Tuple(["post", "ann", Self.text]))),
            ])
    }

    @Test("Operators remove what a user wrote, also what is reserved, and leave what others wrote")
    func clear() {
        var test = test()
        _ = fill(&test, as: "mallory")
        let kept = test.write("kept", as: "ann")
        let own = Operation.reserve(
            space: "s", template: Template(.any, .any), timeout: .none, reservationMilliseconds: 100_000)
        _ = test.send(own, as: "mallory")
        #expect(test.machine.reservationCount == 1)
        #expect(test.send(.clear(user: "mallory"), as: "ann")?.failure?.code == .notAllowed)
        guard case .count(let count)? = test.send(.clear(user: "mallory"), as: "!") else { return #expect(Bool(false)) }
        #expect(count >= 40)
        #expect(test.send(.clear(user: "mallory"), as: "!") == .count(0))
        #expect(memory(test, of: "mallory") == [0])
        #expect(test.machine.reservationCount == 0)
        #expect(test.machine.tuples.isVisible(kept.rawValue, in: "s"))
    }

    @Test("Waiting requests use limited memory, and other users can still wait when one user's share is full")
    func waiting() {
        var test = test()
        _ = fill(&test, as: "mallory")
        let wait = Operation.take(
            space: "none", template: Template(.literal(Self.text)), timeout: .forever, holds: false)
        var count = 0
        while test.send(wait, as: "mallory") == nil, count < 1_000 { count += 1 }
        #expect((2...8).contains(count))
        #expect(
            test.send(.take(space: "jobs", template: Template(.any), timeout: .forever, holds: false), as: "ann") == nil
        )
    }

    @Test("Replies that nobody acknowledges are limited for all sessions of a user together")
    func replies() {
        var test = test()
        for session in 10..<30 as Range<UInt64> { test.harness.open(session, caller: "mallory") }
        var kept = 0
        for session in 10..<30 as Range<UInt64> {
            test.send(.write(space: "s", tuple: Tuple([Self.text])), as: "ann")
            let take = Operation.take(space: "s", template: Template(.any), timeout: .none, holds: false)
            if test.send(take, as: "mallory", session: session)?.failure == nil { kept += 1 }
        }
        #expect((5...9).contains(kept))
        // A client can continue after it has acknowledged its replies.
        let last = test.sequence + 1
        #expect(test.send(.acknowledge, as: "mallory", session: 10, below: last) == .done)
    }

    @Test("A snapshot keeps the limit, and whose memory every tuple takes")
    func snapshot() throws {
        var test = test()
        _ = fill(&test, as: "mallory")
        test.send(.keyed(key: "k", digest: [], .write(space: "s", tuple: Tuple(1))), as: "ann")
        _ = test.wait(.take(space: "none", template: Template(.any), timeout: .forever, holds: true), as: "ann")
        let restored = try test.harness.restored(pieceBytes: 1 << 16)
        #expect(encoded(restored) == encoded(test.machine))
        #expect(restored.memoryUse == test.machine.memoryUse && restored.memoryLimit == test.machine.memoryLimit)
        #expect(
            restored.answer(.memory(of: ["mallory", "ann"]), as: .operator)
                == test.machine.answer(.memory(of: ["mallory", "ann"]), as: .operator))
        test.harness.machine = restored
        #expect(fill(&test, as: "mallory").count == 0)
    }

    @Test("When everything has gone, no memory is taken")
    func gone() {
        var test = test()
        for number in 0..<20 { test.write(.int(Int64(number)), Self.text, as: "ann") }
        test.send(.keyed(key: "k", digest: [], .write(space: "s", tuple: Tuple(1))), as: "ann")
        test.send(.writeLeased(space: "s", tuple: Tuple(1), leaseMilliseconds: 5), as: "ann")
        #expect(test.machine.memoryUse > 200_000)
        for _ in 0..<22 {
            test.send(.take(space: "s", template: Template(.any), timeout: .none, holds: false), as: "ann")
            test.send(.take(space: "s", template: Template(.any, .any), timeout: .none, holds: false), as: "ann")
        }
        test.pass(milliseconds: Limits.idempotencyLifetimeMilliseconds + 1)
        #expect(test.machine.memoryUse == 0)
        #expect(memory(test, of: "ann") == [0])
    }
}

extension MemoryCost {
    fileprivate static func of(_ tuple: Tuple) -> Int {
        bytes { tuple.encode(into: &$0) }.withUnsafeBytes(MemoryCost.of)
    }
}

extension TupleTable {
    fileprivate func isVisible(_ id: UInt64, in space: String) -> Bool {
        Array(space.utf8).withUnsafeBytes { isVisible(id, in: $0) }
    }
}
