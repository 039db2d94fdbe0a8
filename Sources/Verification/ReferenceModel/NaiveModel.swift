import ByteCoding
import TupleSpace

/// The simplest possible tuplespace, made of lists that are scanned. It shares only the types of values, the matching of templates, the format of
/// commands and the rules of jobs with the state machine.
///
/// It never forgets a tuple, and remembers the log indices between which each was visible, so that it can answer a read at any index.
package struct NaiveModel {
    package struct Item {
        enum Standing {
            case visible, held, gone
            /// The tuple stays hidden until it has been offered to all waiters.
            case offered
        }

        /// A tuple that was visible after entry `i` if `from <= i < to`.
        struct Version {
            var tuple: Tuple
            var from: UInt64
            var to: UInt64
        }

        package let id: TupleID
        let space: String
        /// The last tuple with this id.
        var tuple: Tuple
        var standing = Standing.offered
        var versions: [Version] = []
        var leaseEnd: UInt64?
        /// The cluster's time of the write, in ms since 1970.
        var written: UInt64

        func tuple(at index: UInt64) -> Tuple? { versions.first { $0.from <= index && index < $0.to }?.tuple }
        var stored: StoredTuple { StoredTuple(id: id, tuple: tuple) }
        var seen: NaiveTransaction.Seen { .init(id: id, space: space, tuple: tuple) }
    }

    struct Waiter {
        var session: SessionID
        var sequence: UInt64
        var space = ""
        var template = Template([])
        var deadline: UInt64?
        var holds = false
        /// How long to reserve the tuple, in ms; nil for a take without a reservation.
        var reservation: UInt64?
        /// Not nil for a transaction, which looks for the tuples that its guards match.
        var transaction: Transaction?
        /// Not nil for the take of a queue.
        var jobs: (templates: [Template], asideUntil: UInt64)?
        /// The credential in the command. The caller's rights are checked again when there is a tuple for them.
        var credential = ""
        var caller = ""
        var key: Key?

        var emptyReply: Reply { jobs == nil ? .noMatch : .job(.reply(.nothing)) }

        func wants(_ item: Item) -> Bool {
            transaction.map { !$0.naiveAlternatives(for: item).isEmpty }
                ?? (space == item.space && (jobs?.templates ?? [template]).contains { $0.matches(item.tuple) })
        }
    }

    struct SessionState {
        var caller: String
        var lastWill: LastWill?
        var floor: UInt64 = 0
        var acknowledged: Set<UInt64> = []
        /// The commands that were answered (with their replies) or that wait. Never iterate over this unsorted.
        var replies: [UInt64: Reply?] = [:]
        /// The held tuples, by the sequence numbers of their takes.
        var held: [UInt64: TupleID] = [:]
        var seat = JobSeat()

        func isAcknowledged(_ sequence: UInt64) -> Bool { sequence < floor || acknowledged.contains(sequence) }
    }

    /// An idempotency key, and the digest of its request.
    struct Key: Equatable {
        var caller: String
        var name: String
        var digest: [UInt8]

        func hasSameName(as other: Key) -> Bool { caller == other.caller && name == other.name }
    }

    struct StoredReply {
        var key: Key
        var reply: Reply
        var end: UInt64
    }

    package struct Answer {
        package var reply: Reply
        /// The log index at which the reply was decided.
        package var index: UInt64
    }

    package struct CommandName: Hashable {
        package var session: SessionID
        package var sequence: UInt64

        package init(session: SessionID, sequence: UInt64) {
            self.session = session
            self.sequence = sequence
        }
    }

    /// The space with the tuples that grant rights. These may be written several times. All other tuples are unique.
    let grants: String

    /// All tuples, ascending by id. They never move.
    var items: [Item] = []
    /// All events, in the order of their positions.
    package internal(set) var events: [Event] = []
    /// In order of arrival.
    var waiters: [Waiter] = []
    /// The places of tuples that must still be offered.
    var offers: [Int] = []
    var isOffering = false
    var sessions: [SessionID: SessionState] = [:]
    /// The replies under idempotency keys, in the order in which they were made, and so in which they expire.
    var kept: [StoredReply] = []
    package internal(set) var reservations: [Reservation] = []
    var rights = NaiveRights()
    /// The rights after each entry that changed them.
    var rightsSince: [(index: UInt64, rights: NaiveRights)] = []
    /// The entries that may have changed what is allowed.
    var turns: [UInt64] = []
    /// The spaces, with the entries that created them.
    var spaceBirths: [(name: String, index: UInt64)] = []
    var leaseTime: UInt64 = 0
    var wallStamp: UInt64 = 0
    var leads: [Lead] = []
    package internal(set) var index: UInt64 = 0
    var ordinal: UInt32 = 0
    /// The last id of a tuple or a reservation.
    var lastID = TupleID(0)
    /// The first reply to each command.
    package internal(set) var answers: [CommandName: Answer] = [:]
    /// All replies of the last entry, in order, including those to repeated commands.
    var replies: [(command: CommandName, reply: Reply)] = []
    /// The commands that were refused before checking whether they had been done, with the index of the first refusal.
    package private(set) var turnedAway: [CommandName: UInt64] = [:]
    /// The log index at which each session ended.
    var ended: [SessionID: UInt64] = [:]
    /// The committed feature level, and the one that the leader has sent to the state machine.
    package var level: UInt32 = 0
    private(set) var toldLevel: UInt32 = 0
    /// The value that `toldLevel` has after the entry that is being applied.
    private var entryLevel: UInt32 = 0
    private(set) var memoryLimit: UInt64 = 0
    /// A fault in the rules of jobs would be in the model, too. So it gets the planted ones, and only `JobLedger` can find them.
    package var jobMutations: TupleMutations = []
    /// The number of written failure tuples.
    package internal(set) var deposited = 0

    /// Nil outside a part of an entry that has a `LimitReport`.
    var audit: LimitAudit?
    package internal(set) var refusalsByLimits: [Failure.Code: Int] = [:]

    // Violations, which must never occur.

    /// A tuple that was given to a second taker.
    package internal(set) var doubleTake: TupleID?
    /// All commands that were performed, and one that was performed twice.
    var performed: Set<CommandName> = []
    package private(set) var performedTwice: CommandName?
    /// All tuples that were written, and one that was written twice. Clients never write an equal tuple again, except copies of what they found, so
    /// this means that a command was done twice.
    private var writtenTuples: Set<Tuple> = []
    package private(set) var writtenTwice: Tuple?
    /// A command that came before the feature level that it needs.
    package private(set) var tooEarly: CommandName?
    /// The first finding of a `LimitAudit`.
    package internal(set) var brokenLimit: String?

    package init(grants: String = "") { self.grants = grants }

    // MARK: - Applying

    package mutating func skip(to index: UInt64) { self.index = index }

    package mutating func apply(_ payload: [UInt8], at index: UInt64, reports: [LimitReport] = []) {
        var reports = reports[...]
        self.index = index
        ordinal = 0
        replies = []
        payload.withUnsafeBytes { raw in
            var reader = ByteReader(raw)
            guard (try? reader.readByte()) == 1, let lease = try? reader.readUInt64(),
                let wall = try? reader.readUInt64()
            else { return }
            leaseTime = max(leaseTime, lease)
            hear(wall: wall)
            following(reports.popFirst()) { $0.expire() }
            var commands: [(header: CommandHeader, operation: Operation)?] = []
            while let length = try? reader.readUInt32(), let bytes = try? reader.readRaw(Int(length)) {
                var reader = ByteReader(bytes)
                commands.append(try? (CommandHeader(from: &reader), Operation(from: &reader)))
            }
            for case (let header, .raiseLevel(let told))? in commands where header.session.rawValue == 0 {
                entryLevel = max(entryLevel, told)
            }
            for command in commands {
                following(reports.popFirst()) { if let command { $0.command(command.header, command.operation) } }
            }
        }
    }

    private mutating func leadersOwn(_ operation: Operation) {
        switch operation {
        case .expireSessions(let list): end(list, areDead: true)
        case .limitMemory(let bytes): memoryLimit = bytes
        case .raiseLevel(let told):
            toldLevel = max(toldLevel, told)
            if told > level { noteTooEarly(CommandName(session: SessionID(0), sequence: UInt64(told))) }
        default: return
        }
    }

    private mutating func noteTooEarly(_ name: CommandName) { tooEarly = tooEarly ?? name }

    private mutating func command(_ header: CommandHeader, _ operation: Operation) {
        guard header.session.rawValue != 0 else { return leadersOwn(operation) }
        let name = CommandName(session: header.session, sequence: header.sequence)
        if level < operation.neededLevel { noteTooEarly(name) }
        guard let who = rights.who(header.caller) else { return turnAway(name, .unknownToken) }
        if case .openSession = operation { return open(header, who) }
        guard let owner = sessions[header.session]?.caller else {
            return answer(header, .failed(Failure(.sessionExpired, "")))
        }
        guard owner == "" || owner == who.name else { return turnAway(name, .notAllowed) }
        let (before, count) = ((session: sessions[header.session], waiters: waiters), replies.count)
        acknowledge(header)
        decide(operation, header, who)
        guard toldLevel >= 12, case (name, .failed(let failure))? = replies[count...].last,
            failure.code.invitesAnotherTry, let session = before.session
        else { return }
        waiters = before.waiters
        undoAcknowledgements(of: header, since: session, keepingReplies: failure.code == .busy)
    }

    private mutating func decide(_ operation: Operation, _ header: CommandHeader, _ who: NaiveRights.Who) {
        let name = CommandName(session: header.session, sequence: header.sequence)
        guard let session = sessions[header.session] else { return }
        if session.isAcknowledged(header.sequence) {
            return answer(header, .failed(Failure(.alreadyAcknowledged, "")))
        }
        if let known = session.replies[header.sequence] {
            if let reply = known { answer(header, reply) }
            return
        }
        if case .acknowledge = operation { return answer(header, .done) }
        if case .endSession = operation {
            end([header.session], areDead: false)
            return answer(header, .done)
        }
        if refuses(operation, name) { return }
        guard operation.neededLevel <= entryLevel else { return reply(header, .failed(Failure(.malformed, ""))) }
        if !performed.insert(name).inserted { performedTwice = performedTwice ?? name }
        perform(operation, header, who)
    }

    mutating func turnAway(_ name: CommandName, _ code: Failure.Code) {
        replies.append((name, .failed(Failure(code, ""))))
        if turnedAway[name] == nil { turnedAway[name] = index }
    }

    private mutating func perform(_ operation: Operation, _ header: CommandHeader, _ who: NaiveRights.Who) {
        if let answer = changed(by: operation, who) { return reply(header, answer) }
        switch operation {
        case .take, .reserve, .statement, .job: begin(operation, header, who, nil)
        case .leave(let tuples): reply(header, leave(tuples, header, who))
        case .cancel(let sequence):
            cancel(header.session, sequence)
            reply(header, .done)
        case .release(let sequence):
            release(header.session, sequence, after: 0, who)
            reply(header, .done)
        case .releaseLater(let sequence, let milliseconds):
            release(header.session, sequence, after: milliseconds, who)
            reply(header, .done)
        case .keyed(let name, let digest, let inner):
            keyed(header, who, Key(caller: who.name, name: name, digest: digest), inner)
        default: reply(header, .refused)
        }
    }

    private mutating func keyed(
        _ header: CommandHeader, _ who: NaiveRights.Who, _ key: Key, _ operation: Operation
    ) {
        let mismatch = Reply.failed(Failure(.idempotencyMismatch, ""))
        guard operation.isKeyable else { return reply(header, .failed(Failure(.malformed, ""))) }
        if let known = kept.first(where: { $0.key.hasSameName(as: key) }) {
            return reply(header, known.key == key ? known.reply : mismatch)
        }
        if let position = waiters.firstIndex(where: { $0.key?.hasSameName(as: key) ?? false }) {
            guard waiters[position].key == key else { return reply(header, mismatch) }
            // The later command replaces the earlier one as the waiter.
            let earlier = (waiters[position].session, waiters[position].sequence)
            waiters[position].session = header.session
            waiters[position].sequence = header.sequence
            sessions[header.session]?.replies.updateValue(nil, forKey: header.sequence)
            return settle(earlier.0, earlier.1, .failed(Failure(.superseded, "")))
        }
        guard let answer = changed(by: operation, who) else { return begin(operation, header, who, key) }
        keep(answer, key)
        reply(header, answer)
    }

    /// Remembers a reply under a key. A failure changes nothing, and is not remembered.
    mutating func keep(_ reply: Reply, _ key: Key) {
        guard !reply.isFailure else { return }
        kept.append(StoredReply(key: key, reply: reply, end: leaseTime + Limits.idempotencyLifetimeMilliseconds))
    }

    mutating func noteWritten(_ tuple: Tuple, _ space: String) {
        // Tuples that grant rights may be written several times.
        guard space != grants else { return }
        if !writtenTuples.insert(tuple).inserted { writtenTwice = writtenTwice ?? tuple }
    }
}

extension TupleSpace.Operation {
    /// Whether the operation may have an idempotency key: it must change tuples or rights, and not only its session.
    fileprivate var isKeyable: Bool {
        switch self {
        case .take(_, _, _, let holds): !holds
        case .statement(let transaction): !transaction.holds
        case .job(let request): !request.needsSession
        case .openSession, .endSession, .expireSessions, .raiseLevel, .limitMemory, .limitDisk, .cancel, .release,
            .releaseLater,
            .leave, .acknowledge, .keyed:
            false
        default: true
        }
    }

    /// The feature level that the cluster must have before this operation enters its log.
    fileprivate var neededLevel: UInt32 {
        switch self {
        case .setPolicy(_, let policy?): policy.looksAtFolded ? 6 : 0
        case .dropHeld, .clear, .limitMemory: 7
        case .limitDisk: 10
        case .dropHidden: 11
        case .releaseLater: 8
        case .job: 11
        case .statement(let transaction): transaction.isExtended ? 8 : 0
        case .keyed(_, _, let inner): inner.neededLevel
        default: 0
        }
    }
}

extension Policy {
    fileprivate var looksAtFolded: Bool {
        [write, read, take, administer].flatMap { $0.clauses.joined() }.contains { condition in
            switch condition {
            case .exists(_, let parts), .absent(_, let parts):
                parts.contains { if case .folded = $0 { true } else { false } }
            default: false
            }
        }
    }
}
