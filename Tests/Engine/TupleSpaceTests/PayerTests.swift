import Testing

@testable import TupleSpace

@Suite("A server that works for a user")
struct PayerTests {
    private static let text = Value.string(String(repeating: "x", count: 10_000))
    private static let forAnn = Credential.server(chargingTo: "ann").text

    private func site() -> TestMachine {
        var test = TestMachine(level: FeatureLevels.payers)
        let servers = Rule([[.user(Credential.serverName)]])
        for space in ["s", "blog"] { test.setPolicy(Policy(write: servers, read: servers, take: servers), of: space) }
        test.harness.apply(0, 0, .limitMemory(1 << 20))
        test.harness.apply(0, 0, .limitDisk(1 << 20))
        return test
    }

    private func memory(of user: String, _ machine: StateMachine) -> UInt64? {
        guard case .memory(let report) = machine.answer(.memory(of: [user]), as: .operator) else { return nil }
        return report.users.first
    }

    @Test(
        "stores only what fits into that user's share of the memory or the disk", arguments: ["s", "blog"],
        [true, false])
    func share(space: String, isTransaction: Bool) throws {
        var test = site()
        let fields: [Value] = [1, 2, Self.text]
        let step = Transaction.Step.write(space: space, .init(fields.map { .value($0) }), lease: .forever)
        let write: TupleSpace.Operation =
            isTransaction
            ? .statement(Transaction([.init(.always, [step])])) : .write(space: space, tuple: Tuple(fields))
        let written = (0..<100).count { _ in test.send(write, as: Self.forAnn)?.failure == nil }
        #expect((40...48).contains(written))
        test.harness.machine = try test.harness.restored()
        #expect(test.send(write, as: Self.forAnn)?.failure?.code == .limitReached)
        #expect(test.send(write, as: Credential.server(chargingTo: "bob").text)?.failure == nil)
        #expect(test.send(write, as: Credential.serverName)?.failure == nil)
    }

    @Test("charges the user for an idempotency key, whose reply the user cannot fetch")
    func keys() throws {
        var test = site()
        test.write(Self.text, as: Credential.serverName)
        let take = TupleSpace.Operation.keyed(key: "k", digest: [], .take(.any))
        for _ in 0..<2 { #expect(test.send(take, as: Self.forAnn)?.first == Self.text) }
        #expect(test.send(take, as: "ann")?.failure?.code == .notAllowed)
        let used = try #require(memory(of: "ann", test.machine))
        #expect(used > 10_000)
        #expect(memory(of: "ann", try test.harness.restored()) == used)
        test.pass(milliseconds: Limits.idempotencyLifetimeMilliseconds + 1)
        #expect(memory(of: "ann", test.machine) == 0)
    }

    @Test("finds a key that a server used before the upgrade")
    func formerKey() {
        var test = site()
        let write = TupleSpace.Operation.keyed(key: "k", digest: [], .write(1))
        let first = test.send(write, as: Credential.serverName)
        #expect(first?.failure == nil)
        #expect(test.send(write, as: Self.forAnn) == first)
    }

    @Test("needs its feature level, waits in the user's queue, and has a name that no client can have")
    func credential() {
        let command = bytes {
            CommandHeader(session: SessionID(1), sequence: 1, caller: Self.forAnn).encode(into: &$0)
            TupleSpace.Operation.write(1).encode(into: &$0)
        }
        let (level, sender) = command.withUnsafeBytes {
            (FeatureLevels.needed(byCommand: $0), site().machine.sender(ofCommand: $0))
        }
        #expect(level == FeatureLevels.payers && sender == Array("ann".utf8))
        #expect(TokenRecord.problem(inName: Self.forAnn) != nil)
    }
}
