import Testing

@testable import TupleSpace

@Suite("Tuples that are held when a space is reset")
struct DropHeldTests {
    private static let all = TupleID(.max)

    enum Hold: CaseIterable {
        case reservation, session
    }

    /// One tuple, held by nobody in particular.
    private func held(_ hold: Hold) -> (test: TestMachine, end: (inout TestMachine) -> Void) {
        var test = TestMachine(level: FeatureLevels.highest)
        test.write("planted")
        switch hold {
        case .reservation:
            let reservation = test.reserve(for: 5_000)
            return (test, { $0.send(.reservation(reservation, .release)) })
        case .session:
            test.send(.take(.any, holds: true))
            let take = test.sequence
            return (test, { $0.send(.release(sequence: take)) })
        }
    }

    @Test("do not return, however they are given back", arguments: Hold.allCases)
    func dropped(hold: Hold) throws {
        let (fresh, release) = held(hold)
        func leaveSession(_ test: inout TestMachine) { test.send(.endSession) }
        func pass(_ test: inout TestMachine) { test.pass(milliseconds: 5_000) }
        for end in hold == .session ? [release, leaveSession] : [release, pass] {
            var returned = fresh
            end(&returned)
            #expect(returned.count() == .count(1), "without that it returns")

            var test = fresh
            #expect(test.machine.answer(.held(space: "s", before: Self.all), as: .operator) == .count(1))
            #expect(test.send(.dropHeld(space: "s", before: Self.all), as: "!", session: 3) == .count(1))
            #expect(test.machine.answer(.held(space: "s", before: Self.all), as: .operator) == .count(0))
            // A server that starts from a snapshot knows it, too.
            test.harness.machine = try test.harness.restored()
            let waits = test.wait(.take(.any, timeout: .forever), session: 2)
            end(&test)
            #expect(test.count() == .count(0) && test.machine.heldCount == 0 && test.kinds.last == .expire)
            #expect(test.outcome(waits, session: 2) == nil, "nobody who waits gets it")
        }
    }

    @Test("can still be completed, and a repeated take gets its original reply")
    func completed() {
        var test = TestMachine(level: FeatureLevels.highest)
        test.write("job")
        let reservation = test.reserve()
        test.write("another")
        let taken = test.send(.take(.any, holds: true))
        let take = test.sequence
        test.send(.dropHeld(space: "s", before: Self.all), as: "!", session: 3)
        #expect(test.send(.reservation(reservation, .extend(milliseconds: 9_000))) == .done)
        #expect(test.send(.reservation(reservation, .complete)) == .done)
        #expect(test.outcome(take) == taken)
    }

    @Test("are dropped only in that space and only if older than the given id; visible tuples stay")
    func bounds() {
        var test = TestMachine(level: FeatureLevels.highest)
        test.write("old")
        _ = test.reserve(for: 5_000)
        test.write("old", in: "other")
        test.send(.take(.any, in: "other", holds: true))
        let there = test.write("there")
        test.write("new", in: "new")
        test.send(.take(.any, in: "new", holds: true))
        for space in ["s", "new", "nowhere"] {
            #expect(
                test.send(.dropHeld(space: space, before: there), as: "!", session: 3) == .count(space == "s" ? 1 : 0))
        }
        test.send(.endSession)
        test.pass(milliseconds: 5_000)
        #expect([test.count(), test.count(in: "other"), test.count(in: "new")] == [.count(1), .count(1), .count(1)])
    }

    @Test("are dropped only by admins; otherwise a job returns to its queue, whatever the policy says by then")
    func jobs() {
        var test = TestMachine(level: FeatureLevels.highest)
        let worker = test.know("worker")
        test.write("before")
        _ = test.reserve(for: 1_000)
        test.setPolicy(Policy(write: .nobody, take: .signedIn))
        #expect(
            test.send(.dropHeld(space: "s", before: Self.all), as: worker, session: 3)?.failure?.code == .notAllowed)
        #expect(
            test.machine.answer(.held(space: "s", before: Self.all), as: .user("worker")).failure?.code == .notAllowed)
        test.pass(milliseconds: 1_000)
        #expect(test.count() == .count(1), "the worker who took it was nobody in particular, and may not write")
        let reservation = test.reserve(for: 1_000, as: worker)
        #expect(test.send(.reservation(reservation, .release), as: worker) == .done)
        #expect(test.count() == .count(1), "who may take and not write can give back")
    }
}
