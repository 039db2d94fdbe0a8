import ByteCoding

/// The header that a server puts before a client's operation. It says whose command this is, so only servers create it, never clients.
public struct CommandHeader: Equatable, Sendable {
    /// 0 for commands of the leader itself, such as `expireSessions`.
    public var session: SessionID
    /// The command's number, chosen by the client. Numbers ascend from 1, but may arrive out of order. A command with a used number is a repetition.
    public var sequence: UInt64
    /// The client has the replies of all commands below this one.
    public var acknowledgedBelow: UInt64
    /// Further commands whose replies the client has, ascending, at or above `acknowledgedBelow`.
    public var acknowledged: [UInt64]
    /// The text of a `Credential`, from which the state machine learns whose command this is. Empty for an anonymous caller.
    public var caller: String

    public init(
        session: SessionID, sequence: UInt64, acknowledgedBelow: UInt64 = 0, acknowledged: [UInt64] = [],
        caller: String = ""
    ) {
        self.session = session
        self.sequence = sequence
        self.acknowledgedBelow = acknowledgedBelow
        self.acknowledged = acknowledged
        self.caller = caller
    }
}

/// The operation of a command. Its encoding is the same between client and server, between servers, and in the log.
public indirect enum Operation: Equatable, Sendable {
    /// Opens the session that the header names. A repetition has no effect.
    case openSession(timeoutMilliseconds: UInt64)
    /// Ends the header's session. Its waiters are removed, and its held tuples return.
    case endSession
    /// Sent only by the leader: ends sessions that have sent nothing for their full time-out.
    case expireSessions([SessionID])
    /// Sent only by the leader: all servers support this feature level, and `apply` uses it from here on.
    case raiseLevel(UInt32)
    case write(space: String, tuple: Tuple)
    /// Writes a tuple that is removed when its lease ends, unless the lease is renewed. A lease of 0 ms has ended already.
    case writeLeased(space: String, tuple: Tuple, leaseMilliseconds: UInt64)
    /// Gives a visible tuple a new lease that begins now, or none (`forever`). Replies `done`, or `noMatch` if there is no such tuple.
    case renew(space: String, id: TupleID, lease: Timeout)
    /// Takes a visible tuple by its id, for good.
    case takeByID(space: String, id: TupleID)
    /// Takes all matching visible tuples within a page, for good. Replies `tuples`.
    case takeAll(space: String, template: Template, page: Page)
    /// Replaces a visible tuple by another, which keeps its id and lease. Replies `written`, or `noMatch`.
    case replace(space: String, id: TupleID, tuple: Tuple)
    /// - Parameter holds: as in a queue, only hides the tuple until the session acknowledges or releases this command. Otherwise the take is final.
    case take(space: String, template: Template, timeout: Timeout, holds: Bool)
    /// Ends an earlier take of this session if it still waits. That take then replies `noMatch`. This command always replies `done`.
    case cancel(sequence: UInt64)
    /// Returns the tuple of an earlier take that holds it to its place. Replies `done`.
    case release(sequence: UInt64)
    /// Like `release`, but after a delay. The tuple stays hidden until then, even if the session ends. Replies `done`.
    case releaseLater(sequence: UInt64, milliseconds: UInt64)
    /// Runs a transaction. Replies `statement`, `noMatch` if no guard found a match in time, or a failure if nothing was done.
    case statement(Transaction)
    /// A take with a visibility timeout, as in queues. The tuple stays hidden for this many milliseconds, even if the session ends. Replies
    /// `reserved`, or `noMatch`.
    case reserve(space: String, template: Template, timeout: Timeout, reservationMilliseconds: UInt64)
    /// Completes, extends or releases a reservation. Replies `done`, or `noMatch` if the reservation has ended.
    case reservation(ReservationID, ReservationAction)
    /// Sets or replaces the session's last will, as in MQTT: the tuples to write if the session dies, as far as it may write them then. Replies
    /// `done`.
    case leave([FailureTuple])
    /// Sets the policy of a space; nil removes it. The empty name stands for all spaces without a policy. Replies `done`.
    case setPolicy(space: String, Policy?)
    /// Adds a token, or changes its record. Replies `done`.
    case setToken(TokenRecord)
    /// Removes a token. Replies `done`, or `noMatch`.
    case removeToken(TokenDigest)
    /// Removes tuples that a user wrote to spaces without a policy of their own. For admins. Replies the `count`. Repeat this until it is 0.
    case clear(user: String)
    /// Sent only by the leader: how many bytes of memory the tables may take together.
    case limitMemory(UInt64)
    /// Sent only by the leader: the same for the tuples that may move to disk.
    case limitDisk(UInt64)
    /// Prevents held tuples with an id below `before` from returning to the space. For admins. Replies `count`.
    case dropHeld(space: String, before: TupleID)
    /// Prevents a user's hidden tuples from appearing: all of them in the servers' spaces, and elsewhere those that the user has both written and
    /// delayed or reserved. For admins. Replies `count`. Repeat this until it is 0.
    case dropHidden(user: String)
    /// One step in the life of a queue's jobs. Replies `job`.
    case job(JobRequest)
    /// Does nothing but deliver the header's acknowledgements. Replies `done`.
    case acknowledge
    /// Runs an operation under an idempotency key. It must change tuples, and must not hold any. The same caller, key and digest get the same reply
    /// again. Another digest fails with `idempotency-mismatch`.
    case keyed(key: String, digest: [UInt8], Operation)
}

extension Operation {
    /// How long the operation may wait; nil if it never waits.
    public var timeout: Timeout? {
        switch self {
        case .take(_, _, let timeout, _), .reserve(_, _, let timeout, _): timeout
        case .statement(let transaction): transaction.timeout
        case .job(let request): request.timeout
        case .keyed(_, _, let operation): operation.timeout
        default: nil
        }
    }

    public enum ReservationAction: Hashable, Sendable {
        /// The take is final.
        case complete
        /// The reservation lasts this many milliseconds from now on.
        case extend(milliseconds: UInt64)
        /// The tuple returns to its place.
        case release
    }
}

/// One tuple of a session's last will.
public struct FailureTuple: Equatable, Sendable {
    public var space: String
    public var tuple: Tuple
    public var lease: Timeout

    public init(_ tuple: Tuple, to space: String, lease: Timeout = .forever) {
        self.space = space
        self.tuple = tuple
        self.lease = lease
    }
}

public enum Timeout: Hashable, Sendable {
    case milliseconds(UInt64)
    case forever

    public static let none = Timeout.milliseconds(0)

    /// Nil for `forever`.
    var milliseconds: UInt64? { if case .milliseconds(let time) = self { time } else { nil } }
}

/// A question that a server answers from its applied state, without a log entry.
public enum Query: Equatable, Sendable {
    case read(space: String, template: Template)
    case readAll(space: String, template: Template, page: Page)
    case count(space: String, template: Template)
    /// The names of spaces, sorted by their UTF-8 bytes, with the number of tuples in each. For admins.
    case spaces(after: String?, limit: Int)
    /// The policy of a space. For those who may set it.
    case policy(space: String)
    /// The records of tokens, ascending by digest. For admins.
    case tokens(after: TokenDigest?, limit: Int)
    /// How much memory the tuplespace takes, in total and for each of these users. Users who are not admins may ask only about themselves.
    case memory(of: [String])
    /// The same for the limit that posts count against: that of the disk, or that of the memory until the cluster has one for the disk.
    case disk(of: [String])
    /// How many tuples `dropHeld` would drop now. For admins.
    case held(space: String, before: TupleID)
    /// Hidden tuples, ascending by id: taken ones that may return, and those that were written to appear later. For those who may read them.
    case hidden(space: String, after: TupleID?, limit: Int)
    /// How many tuples of a space are visible, reserved and held. For those who may read all of them.
    case counts(space: String)
    /// The tuple with this id. The reply is `found` if it is visible, and `hidden` if it is not.
    case locate(space: String, id: TupleID)
    /// The reserved or delayed tuples that appear first, in that order.
    case nextToAppear(space: String, limit: Int)
    /// The tuples that sessions hold, ascending by id.
    case heldBySessions(space: String, limit: Int)
    /// A question about a queue's jobs.
    case job(JobRequest)
}

public struct Page: Hashable, Sendable {
    public enum Order: UInt8, Sendable {
        case oldest = 0
        case newest = 1
    }

    /// 1...`Limits.pageTuples`.
    public var limit: Int
    public var order: Order
    /// The exclusive lower bound of the tuples' ids.
    public var after: TupleID?
    /// The exclusive upper bound of the tuples' ids.
    public var before: TupleID?

    public init(limit: Int, order: Order = .oldest, after: TupleID? = nil, before: TupleID? = nil) {
        self.limit = limit
        self.order = order
        self.after = after
        self.before = before
    }

    /// A page that has only this tuple, if it exists.
    public init(only id: TupleID) {
        let raw = id.rawValue
        self.init(
            limit: 1, after: raw > .min ? TupleID(raw - 1) : nil, before: raw < .max ? TupleID(raw + 1) : nil)
    }

    /// The page that follows a tuple, in the same order.
    public func behind(_ id: TupleID) -> Page {
        switch order {
        case .oldest: Page(limit: limit, order: order, after: id, before: before)
        case .newest: Page(limit: limit, order: order, after: after, before: id)
        }
    }
}

public struct StoredTuple: Hashable, Sendable {
    public var id: TupleID
    public var tuple: Tuple

    public init(id: TupleID, tuple: Tuple) {
        self.id = id
        self.tuple = tuple
    }
}

/// The answer to a command or a query.
public indirect enum Reply: Equatable, Sendable {
    case done
    case written(id: TupleID, position: Position)
    /// The result of a take or read. For a take, `position` is that of the take.
    case found(StoredTuple, position: Position)
    case noMatch
    /// A page of tuples. `more` is true if the page ended because of its limit.
    case tuples([StoredTuple], more: Bool)
    /// An empty page of read-all, because too many tuples did not match. The next page begins after this id.
    case noneSoFar(TupleID)
    case count(UInt64)
    /// The number of the transaction's alternative that was done, from 0, and the results of its guard and then of its steps: `found`, `written`, or
    /// `done` for the guard `always`, for an absent tuple, and for a take that found nothing.
    case statement(alternative: Int, results: [Reply])
    /// The result of a take with a reservation.
    case reserved(ReservationID, StoredTuple, position: Position)
    case spaces([SpaceSummary], more: Bool)
    case policy(Policy?)
    case tokens([TokenRecord], more: Bool)
    case memory(MemoryReport)
    case hidden([HiddenTuple], more: Bool)
    case counts(SpaceCounts)
    case job(JobFields)
    case failed(Failure)
}

/// A tuple that is in its space, but hidden.
public struct HiddenTuple: Equatable, Sendable {
    public var stored: StoredTuple
    /// The user who holds the tuple, or who wrote it to appear later. Empty if the user is anonymous.
    public var caller: String
    /// The reservation that hides the tuple, and the milliseconds until it ends. Nil if a session holds the tuple.
    public var reservation: ReservationID?
    public var milliseconds: UInt64

    public init(_ stored: StoredTuple, caller: String, reservation: ReservationID? = nil, milliseconds: UInt64 = 0) {
        self.stored = stored
        self.caller = caller
        self.reservation = reservation
        self.milliseconds = milliseconds
    }

    /// Whether the tuple has been hidden since it was written. A transaction numbers its reservations right after its tuples, while
    /// each millisecond adds 65,536 to the numbers of later commands.
    package var isDelayed: Bool {
        reservation.map { $0.rawValue <= stored.id.rawValue + UInt64(Limits.steps) } ?? false
    }
}

public struct SpaceSummary: Equatable, Sendable {
    public var name: String
    /// The number of visible tuples.
    public var tuples: UInt64
    public var hasPolicy: Bool

    public init(name: String, tuples: UInt64, hasPolicy: Bool) {
        self.name = name
        self.tuples = tuples
        self.hasPolicy = hasPolicy
    }
}

/// Why something was not done, for a program (`code`) and for a person (`message`).
public struct Failure: Error, Equatable, Sendable, CustomStringConvertible {
    public var code: Code
    /// A sentence that says what was refused, where, and which limit applies.
    public var message: String

    public init(_ code: Code, _ message: String) {
        self.code = code
        self.message = message
    }

    public var description: String { "\(message) (\(code.rawValue))" }

    public enum Code: String, Sendable, CaseIterable {
        case malformed
        case unsupported
        case tupleTooLarge = "tuple-too-large"
        case invalidTuple = "invalid-tuple"
        case invalidTemplate = "invalid-template"
        case invalidSpace = "invalid-space"
        case templateTooBroad = "template-too-broad"
        case sessionExpired = "session-expired"
        case sessionWindowFull = "session-window-full"
        case alreadyAcknowledged = "already-acknowledged"
        case tooManySessions = "too-many-sessions"
        case tooManyWaiters = "too-many-waiters"
        case tooManySpaces = "too-many-spaces"
        case idempotencyMismatch = "idempotency-mismatch"
        case idempotencyFull = "idempotency-full"
        /// The same idempotency key was sent again in another session, and that request now waits for the answer.
        case superseded
        /// The event ring no longer reaches back to the subscription's position.
        case positionGone = "position-gone"
        /// The command was certainly not done. Try again later.
        case busy
        case noLeader = "no-leader"
        case diskFull = "disk-full"
        /// The command may have been done.
        case outcomeUnknown = "outcome-unknown"
        case notAllowed = "not-allowed"
        /// The cluster does not know the token, or it was removed.
        case unknownToken = "unknown-token"
        /// A step of a transaction could not be done, so none of its steps were.
        case statementFailed = "statement-failed"
        /// A table is full. The message says which.
        case limitReached = "limit-reached"

        /// Whether the failure says that nothing was done, and that the same request may succeed later.
        package var invitesAnotherTry: Bool {
            switch self {
            case .busy, .noLeader, .diskFull, .sessionWindowFull, .tooManySessions, .tooManyWaiters, .tooManySpaces,
                .idempotencyFull, .limitReached:
                true
            case .malformed, .unsupported, .tupleTooLarge, .invalidTuple, .invalidTemplate, .invalidSpace,
                .templateTooBroad, .sessionExpired, .alreadyAcknowledged, .idempotencyMismatch, .superseded,
                .positionGone, .outcomeUnknown, .notAllowed, .unknownToken, .statementFailed:
                false
            }
        }
    }
}
