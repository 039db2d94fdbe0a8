import StarlingCollections

/// The remote posts that a `RetentionLedger` decides about.
protocol RetentionSource {
    /// The posts that have changed since the last call; nil if any may have.
    mutating func takeChanges() -> Set<UInt64>?
    /// Some of the lowest ids above this one, in ascending order.
    func posts(above id: UInt64) -> [UInt64]
    /// A post and its replies in ascending order; nil if it is gone.
    func post(_ id: UInt64) -> (post: RetentionPlan.Post, replies: [UInt64])?
}

/// Decides which remote posts stay. It remembers its decisions, so a sweep looks only at the posts that have changed or are due.
///
/// Room in the quotas is given in the order of arrival, so a flood never displaces an older message. All other posts expire. The result depends
/// only on the present posts, so all servers agree, however long each has run.
struct RetentionLedger: Sendable {
    private struct Entry: BitwiseCopyable, Equatable, Sendable {
        var tuple: UInt64
        /// The last activity of the post, or of any reply below it.
        var active: UInt64
        /// 0 if the post is no reply.
        var parent: UInt64
        /// The hash value of the `RetentionPlan.Post`.
        var hash: Int
        var bytes: UInt32
        /// The number in `claims`. A post that nobody chose has the choosers of the nearest chosen reply below it.
        var claim: Int32
        var place = RetentionQuotas.Place.outside
        /// The number of steps down to that reply.
        var distance: UInt8
        var lifetime: RetentionPlan.Lifetime

        var end: UInt64 { lifetime.end(after: active) }
    }

    /// A post in the order of some number.
    private struct Row: FlatRow, FlatKey {
        var order: UInt64
        var post: UInt64

        var key: Self { self }

        static func < (one: Self, other: Self) -> Bool { (one.order, one.post) < (other.order, other.post) }
    }

    /// The number of a chosen post's ancestors that stay with it. A reply would be hard to understand without them.
    private static let ancestors: UInt8 = 20

    private var entries = IDTable<Entry>()
    private var claims = SharedValues<RetentionPlan.Claim>()
    private var bytes = 0
    private var quotas = RetentionQuotas()
    /// The posts that want a place in a quota, by their tuples.
    private var queue = FlatTable<Row>()
    /// The first tuple in `queue` whose place may be wrong.
    private var unsettled: UInt64?
    /// By their ends, all posts but those that a recorded sweep has kept beyond their time.
    private var agenda = FlatTable<Row>()

    /// - Parameters:
    ///   - swept: the time of an earlier sweep. The posts that it kept beyond their time stay, even if the quota has shrunk.
    ///   - now: milliseconds since 1970.
    mutating func plan(
        _ source: inout some RetentionSource, _ limits: RetentionPlan.Limits, swept: UInt64, now: UInt64
    ) -> RetentionPlan {
        let swept = min(swept, now)
        if let changed = source.takeChanges() {
            let due = Self.posts(in: agenda, 0...now)
            // Whether these were kept beyond their time may have changed.
            for post in due { if let entry = entries[post] { unsettle(entry) } }
            update(Heap(due + changed), from: source)
        } else {
            load(from: source)
        }
        settle(quota: limits.quota, swept: swept)
        var plan = RetentionPlan(totals: quotas.totals)
        for post in Self.posts(in: agenda, 0...now) {
            guard let entry = entries[post] else { continue }
            if entry.place == .outside {
                plan.doomed[post] = entry.hash
            } else if entry.end > swept {
                plan.keepsMore = true
            } else {
                agenda.remove(Row(order: entry.end, post: post))
            }
        }
        evict(limits, &plan)
        return plan
    }

    private static func posts(in table: FlatTable<Row>, _ range: ClosedRange<UInt64>) -> [UInt64] {
        var posts: [UInt64] = []
        table.forEach(from: Row(order: range.lowerBound, post: 0), to: Row(order: range.upperBound, post: .max)) {
            row in
            posts.append(row.post)
            return true
        }
        return posts
    }

    // MARK: - Following the posts

    private mutating func load(from source: some RetentionSource) {
        self = RetentionLedger()
        var (parents, last) = (Heap<UInt64>(), UInt64(0))
        while case let posts = source.posts(above: last), let end = posts.last {
            for post in posts { update(post, from: source, &parents) }
            last = end
        }
        update(parents, from: source)
    }

    /// A reply has a higher id than its parent. So from the highest id down, each post is looked at once, after all its replies.
    private mutating func update(_ posts: Heap<UInt64>, from source: some RetentionSource) {
        var (posts, last) = (posts, UInt64?.none)
        while let post = posts.popMax() {
            if post != last { update(post, from: source, &posts) }
            last = post
        }
    }

    /// - Parameter parents: gets the posts that the change may affect.
    private mutating func update(_ id: UInt64, from source: some RetentionSource, _ parents: inout Heap<UInt64>) {
        let old = entries[id]
        var new = source.post(id).map { entry(for: id, $0.post, replies: $0.replies) }
        if let old, new?.claim == old.claim {
            new?.place = old.place
            if new == old { return claims.remove(old.claim) }
        }
        if let old { remove(id, old) }
        if let new { add(id, new) }
        for case let parent? in [old?.parent, new?.parent] where parent < id && entries[parent] != nil {
            parents.insert(parent)
        }
    }

    /// The caller must remove the entry's claim from `claims` in the end.
    private mutating func entry(for id: UInt64, _ post: RetentionPlan.Post, replies: [UInt64]) -> Entry {
        var (claim, active, distance) = (post.claim, post.active, UInt8(0))
        for reply in replies where reply > id {
            guard let below = entries[reply], below.parent == id else { continue }
            active = max(active, below.active)
            let isNearer = below.distance < Self.ancestors && (claim.choosers.isEmpty || below.distance + 1 < distance)
            guard isNearer, case let choosers = self.claim(of: below).choosers, !choosers.isEmpty else { continue }
            (claim.choosers, distance) = (choosers, below.distance + 1)
        }
        return Entry(
            tuple: post.tuple, active: active, parent: post.parent ?? 0, hash: post.hashValue,
            bytes: UInt32(clamping: post.bytes), claim: claims.add(claim), distance: distance, lifetime: post.lifetime)
    }

    private func claim(of entry: Entry) -> RetentionPlan.Claim { claims[entry.claim] ?? .init(host: "") }

    /// The post gets its first choice until `settle` finds that there is no room.
    private mutating func add(_ id: UInt64, _ entry: Entry) {
        var entry = entry
        entry.place = RetentionQuotas.firstChoice(of: claim(of: entry))
        entries[id] = entry
        bytes += Int(entry.bytes)
        agenda.set(Row(order: entry.end, post: id))
        if claim(of: entry).wantsQuota { queue.set(Row(order: entry.tuple, post: id)) }
        count(entry, isPresent: true)
        unsettle(entry)
    }

    private mutating func remove(_ id: UInt64, _ entry: Entry) {
        entries[id] = nil
        bytes -= Int(entry.bytes)
        agenda.remove(Row(order: entry.end, post: id))
        queue.remove(Row(order: entry.tuple, post: id))
        count(entry, isPresent: false)
        unsettle(entry)
        claims.remove(entry.claim)
    }

    // MARK: - Quotas

    private mutating func count(_ entry: Entry, isPresent: Bool) {
        quotas.count(claim(of: entry), bytes: Int(entry.bytes), at: entry.place, isPresent: isPresent)
    }

    private mutating func unsettle(_ entry: Entry) {
        if claim(of: entry).wantsQuota { unsettled = min(unsettled ?? .max, entry.tuple) }
    }

    /// If a quota is full, gives out its room again, from the first post that has changed. This needs nothing from the index.
    private mutating func settle(quota: Int, swept: UInt64) {
        if quota != quotas.size { (quotas.size, unsettled) = (quota, 0) }
        guard let first = unsettled.take(), !quotas.isRoomy else { return }
        let posts = Self.posts(in: queue, first...UInt64.max)
        for post in posts { if let entry = entries.seek(post) { count(entry, isPresent: false) } }
        for post in posts {
            guard var entry = entries.seek(post) else { continue }
            entry.place = quotas.place(for: claim(of: entry), bytes: Int(entry.bytes), wasKept: entry.end <= swept)
            entries[post] = entry
            count(entry, isPresent: true)
            if entry.place == .outside { agenda.set(Row(order: entry.end, post: post)) }
        }
    }

    // MARK: - Limits

    /// Deletes posts before their time if there are too many: those of authors whom nobody follows first, and among
    /// these the oldest posts of the instances that have most.
    private func evict(_ limits: RetentionPlan.Limits, _ plan: inout RetentionPlan) {
        var count = entries.count - plan.totals.count - plan.doomed.count
        var bytes = plan.doomed.keys.reduce(bytes - plan.totals.bytes) { $0 - Int(entries[$1]?.bytes ?? 0) }
        guard count > limits.count || bytes > limits.bytes else { return }
        let expiring = Self.posts(in: agenda, 0...UInt64.max).compactMap { post in
            entries[post].flatMap { $0.place == .outside && plan.doomed[post] == nil ? (post: post, entry: $0) : nil }
        }
        var newer: [String: Int] = [:]
        let ranked = expiring.sorted { $0.entry.tuple > $1.entry.tuple }.map { post, entry in
            let claim = claim(of: entry)
            newer[claim.host, default: 0] += Int(entry.bytes)
            return (rank: (claim.isFollowed ? 0 : 1, newer[claim.host] ?? 0, ~entry.tuple), post: post, entry: entry)
        }
        for (_, post, entry) in ranked.sorted(by: { $0.rank > $1.rank }) {
            // One more percent is deleted, so that the next posts fit without another plan.
            guard count > limits.count - limits.count / 100 || bytes > limits.bytes - limits.bytes / 100 else { return }
            plan.doomed[post] = entry.hash
            count -= 1
            bytes -= Int(entry.bytes)
        }
    }
}
