import ByteCoding

/// The work of one command, with all its steps and all waiters that it examines or wakes. See docs/decisions/work.md.
///
/// Each part gets an `allowance`, and is then charged to its own caller: a waiter's work is not the writer's.
struct WorkBudget: Sendable {
    /// The facts of the state on which the limits depend.
    struct Terms: Sendable {
        /// Entries below `FeatureLevels.workBudget` are counted, but not limited.
        var isEnforced = false
        /// Callers have shares only where policies tell them apart.
        var hasShares = false
        var sparesWrites = false
        /// Whether a caller's waiters have free work of their own, which that caller's command cannot use up.
        var separatesWaiters = false
        var tariff = WorkPrices.Tariff.estimated
        var misses = Limits.examinedCandidates
        var leaseTime: UInt64 = 0
    }

    struct Payer {
        let name: UnsafeRawBufferPointer
        let isOperator: Bool
        /// One write can wake thousands of waiters, so their writes are not spared.
        let hasWaited: Bool

        init(_ name: UnsafeRawBufferPointer, isOperator: Bool = false, hasWaited: Bool) {
            (self.name, self.isOperator, self.hasWaited) = (name, isOperator, hasWaited)
        }

        init(_ caller: Caller) {
            self.init(caller.charged.name, isOperator: caller.name.isEmpty && caller.isAdmin, hasWaited: false)
        }

        /// An operator's credential is the only marked one with a single byte.
        init(_ waiter: WaiterView) {
            let name = Credential.payer(in: waiter.credential) ?? waiter.caller
            self.init(name, isOperator: waiter.credential.count == 1, hasWaited: true)
        }

        var isServer: Bool { name.first == Self.server.first && name.elementsEqual(Self.server) }
        var hasShare: Bool { !isOperator && !isServer }
        /// Operators have no name, like visitors.
        fileprivate var key: UInt64 { isOperator ? 1 : CallerCounts.key(name) }

        private static let server = Array(Credential.serverName.utf8)
    }

    private struct Account: Sendable {
        let key: UInt64
        let hasShare: Bool
        var caller: CostlyCaller
        /// The part of the caller's work that their waiters have done.
        var waitersWork = 0

        func work(ofWaiters: Bool) -> Int { ofWaiters ? waitersWork : caller.work - waitersWork }
    }

    /// The log names callers who do this much work in one command.
    private static let notable = 100_000_000

    var terms = Terms()
    var shares = WorkShares()
    private(set) var spent = 0
    private var staleRuns = StaleRuns()
    private var cheapCopies = WorkPrices.cheapCopies.bytes
    /// Empty for a cheap command.
    private var accounts: [Account] = []
    /// Each account's index plus 1.
    private var places = KeyTable()

    mutating func beginEntry(at leaseTime: UInt64) {
        shares.forgetPaid(at: leaseTime)
        cheapCopies = WorkPrices.cheapCopies.bytes
    }

    /// However much others have used, each caller gets `Limits.freeWork` in each command.
    @inline(__always)
    func allowance(for payer: Payer) -> WorkAllowance {
        var allowance =
            if !terms.isEnforced || terms.hasShares && payer.isServer {
                // Servers choose their own templates, and must be able to delete whatever members have written.
                WorkAllowance(misses: terms.misses)
            } else if accounts.isEmpty, shares.isEmpty {
                WorkAllowance(work: Limits.workPerCommand - spent, misses: terms.misses)
            } else {
                reducedAllowance(for: payer)
            }
        (allowance.staleRuns, allowance.tariff, allowance.cheapCopies) = (staleRuns, terms.tariff, cheapCopies)
        if terms.sparesWrites, !payer.hasWaited { allowance.ceiling = Limits.workPerCommand - spent }
        return allowance
    }

    private func reducedAllowance(for payer: Payer) -> WorkAllowance {
        let key = payer.key
        let place = Int(places[key])
        let own = place > 0 ? accounts[place - 1].caller.work : 0
        let used = place > 0 && terms.separatesWaiters ? accounts[place - 1].work(ofWaiters: payer.hasWaited) : own
        let free = max(0, Limits.freeWork - used)
        if terms.hasShares, payer.hasShare, shares.isUsedUp(by: key, with: own, at: terms.leaseTime) {
            return WorkAllowance(work: free, misses: terms.misses, because: .share)
        }
        // If nearly the whole budget is not enough, another try is useless.
        let reason: WorkAllowance.Shortage = spent <= Limits.workPerCommand / 16 ? .commandLimit : .wakingCommand
        return WorkAllowance(work: max(free, Limits.workPerCommand - spent), misses: terms.misses, because: reason)
    }

    /// Charges the work that was done within an allowance.
    @inline(__always)
    mutating func charge(_ allowance: WorkAllowance, to payer: Payer) {
        spent &+= allowance.used
        (staleRuns, cheapCopies) = (allowance.staleRuns, allowance.cheapCopies)
        if spent > Limits.freeWork { record(max(0, allowance.used - allowance.spared), for: payer) }
    }

    private mutating func record(_ work: Int, for payer: Payer) {
        let key = payer.key
        var place = Int(places.add(key, UInt64(accounts.count + 1)))
        if place == 0 {
            let caller = CostlyCaller(
                name: String(decoding: payer.name, as: UTF8.self), isOperator: payer.isOperator, work: 0)
            accounts.append(Account(key: key, hasShare: payer.hasShare, caller: caller))
            place = accounts.count
        }
        accounts[place - 1].caller.work += work
        if payer.hasWaited { accounts[place - 1].waitersWork += work }
    }

    /// Ends a command, and adds its costly parts to their callers' debts.
    mutating func finish(into applied: inout Applied) {
        applied.work += spent
        applied.mostWork = max(applied.mostWork, spent)
        spent = 0
        guard !accounts.isEmpty else { return }
        for var account in accounts where account.caller.work > Limits.freeWork {
            if terms.isEnforced, terms.hasShares, account.hasShare {
                shares.charge(account.caller.work, to: account.key, at: terms.leaseTime)
                account.caller.mustWait = shares.isUsedUp(by: account.key, with: 0, at: terms.leaseTime)
            }
            if account.caller.mustWait || account.caller.work >= Self.notable {
                applied.costlyCallers.append(account.caller)
            }
        }
        (accounts, places) = ([], KeyTable())
    }
}
