/// Deliberate faults, for tests only. Each switches off one safeguard, and the simulator must then find a violation.
public struct TupleMutations: OptionSet, Sendable {
    public let rawValue: UInt64

    public init(rawValue: UInt64) { self.rawValue = rawValue }

    // MARK: Leases

    /// Leases never end.
    public static let leasesNeverEnd = TupleMutations(rawValue: 1 << 0)
    /// A renewal reports success, but the lease ends as if it had not been renewed.
    public static let renewalsKeepTheEnd = TupleMutations(rawValue: 1 << 1)
    /// Renewing a tuple that no longer exists reports success.
    public static let goneTuplesAreRenewed = TupleMutations(rawValue: 1 << 2)
    /// A held tuple's lease ends like any other.
    public static let heldTuplesEnd = TupleMutations(rawValue: 1 << 3)
    /// A held tuple returns even if its lease has ended.
    public static let returnsIgnoreTheEnd = TupleMutations(rawValue: 1 << 4)
    /// A snapshot restores tuples without their leases.
    public static let snapshotsForgetLeases = TupleMutations(rawValue: 1 << 5)

    // MARK: Tuples by id, and take-all

    /// A replacement does not keep the lease of the tuple that it replaces.
    public static let replacementsForgetTheLease = TupleMutations(rawValue: 1 << 6)
    /// A replacement gets a new id, and so moves to the end.
    public static let replacementsMove = TupleMutations(rawValue: 1 << 7)
    /// If a take-all returns several tuples, the last one stays in the space.
    public static let takeAllLeavesOne = TupleMutations(rawValue: 1 << 8)

    // MARK: Transactions

    /// If a step cannot be done, the steps before it are done all the same.
    public static let statementsDoHalf = TupleMutations(rawValue: 1 << 9)
    /// Later alternatives are tried before earlier ones.
    public static let alternativesBackwards = TupleMutations(rawValue: 1 << 10)
    /// A transaction does not check that tuples are absent.
    public static let absenceIsNotChecked = TupleMutations(rawValue: 1 << 11)
    /// A formal in a template matches anything.
    public static let formalsMatchAnything = TupleMutations(rawValue: 1 << 12)
    /// A transaction can find the same tuple twice.
    public static let statementsFindTwice = TupleMutations(rawValue: 1 << 13)
    /// A transaction makes only the first tuple visible that it writes.
    public static let statementsShowOne = TupleMutations(rawValue: 1 << 14)
    /// When a waiting transaction is done, the guards of its other alternatives go on waiting.
    public static let doneStatementsWait = TupleMutations(rawValue: 1 << 15)
    /// A snapshot restores waiting transactions without their time-outs.
    public static let snapshotsForgetStatements = TupleMutations(rawValue: 1 << 16)

    // MARK: Reservations

    /// A released tuple returns as the newest one, not to its place.
    public static let releasesMove = TupleMutations(rawValue: 1 << 17)
    /// A completion reports success, but the tuple returns when the reservation ends.
    public static let completionsAreForgotten = TupleMutations(rawValue: 1 << 18)
    /// An extension reports success, but the reservation ends as if it had not been extended.
    public static let extensionsKeepTheEnd = TupleMutations(rawValue: 1 << 19)
    /// Anybody who knows a reservation's number can use it, even if another user made the reservation.
    public static let reservationsAreAnybodys = TupleMutations(rawValue: 1 << 20)
    /// A snapshot restores reservations without their ends.
    public static let snapshotsForgetReservations = TupleMutations(rawValue: 1 << 21)

    // MARK: Failure tuples

    /// When a session dies, its failure tuples are not written.
    public static let failureTuplesAreLost = TupleMutations(rawValue: 1 << 22)
    /// When a session dies, its failure tuples are written twice.
    public static let failureTuplesComeTwice = TupleMutations(rawValue: 1 << 23)
    /// Failure tuples are also written for a session that ended itself.
    public static let cleanEndsLeaveTuples = TupleMutations(rawValue: 1 << 24)
    /// A snapshot restores no failure tuples.
    public static let snapshotsForgetFailureTuples = TupleMutations(rawValue: 1 << 25)
    /// Failure tuples are written even if their session may no longer write them.
    public static let failureTuplesAreNotChecked = TupleMutations(rawValue: 1 << 26)

    // MARK: Rights

    /// A forbidden write is done, as if its rights were checked when it was proposed and not when it is applied.
    public static let writesAreNotChecked = TupleMutations(rawValue: 1 << 27)
    /// Waiters get tuples that they were allowed to take when they began to wait, even if they no longer are.
    public static let waitersAreNotChecked = TupleMutations(rawValue: 1 << 28)
    /// A waiter gets a tuple even if its token has been removed.
    public static let removedTokensWait = TupleMutations(rawValue: 1 << 29)
    /// Subscribers and waiting reads see every tuple, even those that they may not read.
    public static let watchersSeeAll = TupleMutations(rawValue: 1 << 30)
    /// A snapshot restores no policies and no tokens.
    public static let snapshotsForgetRights = TupleMutations(rawValue: 1 << 31)

    // MARK: The tuple file

    /// The row of a removed or changed tuple still counts.
    public static let changedRowsCount = TupleMutations(rawValue: 1 << 32)
    /// A tuple is dropped from memory although it has changed since it was moved.
    public static let changedTuplesAreEvicted = TupleMutations(rawValue: 1 << 33)
    /// Only the tuples in memory count against the limit of the disk.
    public static let evictedTuplesAreFree = TupleMutations(rawValue: 1 << 34)

    // MARK: The budget of work

    /// Commands have no budget.
    public static let workIsUnlimited = TupleMutations(rawValue: 1 << 40)
    /// A transaction takes a search that gave up for one that found nothing.
    public static let exhaustionIsAbsence = TupleMutations(rawValue: 1 << 41)
    /// The work of woken transactions is not charged.
    public static let wokenWorkIsFree = TupleMutations(rawValue: 1 << 42)
    /// A movable tuple costs less while it is in memory.
    public static let pricesDependOnPlace = TupleMutations(rawValue: 1 << 43)
    /// A snapshot restores no debts of work.
    public static let snapshotsForgetDebts = TupleMutations(rawValue: 1 << 44)
    /// A command's acknowledgements count even if it is refused, and may be repeated.
    public static let refusalsAcknowledge = TupleMutations(rawValue: 1 << 45)
    /// Commands pay for their worst case. This breaks no invariant: it gives the simulator costly commands that take no time.
    public static let pricesAreEstimated = TupleMutations(rawValue: 1 << 46)

    // MARK: Jobs

    /// A `finish` that is refused still removes its session's job.
    public static let refusedEndingsLoseJobs = TupleMutations(rawValue: 1 << 48)
    /// A take is refused if the memory has no room for its running tuple.
    public static let takesNeedMemory = TupleMutations(rawValue: 1 << 49)
    /// After its first death, a job goes even to a busy worker, which then gets no others.
    public static let orphansStopWorkers = TupleMutations(rawValue: 1 << 50)
    /// A changed schedule always gets a new tuple, so its due tick is dropped.
    public static let schedulesDropDueRuns = TupleMutations(rawValue: 1 << 51)
}
