import Storage
import Synchronization
import TupleSpace

/// Removes deleted text from the file.
extension SearchIndex {
    /// The first pause is short, because a server may be restarted every day.
    static let firstCompaction = Duration.seconds(3_600)
    /// The pause after a start with an existing file, which may have posts that were deleted long ago. It is also the pause after a failure.
    static let earlyCompaction = Duration.seconds(60)
    private static let betweenCompactions = Duration.seconds(24 * 3_600)
    private static let reviewedAtOnce = 500

    func keepCompacting(_ store: any SharedTupleStore) async throws {
        while true {
            // No event asks for a compaction, so it runs by the clock.
            try await Task.sleep(until: nextCompaction.withLock { $0 })
            let isDone = try await compact(store)
            nextCompaction.withLock { $0 = .now + (isDone ? Self.betweenCompactions : Self.earlyCompaction) }
        }
    }

    /// - Returns: false if this must be repeated.
    func compact(_ store: any SharedTupleStore) async throws -> Bool {
        if try await write({ try !$0.run("SELECT 1 FROM gap").isEmpty }) {
            // A post's row takes words from the facts, so these come first.
            try await reviewClaims(store)
            try await reviewPosts(store)
            _ = try await write { try $0.run("DELETE FROM gap") }
        }
        return try await thread.run { [file] in try file.compact() }
    }

    // MARK: - After missed events

    /// `catchUp` does not notice that a fact was removed.
    private func reviewClaims(_ store: any SharedTupleStore) async throws {
        var last: StoredClaim?
        while true {
            let began = ContinuousClock.now
            let claims = try await write { [last] in try $0.storedClaims(after: last, limit: Self.reviewedAtOnce) }
            guard !claims.isEmpty else { return }
            for (source, claims) in Dictionary(grouping: claims, by: \.source) {
                let tuples = try await find(claims.map(\.claim.id), of: source, store)
                try await write { database in
                    for (claim, tuple) in zip(claims, tuples) { try database.correct(claim, by: tuple) }
                }
            }
            last = claims.last
            // The pause limits the review to half of a core.
            try await Task.sleep(for: .now - began)
        }
    }

    /// `catchUp` does not notice that a program has replaced a post, or that a post has become limited. It has read all limited posts again.
    private func reviewPosts(_ store: any SharedTupleStore) async throws {
        var last: Int64 = 0
        while true {
            let began = ContinuousClock.now
            let rows = try await write { [last] in
                try $0.run(
                    "SELECT rowid FROM posts WHERE rowid > ? ORDER BY rowid LIMIT \(Self.reviewedAtOnce)", .int(last))
            }
            guard let end = rows.last else { return }
            var ids = rows.map { TupleID(UInt64($0)) }
            // The stream of posts goes on meanwhile, so a correction may replace something newer. Corrected rows are therefore checked again.
            while !ids.isEmpty {
                let posts = Array(zip(ids, try await find(ids, of: .posts, store)))
                ids = try await write { database in
                    try posts.filter { try database.correct(post: $0.0, by: $0.1) }.map(\.0)
                }
            }
            last = end
            // The pause limits the review to half of a core.
            try await Task.sleep(for: .now - began)
        }
    }

    private func find(
        _ ids: [TupleID], of source: SearchSource, _ store: any SharedTupleStore
    ) async throws -> [StoredTuple?] {
        try await store.find(ids, matching: source.template, in: source.space, as: .user(BlogSpaces.server))
    }
}
