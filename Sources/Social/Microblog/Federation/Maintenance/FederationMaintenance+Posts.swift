import Synchronization
import Federation
import TupleSpace

/// Deletes remote posts as the `RetentionPlan` says.
extension FederationMaintenance {
    /// The posts that are looked at in one go. Other requests get their turn in between.
    private static let lookedAt = 1_000

    /// Each class of posts may take a quarter of the users' memory.
    func retentionLimits() async throws -> RetentionPlan.Limits {
        let report = try await server.memory(of: [], consistency: .local)
        let quarter = report.limit == 0 ? Int.max : Int(clamping: report.shared / 4)
        return .init(quota: quarter, count: FederationLimits.posts, bytes: min(FederationLimits.postMemory, quarter))
    }

    /// Sweeps at once if the posts that expire may exceed their limits.
    func limitPosts() async throws {
        let (count, bytes) = index.read { ($0.federation.posts.count, $0.federation.posts.memory) }
        guard count > 0 else { return }
        let (limits, kept) = (try await retentionLimits(), federation.memory.retainedPosts.withLock { $0 })
        if count - kept.count > limits.count || bytes - kept.bytes > limits.bytes {
            try await sweepPosts(limits, at: clock.now)
        }
    }

    /// - Parameter now: milliseconds since 1970.
    func sweepPosts(_ limits: RetentionPlan.Limits, at now: UInt64) async throws {
        let bookmarks = await bookmarksOfRemotePosts()
        var posts: [RetentionPlan.Post] = []
        while case let ids = index.read({ $0.federation.posts.oldest(Self.lookedAt, above: posts.last?.id ?? 0) }),
            !ids.isEmpty
        {
            posts += index.read { state in ids.compactMap { state.retention(of: $0, bookmarkedBy: bookmarks[$0] ?? []) }
            }
            await Task.yield()
        }
        let (space, record) = (FederationSpaces.hosts, LastSweep.layout.template())
        let swept = LastSweep.layout.row(try await database.readAll(record, from: space).last)?[.time].id ?? 0
        let plan = RetentionPlan(posts, limits, swept: swept, now: now)
        federation.memory.retainedPosts.withLock { $0 = plan.kept }
        let largest = plan.held.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.prefix(10)
        federation.memory.quotaHolders.withLock { $0 = largest.map { ($0.key, $0.value) } }
        try await report(plan.overQuota, at: now)
        let doomed = Set(plan.doomed)
        for batch in posts.filter({ doomed.contains($0.id) }).batches(of: 32) {
            try await withThrowingTaskGroup(of: Void.self) { group in
                for post in batch { group.addTask { try await delete(post) } }
                try await group.waitForAll()
            }
        }
        for name in plan.usersOverQuota {
            await log.attempt(to: "tell a user of a full quota") {
                try await database.tell(name, .overQuota(month: now / (30 * FederationLimits.day)))
            }
        }
        guard plan.keepsMore else { return }
        try await database.commit(
            BlogTransaction([
                .takeIfAny(space: space, .init(record)), .write(LastSweep.layout.fields(.id(now)), to: space),
            ]))
    }

    private func bookmarksOfRemotePosts() async -> [UInt64: [AccountName]] {
        var bookmarks: [UInt64: [AccountName]] = [:]
        for name in index.read({ $0.accounts.values.map(\.name) }) {
            let posts = index.read { state in
                (state.person(name)?.bookmarked ?? []).filter { state.federation.posts[$0] != nil }
            }
            for post in posts { bookmarks[post, default: []].append(name) }
            await Task.yield()
        }
        return bookmarks
    }

    /// Deletes a post, unless somebody has reacted to it since the plan was made.
    private func delete(_ post: RetentionPlan.Post) async throws {
        let facts = try await database.facts(about: post.id)
        try await database.catchUp(.linearizable)
        let readers = facts.filter { $0.space == BlogSpaces.own }.compactMap { OwnedLayout.owner(of: $0.stored) }
        guard index.read({ $0.retention(of: post.id, bookmarkedBy: readers) }) == post else { return }
        var transaction = BlogTransaction(federating: .nothing)
        try await database.addSteps(toDeleteRemotePostIn: post.tuple, with: facts, &transaction)
        try await database.commitUnlessChanged(transaction)
    }

    /// Shows the admins who has filled a quota, among the refusals.
    private func report(_ overQuota: [String: Int], at now: UInt64) async throws {
        let (space, reason) = (FederationSpaces.hosts, RefusalReason.quota.rawValue)
        for (holder, count) in overQuota.sorted(by: { ($1.value, $0.key) < ($0.value, $1.key) }).prefix(20) {
            let template = RefusalRecord.template(host: holder, reason: reason)
            let known = try await database.readAll(template, from: space).compactMap { RefusalRecord($0.tuple.fields) }
            guard known.first?.count != count else { continue }
            let record = RefusalRecord(host: holder, reason: reason, count: count, latest: now)
            try await database.commit(BlogTransaction(record.replacement))
            log.record(
                Failure(.limitReached, "a quota is full: see `starling admin federation refused`"),
                failingTo: "keep remote posts for good")
        }
    }
}

extension BlogIndex.State {
    fileprivate func retention(of id: UInt64, bookmarkedBy readers: [AccountName]) -> RetentionPlan.Post? {
        guard let row = federation.posts[id], let limited = limited[id], let author = author(ofPost: id) else {
            return nil
        }
        let (boosts, parent) = (marks.all(.boost, on: id), parent(of: id))
        var names = readers + (boosts + marks.all(.favourite, on: id)).map { people[Int($0.person)].name }
        func addAuthor(of post: UInt64) -> Bool {
            if federation.posts[post] == nil, let name = self.author(ofPost: post) { names.append(name) }
            return true
        }
        marks.forEachAnswer(to: id, newestFirst: false, addAuthor)
        quotes[id]?.forEach(newestFirst: false, addAuthor)
        let isReplyToLocal = parent.map { !$0.author.isRemote } ?? false
        return RetentionPlan.Post(
            id: id, tuple: limited.tuple, bytes: Int(row.memory), host: String(author.host ?? ""),
            active: clock.time(
                of: TupleID(boosts.reduce(max(limited.tuple, quotes[id]?.newest ?? 0)) { max($0, $1.id) })),
            parent: parent?.post,
            isAddressed: isReplyToLocal || quoted(by: id).flatMap(self.author(ofPost:)).map(isLocal) == true
                || marks.count(.mention, on: id) > 0
                || limited.audience.contains(where: isLocal),
            isFollowed: isWanted(author), choosers: Set(names.filter { !$0.isRemote && isLocal($0) }).sorted(),
            isPinned: isWanted(author) && personal[author]?.pins[id] != nil,
            isRelayed: row.isRelayed && limited.isBackfilled && !marks.contains(id) && quotes[id] == nil
                && !isWanted(author))
    }
}
