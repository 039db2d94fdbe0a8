import Testing

@testable import TupleSpace

@Suite("A transaction that revokes tokens")
struct TokenRevocationTests {
    private static let space = TokenRevocation.space
    /// Ends ann's tokens but the second, and bob's first one.
    private static let revocation = TokenRevocation(
        users: ["ann"], digests: [.test(3)], kept: [.test(2)], spaces: ["posts"])

    private func site(level: UInt32 = FeatureLevels.revocations, writers: [Condition]? = nil) -> TestMachine {
        var test = TestMachine(level: level)
        for (number, user) in ["ann", "ann", "bob", "bob", "Ann"].enumerated() {
            _ = test.know(user, token: UInt8(number + 1))
        }
        let rule = Rule([writers ?? [.user(Credential.serverName)]])
        test.setPolicy(Policy(write: rule), of: Self.space)
        return test
    }

    private func revoke(in test: inout TestMachine, as caller: String, then more: [Transaction.Step] = []) -> Failure? {
        let fields = Transaction.TupleExpression(Self.revocation.fields.map { .value($0) })
        let write = Transaction.Step.write(space: Self.space, fields, lease: .forever)
        return test.send(.statement(Transaction([.init(.always, [write] + more)])), as: caller)?.failure
    }

    private func tokens(_ test: TestMachine) -> [UInt8] {
        (1...5).filter { test.machine.rights.tokens[.test($0)] != nil }
    }

    private func records(_ test: TestMachine) -> Reply {
        test.machine.answer(
            .count(space: Self.space, template: Template([.any, .any, .any, .any, .any])), as: .operator)
    }

    @Test(
        "removes exactly the named ones, and stores nothing",
        arguments: [Credential.serverName, Credential.server(chargingTo: "ann").text])
    func removal(caller: String) {
        var test = site()
        #expect(revoke(in: &test, as: caller) == nil)
        #expect(tokens(test) == [2, 4, 5] && records(test) == .count(0))
    }

    @Test("postpones the users' delayed tuples in the named spaces, from its level on", arguments: [true, false])
    func postponement(hasLevel: Bool) {
        var test = site(level: FeatureLevels.revocations - (hasLevel ? 0 : 1))
        let day = TokenRevocation.postponementMilliseconds
        for (user, space, delay) in [
            ("ann", "posts", 5), ("ann", "posts", 2 * day), ("bob", "posts", 5), ("ann", "jobs", 5),
        ] {
            let step = Transaction.Step.writeHidden(
                space: space, .init([.value(.int(1))]), lease: .forever, until: .after(milliseconds: delay))
            #expect(test.send(.statement(Transaction([.init(.always, [step])])), as: user)?.failure == nil)
        }
        #expect(revoke(in: &test, as: Credential.serverName) == nil)
        func rests(in space: String) -> [UInt64]? {
            guard
                case .hidden(let tuples, _) = test.machine.answer(
                    .hidden(space: space, after: nil, limit: 9), as: .operator)
            else { return nil }
            return tuples.map(\.milliseconds)
        }
        #expect(rests(in: "posts") == [hasLevel ? day : 5, 2 * day, 5] && rests(in: "jobs") == [5])
    }

    @Test("removes none if a later step fails")
    func atomic() {
        var test = site()
        let missing = Transaction.Step.take(space: "s", .init([.plain(.any)]))
        #expect(revoke(in: &test, as: Credential.serverName, then: [missing])?.code == .statementFailed)
        #expect(tokens(test) == [1, 2, 3, 4, 5])
    }

    @Test("only stores the record below its level")
    func olderLevel() {
        var test = site(level: FeatureLevels.revocations - 1)
        #expect(revoke(in: &test, as: Credential.serverName) == nil)
        #expect(tokens(test) == [1, 2, 3, 4, 5] && records(test) == .count(1))
    }

    @Test("is an ordinary write for other callers, and in a space that is not the servers'", arguments: [true, false])
    func others(isServer: Bool) {
        var test = site(writers: isServer ? [.signedIn] : [.user(Credential.serverName), .user("bob")])
        #expect(revoke(in: &test, as: isServer ? Credential.serverName : "bob") == nil)
        #expect(tokens(test) == [1, 2, 3, 4, 5] && records(test) == .count(1))
    }
}
