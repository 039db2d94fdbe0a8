import ClientProtocol
import Testing
import TupleSpace

@Suite("A session's client")
struct ClientSessionTests {
    @Test("is done with a command whose reply has come, and acknowledges its number")
    func done() {
        var session = ClientSession(SessionID(1))
        let first = session.begin()
        #expect(session.replied(.other, to: first.sequence, for: .reply, mayBeDone: false) == .done)
        #expect(session.begin().acknowledgedBelow == first.sequence + 1)
        // A failure that repeating cannot change is a reply like any other.
        #expect(session.replied(.failed(.invalidTuple), to: 2, for: .reply, mayBeDone: true) == .done)
        #expect(session.isAcknowledged(2))
    }

    @Test(
        "resends a command with the same number after a temporary failure or an unknown outcome",
        arguments: [Failure.Code.busy, .noLeader, .diskFull, .outcomeUnknown])
    func again(_ code: Failure.Code) {
        var session = ClientSession(SessionID(1))
        let sequence = session.begin().sequence
        let isUnknown = code == .outcomeUnknown
        #expect(
            session.replied(.failed(code), to: sequence, for: .reply, mayBeDone: false)
                == .again(mayBeDone: isUnknown))
        // This attempt certainly failed, but an earlier one may have succeeded.
        #expect(session.replied(.failed(code), to: sequence, for: .reply, mayBeDone: true) == .again(mayBeDone: true))
        #expect(!session.isAcknowledged(sequence))
    }

    @Test("holds what a take found until it is acknowledged")
    func held() {
        var session = ClientSession(SessionID(1))
        let take = session.begin().sequence
        #expect(session.replied(.found, to: take, for: .hold, mayBeDone: false) == .held)
        #expect(session.begin().acknowledgedBelow == take)
        session.acknowledge(take)
        #expect(session.begin().acknowledgedBelow == take + 1)
        // One that found nothing needs nothing.
        #expect(session.replied(.other, to: 2, for: .hold, mayBeDone: false) == .done)
        // One under a key is final.
        #expect(session.replied(.found, to: 3, for: .reply, mayBeDone: false) == .done)
    }

    @Test("undoes a take that may have found something before it acknowledges its number")
    func undoing() throws {
        var session = ClientSession(SessionID(1))
        let take = session.begin().sequence
        let undoing = session.giveUp(take, isTake: true, mayBeDone: true)
        let cancel = try #require(undoing)
        #expect(session.operation(for: cancel) == .cancel(sequence: take))
        #expect(session.replied(.other, to: session.begin().sequence, for: cancel, mayBeDone: false) == .done)
        #expect(!session.isAcknowledged(take), "the cluster would make it final")
        let release = try #require(cancel.next)
        #expect(session.operation(for: release) == .release(sequence: take) && release.next == nil)
        let sequence = session.begin().sequence
        // It is never acknowledged for want of a way to undo it.
        for code in [Failure.Code.sessionWindowFull, .unknownToken, .busy] {
            #expect(
                session.replied(.failed(code), to: sequence, for: release, mayBeDone: false)
                    == .again(mayBeDone: false))
            #expect(!session.isAcknowledged(take))
        }
        #expect(session.replied(.other, to: sequence, for: release, mayBeDone: false) == .done)
        #expect(session.isAcknowledged(take) && session.unacknowledgedCount == 0)
        #expect(session.operation(for: release) == nil)
    }

    @Test("gives up a command at once if there is nothing to undo")
    func givenUp() {
        var session = ClientSession(SessionID(1))
        #expect(session.giveUp(session.begin().sequence, isTake: true, mayBeDone: false) == nil)
        #expect(session.giveUp(session.begin().sequence, isTake: false, mayBeDone: true) == nil)
        #expect(session.unacknowledgedCount == 0)
    }

    @Test(
        "leaves an earlier attempt's outcome unknown if the retry is refused for its token or as unsupported",
        arguments: [Failure.Code.unknownToken, .unsupported])
    func refusedBeforeLooking(_ code: Failure.Code) {
        var session = ClientSession(SessionID(1))
        let sequence = session.begin().sequence
        #expect(session.replied(.failed(code), to: sequence, for: .hold, mayBeDone: true) == .unknown)
        #expect(!session.isAcknowledged(sequence))
        #expect(session.replied(.failed(code), to: sequence, for: .hold, mayBeDone: false) == .done)
    }

    @Test(
        "resends an acknowledgement whose command was refused before it was applied",
        arguments: [Failure.Code.unknownToken, .malformed, .tupleTooLarge, .unsupported, .sessionWindowFull])
    func toldAgain(_ code: Failure.Code) {
        var session = ClientSession(SessionID(1))
        for _ in 1...2 { _ = session.begin() }
        session.acknowledge(2)
        #expect(session.begin().acknowledged == [2])
        #expect(!session.owesAcknowledgements)
        _ = session.replied(.failed(code), to: 3, for: .reply, mayBeDone: false)
        #expect(session.begin().acknowledged.contains(2))
    }

    @Test("ends the session when the cluster reports that it has expired")
    func over() {
        var session = ClientSession(SessionID(1))
        #expect(
            session.replied(.failed(.sessionExpired), to: session.begin().sequence, for: .hold, mayBeDone: true)
                == .sessionOver)
    }
}
