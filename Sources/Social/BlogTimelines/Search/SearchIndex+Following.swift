import BlogIndexing
import BlogModel
import BlogStore
import IndexRuntime
import StarlingCollections
import Synchronization
import Timeouts
import TupleSpace

/// The search index takes the changed posts from the index's `SearchBacklog`. After the index was rebuilt, it also reviews all posts and rows.
extension SearchIndex {
    private static let postsAtOnce = 1_000
    /// Posts are read in groups, and written as soon as they have this size.
    private static let (postsPerRead, bytesAtOnce) = (50, 4 << 20)
    /// The file is synced after this many posts. A start looks at those since the last sync again.
    private static let postsPerSync = 5_000
    /// Changes gather during this pause. A transaction for each post would cost more than all other work for it.
    private static let interval = Duration.milliseconds(200)
    /// The longest time that the search waits for news. No stream hears of an imported post, or of a damaged page.
    private static let idlePause = Duration.seconds(1)

    /// Returns when the task is cancelled, or when the index has been replaced.
    func followUntilFailure(_ store: any SharedTupleStore, _ index: BlogIndex) async throws {
        if try await thread.run({ [file, readiness] in try file.open { readiness.stage = .upgrading } }) {
            nextCompaction.withLock { $0 = min($0, .now + Self.earlyCompaction) }
        }
        try await write { try $0.reviewOutdatedRows() }
        var progress = try await write { try $0.searchProgress() }
        var hasResumed = false
        while !Task.isCancelled {
            if let failure = file.failure { throw failure }
            if progress.isBuilt { readiness.stage = .ready }
            if nextCompaction.withLock({ $0 <= .now }) {
                let pause = try await compact(at: index.clock.now)
                nextCompaction.withLock { $0 = .now + pause }
            }
            guard index.isServing else {
                await Task.pause(for: Self.interval / 4)
                continue
            }
            if !hasResumed { try await resume(&progress, index) }
            hasResumed = true
            guard index.read(\.searchBacklog.mark.identity) == progress.mark.identity else { return }
            // The first review fills the parts in ascending order, so new posts wait for it.
            let count = progress.isBuilt ? try await followBacklog(&progress, store, index) : 0
            if progress.reviewed != nil {
                try await review(&progress, store, index)
            } else if count < Self.postsAtOnce {
                if count > 0 { await Task.pause(for: Self.interval) }
                await waitForBacklog(of: index)
            }
        }
    }

    private func resume(_ progress: inout SearchProgress, _ index: BlogIndex) async throws {
        let mark = index.resumeSearchBacklog()
        guard mark.identity != progress.mark.identity || mark.syncs > progress.mark.syncs else { return }
        (progress.mark, progress.reviewed) = (mark, 0)
        try await write { [progress] in try $0.save(progress) }
    }

    private func waitForBacklog(of index: BlogIndex) async {
        let changes = index.changeFeed.listen()
        guard index.read(\.searchBacklog.isEmpty) else { return }
        await withTaskGroup(of: Void.self) { group in
            group.addTask { for await _ in changes { break } }
            group.addTask { await Task.pause(for: Self.idlePause) }
            await group.next()
            group.cancelAll()
        }
        // Likes and follows must not wake this task each time.
        if index.read(\.searchBacklog.isEmpty) { await Task.pause(for: Self.interval) }
    }

    /// - Returns: the number of posts that it has taken.
    private func followBacklog(
        _ progress: inout SearchProgress, _ store: any SharedTupleStore, _ index: BlogIndex
    ) async throws -> Int {
        guard !index.read(\.searchBacklog.isEmpty) else { return 0 }
        let (posts, taken) = index.takeSearchBacklog(Self.postsAtOnce)
        let syncs = taken >= Self.postsPerSync
        if syncs { progress.mark.syncs += 1 }
        try await update(posts, progress, store, index)
        if syncs, try await thread.run({ [file] in try file.checkpoint() }) {
            index.confirmSearchBacklog(at: progress.mark)
        }
        return posts.count
    }

    /// Compares the next posts of the index, and the next rows of the file, with the tuples.
    private func review(
        _ progress: inout SearchProgress, _ store: any SharedTupleStore, _ index: BlogIndex
    ) async throws {
        let (began, last) = (ContinuousClock.now, progress.reviewed ?? 0)
        let rows = try await write { try $0.searchedPosts(Self.postsAtOnce, above: last) }.map { TupleID(UInt64($0)) }
        let posts = index.read { $0.posts.oldest(Self.postsAtOnce, above: TupleID(UInt64(last))) }
        let next = Array(Set(rows + posts).sorted().prefix(Self.postsAtOnce))
        progress.reviewed = next.count < Self.postsAtOnce ? nil : next.last.map { Int64(clamping: $0.rawValue) }
        if progress.reviewed == nil { progress.isBuilt = true }
        try await update(next, progress, store, index)
        // The pause limits the review to half of a core, and leaves the disk's caches to others now and then.
        if progress.reviewed != nil, !readiness.isAwaited { await Task.pause(for: .now - began) }
    }

    /// Writes the rows of posts, and the progress together with the last ones. A tuple may be newer than the index. Its post is then noted again.
    /// - Parameter ids: in ascending order.
    private func update(
        _ ids: [TupleID], _ progress: SearchProgress, _ store: any SharedTupleStore, _ index: BlogIndex
    ) async throws {
        var (sources, bytes) = ([Source](), 0)
        for ids in ids.batches(of: Self.postsPerRead) {
            if bytes > Self.bytesAtOnce {
                try await write(sources, nil, at: index.clock.now)
                (sources, bytes) = ([], 0)
            }
            sources += try await self.sources(of: Array(ids), store, index, bytes: &bytes)
        }
        try await write(sources, progress, at: index.clock.now)
    }

    private typealias Source = (id: TupleID, post: Post?, facts: SearchRow.Facts?)

    /// - Parameter bytes: grows by the size of the result.
    private func sources(
        of ids: [TupleID], _ store: any SharedTupleStore, _ index: BlogIndex, bytes: inout Int
    ) async throws -> [Source] {
        let facts = index.read { state in ids.map { SearchRow.facts(of: $0, in: state) } }
        for case let details? in facts.map({ $0?.details }) {
            bytes += details.attachments.reduce(details.warning.utf8.count) { $0 + $1.description.utf8.count }
            bytes += details.language?.utf8.count ?? 0
        }
        let known = zip(ids, facts).compactMap { id, facts in facts.map { (id: id, facts: $0) } }
        var posts: [TupleID: Post] = [:]
        for (space, template) in PostTuple.templates() {
            let tuples = known.filter { ($0.facts.limitedTuple == nil) == (space == BlogSpaces.posts) }
            guard !tuples.isEmpty else { continue }
            let found = try await store.find(
                tuples.map { $0.facts.limitedTuple ?? $0.id }, matching: template, in: space,
                as: .user(BlogSpaces.server))
            for case let stored? in found { bytes += Value.list(stored.tuple.fields).encodedByteCount }
            for (post, stored) in zip(tuples, found) { posts[post.id] = stored.flatMap { Post($0, in: space) } }
        }
        return zip(ids, facts).map { ($0, posts[$0], $1) }
    }

    private func write(_ sources: [Source], _ progress: SearchProgress?, at now: WallTime) async throws {
        try await write { database in
            let rows = sources.map { id, post, facts in
                (id: Int64(clamping: id.rawValue), row: post.flatMap { post in facts.map { SearchRow(post, $0) } })
            }
            try database.update(rows, at: now)
            if let progress { try database.save(progress) }
        }
    }
}
