import BlogModel
import TupleSpace

/// The remote posts that a `RetentionLedger` decides about.
protocol RetentionSource {
    /// The highest ids below this one, in descending order.
    func remotePosts(_ limit: Int, below id: TupleID) -> [TupleID]
    /// A post and its replies in ascending order; nil if it is gone.
    func retention(of id: TupleID) -> (post: RetentionPlan.Post, replies: [TupleID])?
}

/// Remembers why each remote post stays, so that a `RetentionSweep` looks only at the posts that have changed or are due. It is a part of the index,
/// and survives a restart with it. Each function is quick, and leaves the ledger consistent.
package struct RetentionLedger {
    struct Entry: BitwiseCopyable, Equatable, Sendable {
        @FlatID var tuple: TupleID
        /// The last activity of the post, or of any reply below it.
        fileprivate var active: WallTime
        /// 0 if the post is no reply.
        @FlatID fileprivate var parent: TupleID
        var fingerprint: UInt64
        /// The number in `claims`. A post that nobody chose has the choosers of the nearest chosen reply below it.
        fileprivate var claim: UInt64
        var bytes: UInt32
        var place = RetentionQuotas.Place.outside
        /// The number of steps down to that reply.
        fileprivate var distance: UInt8
        fileprivate var lifetime: RetentionPlan.Lifetime

        var end: WallTime { lifetime.end(after: active) }
    }

    /// A post in the order of some number.
    struct Row: FlatRow, FlatKey {
        var order: UInt64
        @FlatID var post: TupleID

        var key: Self { self }

        static func < (one: Self, other: Self) -> Bool { (one.order, one.post) < (other.order, other.post) }
    }

    enum Order {
        /// The posts that want a place in a quota, by the ids of their tuples.
        case arrival
        /// The posts on the agenda, by their ends in milliseconds.
        case expiry
    }

    private struct Progress: BitwiseCopyable, Sendable {
        /// Differs between ledgers. It is 0 before the first sweep, and nothing is noted until then.
        var identity: UInt64 = 0
        /// All posts below this id must be looked at.
        @FlatID var uncheckedBelow = TupleID.max
        /// The first tuple in `queue` whose place may be wrong; `max` if there is none.
        var unsettled = UInt64.max
        /// The size of the quotas, and the hash of the clock's corrections, at the last sweep.
        var quota = 0
        var corrections: UInt64 = 0
        /// The bytes of all entries.
        var bytes = 0
    }

    /// The number of a chosen post's ancestors that stay with it. A reply would be hard to understand without them.
    private static let ancestors: UInt8 = 20

    private let entries = StoredIDTable<TupleID, Entry>()
    /// The posts that want a place in a quota, by their tuples.
    private let queue = StoredTable<Row>()
    /// By their ends, all posts but those that a recorded sweep has kept beyond their time.
    private let agenda = StoredTable<Row>()
    /// The posts that may differ from their entries.
    private let changed = StoredIDs<TupleID>()
    private let claims = StoredSharedValues<RetentionPlan.Claim>()
    /// By the hash of the kind and the holder.
    private let sums = StoredValues<UInt64, RetentionQuotas.Sum>()
    /// The hashes of the local accounts at the last sweep.
    private let accounts = StoredIDs<UInt64>()
    private let progress = StoredTotal(Progress())
    private let hash = StoredHash()

    var identity: UInt64 { progress.value.identity }
    var isInUse: Bool { identity != 0 }
    var bytes: Int { progress.value.bytes }
    var count: Int { entries.count }

    package func fingerprint(of post: RetentionPlan.Post) -> UInt64 {
        let numbers = [
            post.tuple.rawValue, UInt64(post.bytes), post.active.milliseconds, post.parent?.rawValue ?? 0,
            UInt64(post.lifetime.rawValue),
            claims.number(of: post.claim),
        ]
        return numbers.withUnsafeBytes(hash.of)
    }

    func claim(of entry: Entry) -> RetentionPlan.Claim { claims[entry.claim] ?? .init(host: "") }

    /// Calls `visit` with at most `limit` posts. It may change the ledger.
    /// - Returns: the row with which to continue; nil at the end.
    func forEach(by order: Order, from first: Row, to last: Row, limit: Int, _ visit: (TupleID, Entry) -> Void) -> Row?
    {
        var rows: [Row] = []
        (order == .arrival ? queue : agenda).forEach(from: first, to: last) { row in
            rows.append(row)
            return rows.count <= limit
        }
        for row in rows.prefix(limit) { if let entry = entries[row.post] { visit(row.post, entry) } }
        return rows.dropFirst(limit).first
    }

    /// Takes a post off the agenda, because a recorded sweep has kept it beyond its time.
    func keep(_ post: TupleID, _ entry: Entry) { agenda.remove(Row(order: entry.end.milliseconds, post: post)) }

    // MARK: - Following the posts

    func noteChange(of post: TupleID) { changed.set(post, isPresent: true) }

    /// Takes the newest of the posts that may differ from their entries.
    func takeChanged() -> TupleID? {
        guard let post = changed.highest(1).first else { return nil }
        changed.set(post, isPresent: false)
        return post
    }

    /// Call this before each sweep. A deleted account and a correction of the clock are rare, and may concern any post.
    func begin(accounts names: [AccountName], corrections: ClockCorrections) {
        if !isInUse { progress.value.identity = .random(in: 1 ... .max) }
        let (now, before) = (Set(names.map { hash.of(equal: $0.text) }), Set(accounts.lowest(.max)))
        for account in now.symmetricDifference(before) { accounts.set(account, isPresent: now.contains(account)) }
        let corrections = corrections.list.flatMap { [$0.firstID.rawValue, $0.aheadMilliseconds] }.withUnsafeBytes(
            hash.of)
        guard !before.isSubset(of: now) || corrections != progress.value.corrections else { return }
        progress.value.uncheckedBelow = .max
        progress.value.corrections = corrections
    }

    /// A reply has a higher id than its parent. So from the highest id down, each post is looked at once, after all its replies.
    /// - Returns: false if no post was left to look at.
    func update(upTo limit: Int, from source: some RetentionSource) -> Bool {
        if changed.isEmpty, progress.value.uncheckedBelow > .zero {
            let posts = source.remotePosts(limit, below: progress.value.uncheckedBelow)
            for post in posts { changed.set(post, isPresent: true) }
            progress.value.uncheckedBelow = posts.last ?? .zero
        }
        guard !changed.isEmpty else { return false }
        for _ in 0..<limit {
            guard let post = takeChanged() else { break }
            update(post, from: source)
        }
        return true
    }

    private func update(_ id: TupleID, from source: some RetentionSource) {
        let old = entries[id]
        var new = source.retention(of: id).map { entry(for: id, $0.post, replies: $0.replies) }
        if let old, new?.entry.claim == old.claim {
            new?.entry.place = old.place
            if new?.entry == old { return }
        }
        if let old { remove(id, old) }
        if let new { add(id, new.entry, new.claim) }
        for case let parent? in [old?.parent, new?.entry.parent] where parent < id && entries[parent] != nil {
            changed.set(parent, isPresent: true)
        }
    }

    private func entry(
        for id: TupleID, _ post: RetentionPlan.Post, replies: [TupleID]
    ) -> (entry: Entry, claim: RetentionPlan.Claim) {
        var (claim, active, distance) = (post.claim, post.active, UInt8(0))
        for reply in replies where reply > id {
            guard let below = entries[reply], below.parent == id else { continue }
            active = max(active, below.active)
            let isNearer = below.distance < Self.ancestors && (claim.choosers.isEmpty || below.distance + 1 < distance)
            guard isNearer, case let choosers = self.claim(of: below).choosers, !choosers.isEmpty else { continue }
            (claim.choosers, distance) = (choosers, below.distance + 1)
        }
        let entry = Entry(
            tuple: post.tuple, active: active, parent: post.parent ?? .zero, fingerprint: fingerprint(of: post),
            claim: claims.number(of: claim), bytes: UInt32(clamping: post.bytes), distance: distance,
            lifetime: post.lifetime)
        return (entry, claim)
    }

    /// The post gets its first choice until a sweep finds that there is no room.
    private func add(_ id: TupleID, _ entry: Entry, _ claim: RetentionPlan.Claim) {
        var entry = entry
        entry.place = RetentionQuotas.firstChoice(of: claim)
        entries[id] = entry
        claims.add(claim)
        progress.value.bytes += Int(entry.bytes)
        agenda.set(Row(order: entry.end.milliseconds, post: id))
        if claim.wantsQuota { queue.set(Row(order: entry.tuple.rawValue, post: id)) }
        count(entry, isPresent: true)
        unsettle(entry)
    }

    private func remove(_ id: TupleID, _ entry: Entry) {
        entries[id] = nil
        progress.value.bytes -= Int(entry.bytes)
        agenda.remove(Row(order: entry.end.milliseconds, post: id))
        queue.remove(Row(order: entry.tuple.rawValue, post: id))
        count(entry, isPresent: false)
        unsettle(entry)
        claims.remove(entry.claim)
    }

    // MARK: - Quotas

    func quotas(ofSize size: Int) -> RetentionQuotas {
        var quotas = RetentionQuotas()
        quotas.size = size
        sums.forEach { _, sum in
            quotas.add(sum)
            return true
        }
        return quotas
    }

    func sums(of entry: Entry, isPresent: Bool) -> [RetentionQuotas.Sum] {
        RetentionQuotas.sums(of: claim(of: entry), bytes: Int(entry.bytes), at: entry.place, isPresent: isPresent)
    }

    private func count(_ entry: Entry, isPresent: Bool) {
        for var sum in sums(of: entry, isPresent: isPresent) {
            let key = hash.of(equal: "\(sum.kind.rawValue) \(sum.holder)")
            sum.amount += sums[key]?.amount ?? 0
            sums[key] = sum.amount == 0 ? nil : sum
        }
    }

    /// Notes that the places may be wrong from this post on.
    func unsettle(_ entry: Entry) {
        if claim(of: entry).wantsQuota {
            progress.value.unsettled = min(progress.value.unsettled, entry.tuple.rawValue)
        }
    }

    /// The first tuple in `queue` whose place may be wrong with quotas of this size; nil if there is none.
    func firstUnsettled(quota: Int) -> UInt64? {
        if quota != progress.value.quota {
            progress.value.quota = quota
            progress.value.unsettled = 0
        }
        return progress.value.unsettled == .max ? nil : progress.value.unsettled
    }

    func endSettling() { progress.value.unsettled = .max }

    /// Gives a post another place.
    /// - Returns: its new entry.
    func move(_ post: TupleID, _ old: Entry, to place: RetentionQuotas.Place) -> Entry {
        guard place != old.place else { return old }
        var new = old
        new.place = place
        entries[post] = new
        count(old, isPresent: false)
        count(new, isPresent: true)
        if place == .outside { agenda.set(Row(order: new.end.milliseconds, post: post)) }
        return new
    }
}
