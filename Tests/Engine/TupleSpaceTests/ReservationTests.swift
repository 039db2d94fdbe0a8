import Testing

@testable import TupleSpace

@Suite("A reservation")
struct ReservationTests {
    @Test("that is overdue is over, though its entry ended others first")
    func overdue() {
        var test = TestMachine()
        var last = ReservationID(0)
        for number in 0...Limits.expiriesPerEntry {
            test.write(.int(Int64(number)))
            last = test.reserve(for: 1_000)
            test.send(.acknowledge, below: test.sequence + 1)
            test.send(.acknowledge, session: 2, below: test.sequence + 1)
        }
        test.harness.leaseTime += 1_000
        #expect(test.send(.reservation(last, .complete)) == .noMatch)
        #expect(test.machine.reservationCount == 1)
        test.pass(milliseconds: 0)
        #expect(test.machine.reservationCount == 0)
    }

    @Test("lasts so long at most, given or extended; a time-out is bounded too")
    func bounds() {
        var test = TestMachine()
        test.write(1)
        let limit = Limits.reservationMilliseconds
        let tooLong = test.send(.reserve(limit + 1))?.failure
        #expect(
            tooLong?.code == .malformed
                && tooLong?.message.contains("\(limit + 1) ms exceeds the limit of \(limit)") == true)
        let waitsTooLong = test.send(.reserve(1, timeout: .milliseconds(Limits.timeoutMilliseconds + 1)))?.failure
        #expect(waitsTooLong?.message.contains("\(Limits.timeoutMilliseconds)") == true)
        let reservation = test.reserve(for: limit)
        let extended = test.send(.reservation(reservation, .extend(milliseconds: limit + 1)))?.failure
        #expect(extended == tooLong)
        #expect(test.send(.reservation(reservation, .extend(milliseconds: limit))) == .done)
        #expect(test.machine.nextDeadline == test.harness.leaseTime + limit)
        #expect(test.send(.reservation(reservation, .extend(milliseconds: 0))) == .done)
        #expect(test.send(.reservation(reservation, .complete)) == .noMatch, "it has ended already")
    }

    @Test("is one of so many: the next is refused, asked for or waited for, and there is room again when one is over")
    func limit() throws {
        var test = TestMachine()
        for number in 0..<UInt64(Limits.reservations) - 1 {
            test.harness.machine.reservations.insert(1 + number, .init(tuple: 0, end: .max, caller: []))
        }
        test.write(0)
        let last = test.reserve()
        let refused = try #require(test.send(.reserve(1_000, timeout: .forever))?.failure)
        #expect(refused.code == .limitReached && refused.message.contains("\(Limits.reservations) reservations"))
        // A client that is already waiting is refused when a tuple arrives, and the tuple goes to the next waiter.
        test.send(.reservation(last, .complete))
        let waitsAgain = test.wait(.reserve(1_000, timeout: .forever), session: 3)
        let takes = test.wait(.take(.any, timeout: .forever))
        test.harness.machine.reservations.insert(last.rawValue, .init(tuple: 0, end: .max, caller: []))
        test.write(1)
        #expect(test.outcome(waitsAgain, session: 3)?.failure == refused)
        #expect(test.outcome(takes)?.first == 1)
        test.harness.machine.reservations.remove(1)
        test.write(2)
        #expect(test.send(.reserve(1_000))?.first == 2)
    }
}
