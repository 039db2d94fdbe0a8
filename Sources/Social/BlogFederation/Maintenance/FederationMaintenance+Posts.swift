import BlogActions
import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import Federation
import IndexRuntime
import RecordCoding
import Synchronization
import TupleSpace

/// Deletes remote posts as the `RetentionPlan` says.
extension FederationMaintenance {
    /// Each class of posts may take a quarter of the users' room for posts.
    func retentionLimits() async throws -> RetentionPlan.Limits {
        let report = try await server.disk()
        let quarter = report.limit == 0 ? Int.max : Int(clamping: report.shared / 4)
        return .init(quota: quarter, count: FederationLimits.posts, bytes: min(FederationLimits.postMemory, quarter))
    }

    /// Sweeps at once if the posts that expire may exceed their limits.
    func limitPosts(_ permit: JobPermit) async throws {
        let (count, bytes) = index.read { ($0.federation.posts.count, $0.federation.posts.memory) }
        guard count > 0 else { return }
        let (limits, kept) = (try await retentionLimits(), federation.memory.retainedPosts.withLock { $0 })
        if count - kept.count > limits.count || bytes - kept.bytes > limits.bytes {
            try await sweepPosts(limits, permit)
        }
    }

    func sweepPosts(_ limits: RetentionPlan.Limits, _ permit: JobPermit) async throws {
        let (space, record) = (FederationSpaces.hosts, LastSweep.layout.template())
        let swept = LastSweep.layout.row(try await database.readAll(record, from: space).last)?[.time].time ?? .epoch
        // Another server may have trusted a later time. The posts that it kept for good must stay.
        let now = max(permit.time, min(swept, permit.clockTime))
        let plan = try await plan(limits, swept: swept, now: now)
        federation.memory.retainedPosts.withLock { $0 = (plan.totals.count, plan.totals.bytes) }
        let largest = plan.totals.held.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.prefix(10)
        federation.memory.quotaHolders.withLock { $0 = largest.map { ($0.key, $0.value) } }
        try await report(plan.totals.overQuota, at: now)
        try await plan.doomed.sorted { $0.key < $1.key }.forEachConcurrently { post, fingerprint in
            try await log.leftOut.skipIfRefused("remote post", of: nil, id: post, from: .job) {
                try await delete(post, fingerprint)
            }
        }
        for name in plan.totals.usersOverQuota.keys {
            await log.attempt(to: "tell a user of a full quota") {
                try await database.tell(name, .overQuota(month: now.dayNumber / 30))
            }
        }
        guard plan.keepsMore else { return }
        try await database.commit(
            BlogTransaction([
                .takeIfAny(space: space, .init(record)), .write(LastSweep.layout.fields(time: .time(now)), to: space),
            ]))
    }

    private func plan(_ limits: RetentionPlan.Limits, swept: WallTime, now: WallTime) async throws -> RetentionPlan {
        // The first plan of a new index looks at all posts. It takes the index's lock, so its thread must not have a low priority.
        let thread = BackgroundThread(named: "retention", limit: 1, niceness: 0)
        return try await thread.run {
            try federation.memory.sweeping.withLock { _ in
                try index.planRetention(within: limits, swept: swept, now: now)
            }
        }
    }

    /// Deletes a post, unless somebody has reacted to it since the plan was made.
    /// - Parameter fingerprint: see `RetentionPlan.doomed`.
    private func delete(_ id: TupleID, _ fingerprint: UInt64) async throws {
        let facts = try await database.facts(about: id)
        try await database.confirmView()
        let readers = facts.filter { $0.space == BlogSpaces.own }.compactMap(\.owner)
        let post = index.read { state in
            (state.retentionFacts.retention(of: id, chosenBy: readers)?.post).flatMap {
                state.ledger.fingerprint(of: $0) == fingerprint ? $0 : nil
            }
        }
        guard let post else { return }
        var transaction = BlogTransaction(federating: .nothing)
        try await database.addSteps(toDeleteRemotePostIn: post.tuple, with: facts, &transaction)
        try await database.commitUnlessChanged(transaction)
    }

    /// Shows the admins who has filled a quota, among the refusals.
    private func report(_ overQuota: [String: Int], at now: WallTime) async throws {
        let (space, reason) = (FederationSpaces.hosts, RefusalReason.quota.rawValue)
        for (holder, count) in overQuota.sorted(by: { ($1.value, $0.key) < ($0.value, $1.key) }).prefix(20) {
            let template = RefusalRecord.template(host: holder, reason: reason)
            let known = try await database.readAll(template, from: space).compactMap { RefusalRecord($0.tuple.fields) }
            guard known.first?.count != count else { continue }
            let record = RefusalRecord(host: holder, reason: reason, count: count, latest: now.milliseconds)
            try await database.commit(BlogTransaction(record.replacement))
            log.record(
                Failure(.limitReached, "a quota is full: see `starling admin federation refused`"),
                failingTo: "keep remote posts for good")
        }
    }
}
