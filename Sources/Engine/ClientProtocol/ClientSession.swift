import TupleSpace

/// A session from its client's side. It numbers commands, says what a reply means for a command, and undoes takes that nobody waits for any more. It
/// is a pure value. Its owner stores the commands, sends them and measures time.
///
/// These rules keep tuples from being lost, and commands from being done twice:
/// - A command keeps its number, however often and wherever it is sent. The cluster does each number once.
/// - A number is acknowledged when its reply is no longer needed. From then on, the cluster refuses the command if it arrives again.
/// - The acknowledgement of a take that has found a tuple makes the take final. So a take that nobody waits for is undone first: `cancel` ends it if
///   it waits, then `release` returns the tuple that it has found, and only then its number is acknowledged.
package struct ClientSession: Sendable {
    /// The purpose of a command.
    package enum Purpose: Equatable, Sendable {
        /// The caller needs only the reply.
        case reply
        /// The tuple that the command finds is held until `acknowledge` or a `release` names its number.
        case hold
        /// The command settles something earlier, and is repeated until it is done.
        case settle
        /// Ends the take with this number, as the first step to undo it. `release` is the second one.
        case cancel(UInt64)
        /// Returns the tuple that the take with this number has found.
        case release(UInt64)

        package var isSettling: Bool { self == .settle || isUndoing }

        var isUndoing: Bool {
            switch self {
            case .cancel, .release: true
            case .reply, .hold, .settle: false
            }
        }

        /// The next step that undoes the take after this one.
        package var next: Purpose? {
            if case .cancel(let take) = self { .release(take) } else { nil }
        }
    }

    /// The part of a reply that matters here.
    package enum ReplyKind: Equatable, Sendable {
        case failed(Failure.Code)
        /// The command has found a tuple, or was a transaction that may hold one.
        case found
        case other

        package init(_ reply: Reply) {
            self =
                switch reply {
                case .failed(let failure): .failed(failure.code)
                case .found, .statement: .found
                default: .other
                }
        }
    }

    /// The consequence of a reply.
    package enum Next: Equatable, Sendable {
        /// The command is over.
        case done
        /// The command is over, and the tuple that it found is held under its number.
        case held
        /// The attempt had no effect, or its outcome is unknown. Send the command again with the same number, or give it up.
        /// - Parameter mayBeDone: whether this or an earlier attempt may have been done.
        case again(mayBeDone: Bool)
        /// The reply says nothing about an earlier attempt, and another reply would not, either. Give the command up.
        case unknown
        /// The session has ended, and all its commands with it.
        case sessionOver
    }

    private var numbers: SessionLedger

    package init(_ id: SessionID) { numbers = SessionLedger(session: id) }

    package var id: SessionID { numbers.session }
    package var unacknowledgedCount: Int { numbers.unacknowledgedCount }
    /// Whether no further command may begin until a number is acknowledged.
    package var isFull: Bool { numbers.isFull }
    /// Whether the cluster does not know all acknowledgements yet. Any command can carry them.
    package var owesAcknowledgements: Bool { numbers.hasUntoldSingles }

    package func isAcknowledged(_ sequence: UInt64) -> Bool { numbers.isAcknowledged(sequence) }

    /// Gives a command its number, and the acknowledgements that it carries.
    /// - Parameter isLast: whether the command ends the session. Held tuples whose acknowledgements have not arrived by then return to their places.
    /// - Parameter acknowledged: an acknowledged number that this command must carry.
    package mutating func begin(isLast: Bool = false, telling acknowledged: UInt64? = nil) -> CommandHeader {
        numbers.begin(isLast: isLast, telling: acknowledged)
    }

    /// Processes the reply to a command.
    /// - Parameter mayBeDone: whether an earlier attempt had no answer, or one that did not tell its outcome.
    package mutating func replied(
        _ reply: ReplyKind, to sequence: UInt64, for purpose: Purpose, mayBeDone: Bool
    ) -> Next {
        if case .failed(let code) = reply {
            switch code {
            case .sessionExpired: return .sessionOver
            case .outcomeUnknown: return .again(mayBeDone: true)
            case _ where code.isPassing: return .again(mayBeDone: mayBeDone)
            // Repeat the command: if the take cannot be undone, its acknowledgement would make it final.
            case .sessionWindowFull where purpose.isSettling, .unknownToken where purpose.isUndoing:
                return .again(mayBeDone: mayBeDone)
            // Servers send these errors before they check whether the number was done.
            case .unknownToken where mayBeDone, .unsupported where mayBeDone: return .unknown
            case _ where code.mayAcknowledgeNothing: numbers.abandoned(sequence)
            default: break
            }
        }
        numbers.answered(sequence)
        if reply == .found, purpose == .hold { return .held }
        numbers.acknowledge(sequence)
        // A refused release has not returned the tuple.
        if case .failed = reply { return .done }
        if case .release(let take) = purpose { numbers.acknowledge(take) }
        return .done
    }

    /// Gives up a command whose reply the client does not know. The client will not send it again.
    /// - Parameters:
    ///   - isTake: whether the command may have found a tuple, which is then held for this client.
    ///   - mayBeDone: whether an attempt may have been done, or may still be done.
    /// - Returns: the step that undoes a take, if it may have found a tuple.
    package mutating func giveUp(_ sequence: UInt64, isTake: Bool, mayBeDone: Bool) -> Purpose? {
        numbers.abandoned(sequence)
        if isTake, mayBeDone { return .cancel(sequence) }
        numbers.acknowledge(sequence)
        return nil
    }

    /// The operation of a step that undoes a take. Nil if the take was acknowledged, because it must not be undone then.
    package func operation(for step: Purpose) -> Operation? {
        switch step {
        case .cancel(let take): isAcknowledged(take) ? nil : .cancel(sequence: take)
        case .release(let take): isAcknowledged(take) ? nil : .release(sequence: take)
        case .reply, .hold, .settle: nil
        }
    }

    /// Acknowledges a held take whose tuple may be deleted. A later command tells the cluster.
    package mutating func acknowledge(_ sequence: UInt64) { numbers.acknowledge(sequence) }
}

extension Failure.Code {
    /// Whether a command with this refusal may have left its acknowledgements undone.
    package var mayAcknowledgeNothing: Bool {
        switch self {
        case .unknownToken, .malformed, .tupleTooLarge, .unsupported: true
        default: invitesAnotherTry || isPassing
        }
    }

    /// Whether the cluster could not do the request now, or does not know if it was done. The same request may be sent again.
    package var isPassing: Bool {
        switch self {
        case .busy, .noLeader, .diskFull, .outcomeUnknown: true
        default: false
        }
    }
}
