import Testing

@testable import TupleSpace

@Suite("The hidden tuples of a user who leaves")
struct DropHiddenTests {
    private func delayed(_ name: Value) -> TupleSpace.Operation {
        let step = Transaction.Step.writeHidden(
            space: "s", .init([.value(name)]), lease: .forever, until: .after(milliseconds: 1_000))
        return .statement(Transaction([.init(.always, [step])]))
    }

    @Test(
        "never appear in the servers' spaces, and neither do their last wills and waiting transactions",
        arguments: [true, false])
    func serversSpace(leaves: Bool) throws {
        var test = TestMachine(level: FeatureLevels.dropsHidden)
        test.setPolicy(Policy(write: Rule([[.fieldIsCaller(0), .user(Credential.serverName)]])))
        let ann = test.know("ann", token: 1)
        for _ in 0..<2 { test.write("ann", as: ann) }
        _ = test.reserve(as: "bob")
        test.send(.take(.any, holds: true), as: ann, session: 2)
        test.send(.leave([FailureTuple(Tuple("ann"), to: "s")]), as: ann, session: 2)
        let post = Transaction.Step.write(space: "s", .init([.value("ann")]), lease: .forever)
        let waiting = Transaction([.init(.read(space: "s", .init([.plain(.any)])), [post])], timeout: .forever)
        _ = test.wait(.statement(waiting), as: ann, session: 3)
        test.send(delayed("ann"), as: ann)
        test.send(delayed("bob"), as: "bob")
        #expect(test.send(.dropHidden(user: "ann"), as: "bob")?.failure?.code == .notAllowed)
        if leaves {
            test.send(.removeToken(.test(1)), as: "!")
            #expect(test.send(.dropHidden(user: "ann"), as: "!") == .count(3))
            #expect(test.send(.dropHidden(user: "ann"), as: "!") == .count(0))
        }
        test.harness.machine = try test.harness.restored()
        test.harness.apply(0, 0, .expireSessions([SessionID(2)]))
        test.pass(milliseconds: 6_000)
        #expect(test.count() == .count(leaves ? 1 : 6))
        #expect(test.machine.heldCount == 0)
    }

    @Test("do not include jobs that another user has written, or is working on")
    func queue() {
        var test = TestMachine(level: FeatureLevels.dropsHidden)
        test.setPolicy(Policy(write: .signedIn))
        for (writer, worker) in [("ann", "bob"), ("bob", "ann")] {
            test.write("job", as: writer)
            _ = test.reserve(as: worker)
        }
        test.send(delayed("later"), as: "ann")
        #expect(test.send(.dropHidden(user: "ann"), as: "!") == .count(1))
        test.pass(milliseconds: 6_000)
        #expect(test.count() == .count(2))
    }
}
