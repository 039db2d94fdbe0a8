// In these sessions the client numbers its own commands, so that it can ask for a reply again: through another store of the same cluster, from
// another process, or after a restart. The store itself remembers nothing. Everything about the sessions is in the replicated state.
//
// - `openSession` opens the session that the header names, and has the number 0. Each later command has a number of its own, from 1.
// - A command whose number was used before is a repetition. It waits with the first one, or gets the same reply. Nothing is done twice.
// - A `take` with `holds` holds its tuple until a later header acknowledges the take's number, or a `release` names it. The session remembers replies
//   until they are acknowledged, at most `Limits.sessionWindow` of them.
// - A session that sends nothing for its time-out ends. The tuples that it holds return, and its last will (`leave`) is written.
// - When the calling task is cancelled, `outcome-unknown` is thrown at once. The command goes on, and a take that waits goes on waiting:
//   only `cancel` ends it.

extension TupleStore {
    /// The default for stores without such sessions.
    public func perform(
        _ operation: Operation, under header: CommandHeader
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        throw Failure(.unsupported, "this store does not support sessions with client-assigned sequence numbers")
    }
}

extension CommandHeader {
    /// The numbers that clients may use. The rest are for commands that the session does not remember.
    public static let sequences: ClosedRange<UInt64> = 1...1 << 53 - 1

    /// A header for an `acknowledge` or `endSession`. These are never repeated under their number, so any number will do that no other command has.
    public static func passing(
        in session: SessionID, acknowledgedBelow: UInt64 = 0, acknowledged: [UInt64] = []
    ) -> CommandHeader {
        CommandHeader(
            session: session, sequence: .random(in: 1 << 63 ... .max), acknowledgedBelow: acknowledgedBelow,
            acknowledged: acknowledged)
    }
}

extension Operation {
    /// Whether this reply fits the operation. If not, another command has used its number before.
    public func mayBeAnswered(by reply: Reply) -> Bool {
        switch (self, reply) {
        case (_, .failed): true
        case (.keyed(_, _, let operation), let reply): operation.mayBeAnswered(by: reply)
        case (.write, .written), (.writeLeased, .written), (.replace, .written), (.replace, .noMatch): true
        case (.take, .found), (.take, .noMatch), (.takeByID, .found), (.takeByID, .noMatch): true
        case (.reserve, .reserved), (.reserve, .noMatch): true
        case (.renew, .done), (.renew, .noMatch), (.reservation, .done), (.reservation, .noMatch): true
        case (.removeToken, .done), (.removeToken, .noMatch), (.dropHeld, .count), (.clear, .count): true
        case (.dropHidden, .count), (.job, .job): true
        case (.takeAll, .tuples), (.statement, .statement), (.statement, .noMatch): true
        case (.openSession, .done), (.endSession, .done), (.acknowledge, .done), (.cancel, .done), (.release, .done),
            (.releaseLater, .done), (.leave, .done), (.setPolicy, .done), (.setToken, .done):
            true
        default: false
        }
    }
}
