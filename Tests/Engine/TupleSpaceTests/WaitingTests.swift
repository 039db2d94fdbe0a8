import Testing

@testable import TupleSpace

@Suite("The list of waiting commands")
struct WaitingTests {
    @Test("A space's waiters are listed oldest first, with their remaining time, until they get a tuple")
    func waiting() {
        var test = TestMachine()
        let (number, word) = (Template([.type(.int)]), Template([.literal(.string("x"))]))
        _ = test.wait(.take(space: "s", template: number, timeout: .milliseconds(500), holds: false), as: "ann")
        _ = test.wait(.take(space: "s", template: word, timeout: .forever, holds: false), session: 2)
        _ = test.wait(.take(space: "other", template: word, timeout: .forever, holds: false), session: 3)
        test.pass(milliseconds: 200)
        let first = WaitingCommand(caller: "ann", template: number, timeLeft: 300)
        let second = WaitingCommand(caller: "", template: word, timeLeft: nil)
        #expect(test.machine.waiting(in: "s", limit: 9) == [first, second])
        #expect(test.machine.waiting(in: "s", limit: 1) == [first])
        #expect(test.machine.waiting(in: "nowhere", limit: 9).isEmpty)
        test.write(.int(1))
        #expect(test.machine.waiting(in: "s", limit: 9) == [second])
    }
}
