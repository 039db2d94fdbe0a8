import ByteCoding
import Testing
import Waiting

@testable import TupleSpace

@Suite("A reservation")
struct ReservationTests {
    @Test("that is overdue cannot be completed, even if its expiry is deferred to the next entry")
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

    @Test("has a maximum duration, also when it is extended, and a maximum time-out")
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

    @Test(
        "is refused at the limit below feature level 9, also for a waiter, until another one ends"
    )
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

    @Test("is not listed on the replica thread if that would search too many sessions")
    func longListing() {
        var test = TestMachine(level: FeatureLevels.manyReservations)
        test.write(1)
        test.send(.take(space: "s", template: Template([.any]), timeout: .none, holds: true))
        var (query, reply) = (ByteWriter(), ByteWriter())
        Query.hidden(space: "s", after: nil, limit: 1).encode(into: &query)
        let answers = [0, 100].map { limit in
            query.bytes.withUnsafeBytes { test.machine.answer(encoded: $0, lookingAt: limit, into: &reply) }
        }
        #expect(answers == [false, true])
    }

    @Test("is limited only by memory, and is counted and listed without a look at the others")
    func many() {
        var test = TestMachine(level: FeatureLevels.manyReservations)
        let batches = Limits.reservations / Limits.steps + 2
        for batch in 0..<batches {
            let delay = Transaction.Appearance.after(milliseconds: UInt64(1_000_000 - batch))
            let step = Transaction.Step.writeHidden(
                space: "later", .init([.value(.int(Int64(batch)))]), lease: .forever, until: delay)
            let steps = Array(repeating: step, count: Limits.steps)
            #expect(test.send(.statement(Transaction([.init(.always, steps)])), below: test.sequence)?.failure == nil)
        }
        test.write(1)
        #expect(test.send(.reserve(1_000))?.first == 1)

        let group = SpaceCounts.Group(fields: 1, visible: 0, reserved: UInt64(batches * Limits.steps))
        #expect(test.machine.answer(.counts(space: "later")) == .counts(SpaceCounts(groups: [group])))
        guard case .hidden(let next, true) = test.machine.answer(.nextToAppear(space: "later", limit: 1)) else {
            Issue.record("no page")
            return
        }
        #expect(next.map(\.stored.tuple) == [Tuple([.int(Int64(batches - 1))])])
        // Sorting all reservations for each page would take more than ten seconds.
        let took = processorTime {
            for _ in 0..<1_000 { _ = test.machine.answer(.hidden(space: "later", after: next[0].stored.id, limit: 1)) }
        }
        #expect(took < .seconds(2))
    }
}
