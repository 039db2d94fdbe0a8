import ClientProtocol
import TupleSpace

/// An operation that a client wants to do, until it is done or given up.
struct ClientOperation {
    enum Kind {
        case open
        case command(TupleSpace.Operation)
        case query(Query, Consistency, Timeout)
    }

    var id: UInt64
    var kind: Kind
    /// The credential that the servers get with the operation.
    var credential = Credential.anonymous
    /// The operation's number in the session. Commands under an idempotency key get a new one for every attempt.
    var sequence: UInt64?
    var usedSequences: [UInt64] = []
    var header: CommandHeader?
    var bytes: [UInt8] = []
    var attempt: UInt64 = 0
    var attempts = 0
    /// Whether the last attempt was refused.
    var isRefused = false
    /// Whether an attempt had no answer, or one that did not tell its outcome.
    var mayBeDone = false
    /// Whether this is a step that undoes a take.
    var isUndoing = false
    /// The server to which a script sends all attempts.
    var server: Int?
    /// Whether a script wants only one attempt.
    var isSentOnce = false

    var isKeyed: Bool {
        if case .command(.keyed) = kind { true } else { false }
    }

    var waitsForever: Bool {
        switch kind {
        case .command(.keyed(_, _, let operation)), .command(let operation): operation.waitsForever
        default: false
        }
    }

    var endsSession: Bool {
        if case .command(.endSession) = kind { true } else { false }
    }

    /// The number of the command that this operation cancels; nil for other operations.
    var cancelled: UInt64? {
        if case .command(.cancel(let sequence)) = kind { sequence } else { nil }
    }

    var isQuery: Bool {
        if case .query = kind { true } else { false }
    }

    var holds: Bool { purpose == .hold }

    var purpose: ClientSession.Purpose {
        switch kind {
        case .command(.take(_, _, _, holds: true)): .hold
        case .command(.statement(let transaction)) where transaction.holds: .hold
        case .command(.release(let sequence)), .command(.releaseLater(let sequence, _)): .release(sequence)
        case .command(.cancel(let sequence)) where isUndoing: .cancel(sequence)
        default: .reply
        }
    }
}

extension TupleSpace.Operation {
    fileprivate var waitsForever: Bool {
        switch self {
        case .take(_, _, .forever, _), .reserve(_, _, .forever, _): true
        case .statement(let transaction): transaction.timeout == .forever
        default: false
        }
    }

    /// The space of the tuple whose id a reply contains. Nil if replies contain no id, or ids from several spaces.
    var space: String? {
        switch self {
        case .write(let space, _), .writeLeased(let space, _, _), .replace(let space, _, _), .take(let space, _, _, _),
            .takeAll(let space, _, _), .reserve(let space, _, _, _):
            space
        case .keyed(_, _, let inner): inner.space
        default: nil
        }
    }
}
