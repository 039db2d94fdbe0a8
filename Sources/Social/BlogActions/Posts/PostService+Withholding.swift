import BlogIndexing
import BlogMedia
import BlogModel
import BlogStore
import BlogTimelines
import RecordCoding
import Synchronization
import TupleSpace

/// Posts that were deleted after the backup from which the site was restored. Nobody may read them again by accident, but a mistaken deletion is a
/// common reason for a restore. So they are kept like posts whose deletion can be undone, until an admin decides.
extension PostService {
    /// Stands for the user who deleted such a post. No account can have this name.
    private static let restore: AccountName = ":restore:"

    private static func withheld(_ id: TupleID? = nil) -> Template {
        DeletedPost.template(of: id, by: restore)
    }

    /// Safe to repeat after a failure. A post that cannot be kept is deleted for good, as it was on the original site.
    package func withhold(_ ids: [TupleID], _ writer: RestoreWriter) async throws {
        guard !ids.isEmpty else { return }
        try await database.openLimited()
        for posts in Dictionary(grouping: ids, by: { id in index.read { $0.author(ofPost: id) } }).values {
            // Posts are on disk, but withheld ones are in memory. Like a member, an author gets half of what is free.
            let memory = try await server.memory()
            let free = memory.limit == 0 ? Int.max : Int(clamping: memory.shared) - Int(clamping: memory.total)
            let room = Atomic(free / 2)
            try await posts.forEachConcurrently { [self] id in
                try await withhold(id, writer) { room.subtract($0, ordering: .relaxed).newValue >= 0 }
            }
        }
        try await database.catchUp(.local)
    }

    /// Roughly what a tuple takes in memory beside its fields.
    private static let tupleOverhead = 400

    /// - Parameter reserve: takes bytes from the author's room, and tells whether they were left.
    private func withhold(_ id: TupleID, _ writer: RestoreWriter, reserve: (Int) -> Bool) async throws {
        guard let post = try await database.storedPost(id, consistency: .local) else { return }
        let copy = DeletedPost(post, by: Self.restore).fields
        let steps: [Transaction.Step] = [
            .absent(space: DeletedPost.space, .init(Self.withheld(id))), .write(copy, to: DeletedPost.space),
        ]
        var isKept = reserve(copy.encodedBytes + Self.tupleOverhead)
        if isKept {
            isKept = try await log.leftOut.skipIfRefused("deleted post", of: post.user, id: id, from: .restore) {
                try await database.commitUnlessChanged(BlogTransaction(steps, federating: .nothing))
            }
        }
        if !isKept {
            writer.noteHarmless("deleted post", of: post.user)
            try await dropRemains(of: post)
        }
        if post.details.event != nil { await SeriesEnd(of: id, database)?.tell() }
        // Another post may have the same text, so a transaction could take the wrong one.
        _ = try await server.take(post.tupleID, from: post.space)
    }

    /// Publishes all withheld posts again, under their old ids. Other instances have deleted their copies, and are not told.
    package func bringBackWithheld() async throws {
        try await kept(Self.withheld()).compactMap(DeletedPost.init).forEachConcurrently { [self] kept in
            try await database.commitUnlessChanged(BlogTransaction([kept.taken, kept.restored], federating: .nothing))
            await SeriesEnd(of: kept.post.id, database)?.withdraw()
        }
    }

    /// Deletes a withheld post for good.
    package func dropWithheld(_ id: TupleID) async throws {
        for stored in try await kept(Self.withheld(id)) { try await drop(stored) }
    }

    /// Deletes all posts for good that were withheld before this time.
    package func dropWithheld(before time: WallTime = .distantFuture) async throws {
        let older = try await kept(Self.withheld()).filter { clock.time(of: $0.id) < time }
        try await older.forEachConcurrently { try await self.drop($0) }
    }

    /// Whether any post waits for an admin's decision.
    package func hasWithheld() async throws -> Bool {
        try await server.count(Self.withheld(), in: DeletedPost.space).count > 0
    }

    private func kept(_ template: Template) async throws -> [StoredTuple] {
        // Before the space was closed, anybody could have written such a tuple.
        guard try await database.isSetUp(.local) else { return [] }
        return try await server.readAllPages(template, from: DeletedPost.space)
    }

    /// The kept tuple goes last, so that another attempt finds it.
    private func drop(_ kept: StoredTuple) async throws {
        if let post = DeletedPost(kept)?.post { try await dropRemains(of: post) }
        _ = try await server.take(kept.id, from: DeletedPost.space)
    }

    private func dropRemains(of post: Post) async throws {
        try await pictures.expire(post.details.attachments.map(\.id), of: post.id, by: post.user)
        for (template, space) in OwnedLayout.templates(about: post.id) { try await database.takeAll(template, space) }
    }
}
