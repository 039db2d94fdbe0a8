/// All limits of the replicated state. They hold for the whole cluster. `apply` depends on them, so they must be the same on every server, and
/// changing one requires a new feature level.
public enum Limits {
    public static let fieldsPerTuple = 64
    public static let tupleBytes = 1 << 20
    /// The depth of lists and maps within lists and maps.
    public static let nestingDepth = 32
    /// Bytes of a space's name in UTF-8. A name has at least 1 byte, and no control characters.
    public static let spaceNameBytes = 128
    public static let spaces = 65_536
    /// Places in each shared table that only servers and operators may use, beyond the table's limit. For spaces, they are within the limit.
    public static let placesKept = 64
    public static let sessions = 65_536
    /// Ended sessions that the cluster remembers, so that none is opened again.
    public static let endedSessions = 65_536
    public static let sessionTimeoutMilliseconds: ClosedRange<UInt64> = 1_000...3_600_000
    /// Unacknowledged commands of one session. This exceeds `waitersPerSession`, so that a session with the maximum number of waiting takes can still
    /// write, and cancel takes.
    public static let sessionWindow = 8_192
    public static let waitersPerSession = 4_096
    public static let waiters = 1_000_000
    /// The longest finite time-out of a take or read.
    public static let timeoutMilliseconds: UInt64 = 30 * 86_400_000
    public static let idempotencyKeyBytes = 255
    public static let idempotencyKeys = 100_000
    /// The keys that a user may have although they have no memory left.
    public static let idempotencyKeysBeyondShare = 1_000
    public static let idempotencyLifetimeMilliseconds: UInt64 = 3_600_000
    public static let eventRingEvents = 65_536
    public static let eventRingBytes = 32 << 20
    /// Events are dropped after one to two such periods, even if the ring has room.
    public static let purgeMilliseconds: UInt64 = 2 * 86_400_000
    /// Tuples that an operation may examine without a match, in all its steps. Then it fails with `template-too-broad`.
    public static let examinedCandidates = 200_000
    /// The work of one command with all that it wakes, by `WorkPrices`. It is enough to examine `examinedCandidates` old posts.
    public static let workPerCommand = 1_000_000_000
    /// A command with at most this much work is cheap: it is never refused for its work, and counts against no share.
    public static let freeWork = 250_000
    /// Limits of a regular expression in a template: its bytes, its size in characters with all repetitions expanded, the count of one repetition,
    /// and the depth of nested groups.
    public static let regexBytes = 256
    public static let regexSize = 1_000
    public static let regexRepetitions = 255
    public static let regexDepth = 16
    /// Limits of a transaction: its alternatives, the steps of each, the variables that it may bind, and the bytes of all tuples that it finds, and
    /// of all that it writes.
    public static let alternatives = 8
    public static let steps = 1_000
    /// The maximum number of steps below feature level 8.
    public static let fewSteps = 16
    public static let formals = 64
    public static let statementBytes = 1 << 20
    /// The longest finite lease of a tuple.
    public static let leaseMilliseconds: UInt64 = 366 * 86_400_000
    /// How far ahead the time may be at which a delayed tuple appears. A schedule for 29 February may have to wait 8 years.
    public static let appearanceMilliseconds: UInt64 = 3_653 * 86_400_000
    /// Bytes of the tuples that one take-all takes, and of the unacknowledged replies that a session may have before it must acknowledge some.
    public static let takeAllBytes = 1 << 20
    public static let keptReplyBytes = 16 << 20
    /// A session that users share always has room for a reply of this size. A window full of them doubles `keptReplyBytes`.
    static let smallReplyBytes = keptReplyBytes / sessionWindow
    /// The number of reserved and delayed tuples below feature level 9.
    public static let reservations = 100_000
    /// The longest time for which a tuple can be reserved, or a reservation extended.
    public static let reservationMilliseconds: UInt64 = 30 * 86_400_000
    /// Limits of last wills: tuples and bytes of one session, and bytes of all sessions.
    public static let failureTuplesPerSession = 16
    public static let failureTupleBytesPerSession = 64 << 10
    public static let failureTupleBytes = 64 << 20
    /// Bytes of a command without a token that writes nothing, if there are policies.
    public static let strangersBytes = 4_096
    public static let tokens = 100_000
    public static let rolesPerToken = 16
    /// Limits of a policy: its bytes, the clauses of each rule, the conditions of each clause, and the fields of a tuple that must exist.
    public static let policyBytes = 4_096
    public static let clausesPerRule = 8
    public static let conditionsPerClause = 16
    public static let partsPerCondition = 8
    /// Tuples that a condition may examine without finding the one that must exist. Then it does not hold.
    public static let examinedForRights = 1_000
    /// The number of tuples in one page of read-all, and their bytes.
    public static let pageTuples = 1_000
    public static let pageBytes = 4 << 20
    /// Waiters, keys and sessions that one log entry ends. The next entry ends the rest.
    public static let expiriesPerEntry = 1_000
    /// One in this many bytes of memory is reserved for servers and operators.
    public static let memoryKept: UInt64 = 16
    /// One in this many bytes is the limit for waiting requests, and also for unacknowledged replies. Both come on top of the memory for tuples.
    public static let memoryForCommands: UInt64 = 8
    /// Tuples of one user that one `clear` removes.
    public static let clearedTuples = 10_000
    /// The maximum number of entries in `ClockCorrections`.
    public static let clockCorrections = 4_096
    /// Bytes of one command in the log.
    public static let commandBytes = tupleBytes + 4_096
}
