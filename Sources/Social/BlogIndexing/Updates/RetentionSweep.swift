import BlogModel
import TupleSpace

/// The lock under which a ledger and its posts are used.
protocol RetentionAccess {
    associatedtype Source: RetentionSource

    /// Runs one short step of a sweep. Posts may change between two steps, but only the sweep changes the ledger's entries.
    /// - Throws: if the sweep must end.
    func step<Result: Sendable>(_ body: (RetentionLedger, Source) -> Result) throws -> Result
}

/// Decides which remote posts stay.
///
/// Room in the quotas is given in the order of arrival, so a flood never displaces an older message. All other posts expire. The result depends
/// only on the present posts, so all servers agree, however long each has run.
struct RetentionSweep<Access: RetentionAccess> {
    private typealias Entry = RetentionLedger.Entry
    private typealias Row = RetentionLedger.Row

    /// The posts of one step. Each may need the disk, while all readers of the index wait.
    private static var postsAtOnce: Int { 64 }

    private let access: Access
    private let limits: RetentionPlan.Limits
    private let swept: WallTime
    private let now: WallTime

    /// - Parameter swept: the time of an earlier sweep. The posts that it kept beyond their time stay, even if the quota has shrunk.
    init(_ access: Access, _ limits: RetentionPlan.Limits, swept: WallTime, now: WallTime) {
        (self.access, self.limits, self.swept, self.now) = (access, limits, min(swept, now), now)
    }

    func plan() throws -> RetentionPlan {
        try forEach(by: .expiry, 0...now.milliseconds) { ledger, post, entry in
            // Whether these were kept beyond their time may have changed.
            ledger.unsettle(entry)
            ledger.noteChange(of: post)
        }
        while try access.step({ $0.update(upTo: Self.postsAtOnce, from: $1) }) {}
        var plan = RetentionPlan(totals: try settle())
        var doomedBytes = 0
        try forEach(by: .expiry, 0...now.milliseconds) { ledger, post, entry in
            if entry.place == .outside {
                plan.doomed[post] = entry.fingerprint
                doomedBytes += Int(entry.bytes)
            } else if entry.end > swept {
                plan.keepsMore = true
            } else {
                ledger.keep(post, entry)
            }
        }
        let (count, bytes) = try access.step { ledger, _ in (ledger.count, ledger.bytes) }
        try evict(
            count: count - plan.totals.count - plan.doomed.count, bytes: bytes - plan.totals.bytes - doomedBytes, &plan)
        return plan
    }

    private func forEach(
        by order: RetentionLedger.Order, _ range: ClosedRange<UInt64>,
        _ visit: (RetentionLedger, _ post: TupleID, Entry) -> Void
    ) throws {
        let last = Row(order: range.upperBound, post: .max)
        var next: Row? = Row(order: range.lowerBound, post: .zero)
        while let first = next {
            next = try access.step { ledger, _ in
                ledger.forEach(by: order, from: first, to: last, limit: Self.postsAtOnce) { visit(ledger, $0, $1) }
            }
        }
    }

    /// If a quota is full, gives out its room again, from the first post that has changed. If this is interrupted, the next sweep repeats it.
    private func settle() throws -> RetentionPlan.Totals {
        var (quotas, first) = try access.step { ledger, _ in
            (ledger.quotas(ofSize: limits.quota), ledger.firstUnsettled(quota: limits.quota))
        }
        if let first = first.take(), !quotas.isRoomy {
            try forEach(by: .arrival, first...UInt64.max) { ledger, _, entry in
                for sum in ledger.sums(of: entry, isPresent: false) { quotas.add(sum) }
            }
            try forEach(by: .arrival, first...UInt64.max) { ledger, post, entry in
                let place = quotas.place(
                    for: ledger.claim(of: entry), bytes: Int(entry.bytes), wasKept: entry.end <= swept)
                for sum in ledger.sums(of: ledger.move(post, entry, to: place), isPresent: true) { quotas.add(sum) }
            }
        }
        try access.step { ledger, _ in ledger.endSettling() }
        return quotas.totals
    }

    /// Deletes posts before their time if there are too many: those of authors whom nobody follows first, and among
    /// these the oldest posts of the instances that have most.
    /// - Parameters count, bytes: those of the posts that are within no quota, and not doomed yet.
    private func evict(count: Int, bytes: Int, _ plan: inout RetentionPlan) throws {
        guard count > limits.count || bytes > limits.bytes else { return }
        var (count, bytes) = (count, bytes)
        var expiring: [(post: TupleID, entry: Entry, host: String, isFollowed: Bool)] = []
        try forEach(by: .expiry, 0...UInt64.max) { ledger, post, entry in
            guard entry.place == .outside, plan.doomed[post] == nil else { return }
            let claim = ledger.claim(of: entry)
            expiring.append((post, entry, claim.host, claim.isFollowed))
        }
        var newer: [String: Int] = [:]
        let ranked = expiring.sorted { $0.entry.tuple > $1.entry.tuple }.map { post, entry, host, isFollowed in
            newer[host, default: 0] += Int(entry.bytes)
            return (rank: (isFollowed ? 0 : 1, newer[host] ?? 0, ~entry.tuple.rawValue), post: post, entry: entry)
        }
        for (_, post, entry) in ranked.sorted(by: { $0.rank > $1.rank }) {
            // One more percent is deleted, so that the next posts fit without another plan.
            guard count > limits.count - limits.count / 100 || bytes > limits.bytes - limits.bytes / 100 else { return }
            plan.doomed[post] = entry.fingerprint
            count -= 1
            bytes -= Int(entry.bytes)
        }
    }
}
