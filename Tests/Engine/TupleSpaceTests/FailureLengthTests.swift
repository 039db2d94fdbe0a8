import Testing

@testable import TupleSpace

/// Sessions remember their replies, and the size of those counts toward limits. If two versions word a failure in
/// different lengths, their servers can reach a limit at different entries, and diverge.
@Suite("The length of failure messages")
struct FailureLengthTests {
    @Test("Reworded messages of apply have as many bytes as in earlier releases")
    func reworded() {
        let released: [(Failure, String)] = [
            (.notAdmin, "Only those with the role admin may do this."),
            (.unknownToken, "The cluster does not know this token, or no more."),
            (.alreadyAcknowledged, "The reply to this command was acknowledged, and is kept no longer."),
            (.notKeyable, "Only what changes tuples, and no take that holds, goes under an idempotency key."),
            (.sessionExpired, "The session has ended or never was; what became of this command is not known any more."),
            (
                Failure(.limitReached, "").becauseOfShare(),
                "Whoever asks has as much of this as is left for all others. "
            ),
        ]
        for (failure, message) in released {
            #expect(failure.message.utf8.count == message.utf8.count, "\(failure.message)")
        }
    }

    @Test("A refusal by a policy has as many bytes as in earlier releases")
    func forbiddenActions() {
        let released: [(Right, String)] = [(.write, "write to"), (.read, "read from"), (.take, "take from")]
        for (right, verb) in released {
            #expect(right.action(onTuple: false).utf8.count == "\(verb) the space".utf8.count)
            #expect(right.action(onTuple: true).utf8.count == "\(verb) the space by this tuple".utf8.count)
        }
    }
}
