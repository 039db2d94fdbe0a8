import BlogModel
import Testing
import TupleSpace

@Suite("Pauses after failures")
struct BackOffTests {
    @Test("Pauses double up to their limit, and start again after a success")
    func pauses() {
        var pauses = BackOff(from: .seconds(1), upTo: .seconds(4))
        for seconds in [1.0, 2, 4, 4] {
            let pause = pauses.next()
            #expect(pause >= .seconds(seconds * 0.75) && pause <= .seconds(seconds))
        }
        pauses.reset()
        let first = pauses.next()
        #expect(first <= .seconds(1))
    }

    @Test(
        "A request is repeated only if it was certainly not done, and only as long as there is time",
        arguments: [Failure.Code.busy, .outcomeUnknown], [0, 60])
    func repeating(code: Failure.Code, seconds: Int) async {
        var attempts = 0
        try? await BackOff.whileBusy(for: .seconds(seconds)) {
            attempts += 1
            if attempts == 1 { throw Failure(code, "not now") }
        }
        #expect(attempts == (code == .busy && seconds > 0 ? 2 : 1))
    }
}
