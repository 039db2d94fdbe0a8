/// The work that one search or transaction may still do, by `WorkPrices`.
struct WorkAllowance: Sendable {
    enum Shortage: Sendable {
        /// Too many tuples did not match.
        case misses
        /// No command may do so much.
        case commandLimit
        /// The caller's earlier commands have used up their share.
        case share
        /// Others have used up the budget of the command that woke this one.
        case wakingCommand
    }

    private(set) var used = 0
    private(set) var limit: Int
    /// How many more tuples may be examined without a match.
    var missesLeft: Int
    /// Why something was refused. A search that has ended for this reason says nothing about absence.
    private(set) var shortage: Shortage?
    var staleRuns = StaleRuns()
    private let reasonForLimit: Shortage
    var tariff = WorkPrices.Tariff.counted
    /// The rest of `WorkPrices.cheapCopies`.
    var cheapCopies = 0
    /// The limit up to which `spare` may raise `limit`; 0 if nothing is spared.
    var ceiling = 0
    /// The work that counts against no share.
    private(set) var spared = 0

    init(work: Int = .max, misses: Int, because reason: Shortage = .commandLimit) {
        limit = work
        missesLeft = misses
        reasonForLimit = reason
    }

    /// - Returns: false if there is not enough left. The work must then be left undone.
    @inline(__always)
    mutating func spend(_ price: Int) -> Bool {
        guard price <= limit &- used else {
            shortage = reasonForLimit
            return false
        }
        used &+= price
        return true
    }

    /// Pays for work whose price was not known in advance, even beyond the limit.
    /// - Returns: false if the limit is now exceeded.
    @inline(__always)
    mutating func spendAfterwards(_ price: Int) -> Bool {
        used &+= price
        return spend(0)
    }

    /// Counts a tuple that did not match.
    /// - Returns: false if that was one too many.
    @inline(__always)
    mutating func miss() -> Bool {
        missesLeft &-= 1
        if missesLeft < 0 { shortage = .misses }
        return missesLeft >= 0
    }

    /// Exempts the price of a write that the command carries from the caller's share. Its bytes have passed the fair queues, like a plain write's.
    @inline(__always)
    mutating func spare(_ price: Int) {
        guard ceiling > 0 else { return }
        spared &+= price
        if limit < ceiling { limit = min(ceiling, limit &+ price) }
    }

    /// The price of a tuple that a transaction finds or writes.
    @inline(__always)
    mutating func priceOfStep(bytes: Int) -> Int {
        let small = tariff == .counted ? min(bytes, WorkPrices.smallBytes) : bytes
        return WorkPrices.step + WorkPrices.stepByte * small + priceOfCopies(bytes: bytes)
    }

    @inline(__always)
    mutating func priceOfCopies(bytes: Int) -> Int {
        let large = max(0, bytes - WorkPrices.smallBytes)
        let cheap = tariff == .counted ? min(large, cheapCopies) : 0
        cheapCopies -= cheap
        return cheap / WorkPrices.cheapCopies.perNanosecond + (large - cheap) * WorkPrices.copiedByte
    }

    mutating func lower(to work: Int) { (limit, ceiling) = (min(limit, work), min(ceiling, work)) }

    /// The reply to a command whose allowance was not enough.
    var failure: Failure {
        switch shortage ?? reasonForLimit {
        case .misses: .templateTooBroad
        case .commandLimit: .tooMuchWork
        case .share: .shareOfWorkIsUsed
        case .wakingCommand: .wokenWithoutBudget
        }
    }
}

extension Failure {
    static let tooMuchWork = Failure(
        .templateTooBroad,
        "The command needs more than the limit of \(Limits.workPerCommand / 1_000_000) ms of work, so nothing was done; use more literals, fewer steps or a simpler regex."
    )

    static let shareOfWorkIsUsed = Failure(
        .busy,
        "Costly commands have used up the caller's share of work, or that of all callers, so nothing was done; try again in up to \(WorkShares.longestWaitSeconds) seconds, or use more literals."
    )

    static let wokenWithoutBudget = Failure(
        .busy,
        "One write woke requests that need more than the limit of \(Limits.workPerCommand / 1_000_000) ms of work together, so this one was not done; try again."
    )
}
