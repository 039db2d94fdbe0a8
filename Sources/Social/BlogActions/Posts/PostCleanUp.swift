import BlogIndexing
import BlogJobs
import BlogMedia
import BlogModel
import BlogStore
import RecordCoding
import TupleSpace

/// Removes the remains of deleted posts. The server that deletes a post does this at once. If it stops or fails, or if the deletion
/// can be undone, any server finishes the work later.
package struct PostCleanUp: BlogService {
    package let database: BlogDatabase
    let pictures: PictureService

    /// Safe to repeat. The record goes last.
    /// - Parameters:
    ///   - canUndo: leaves likes, replies and edits to `finishInterrupted`. Leases would move them from the disk to the memory.
    ///   - picturesStay: how long pictures stay; nil for the time that any unused picture stays.
    func finish(_ remains: PostRemains, canUndo: Bool = false, picturesStay: TimeSpan? = nil) async throws {
        // A post that can be restored contains its details.
        try await remove(FactKind.details.template(about: .id(remains.post)), BlogSpaces.relations)
        if !canUndo {
            for (template, space) in OwnedLayout.templates(about: remains.post) { try await remove(template, space) }
            try await remove(GroupPin.template(post: remains.post), BlogSpaces.settings)
            try await remove(PollResult.template(post: remains.post), BlogSpaces.settings)
        }
        try await pictures.expire(remains.pictures, of: remains.post, by: remains.author, after: picturesStay)
        if !canUndo {
            try await database.submit(BlogTransaction([remains.removal]))
        } else if !remains.pictures.isEmpty {
            // Otherwise the pictures' leases would begin again with the final clean-up.
            let rest = PostRemains(post: remains.post, author: remains.author, pictures: [])
            try await database.submit(BlogTransaction([remains.removal, rest.written]))
        }
    }

    /// Most posts have no such tuples, and a local read costs the cluster nothing. This server has applied the deletion.
    private func remove(_ template: Template, _ space: String) async throws {
        guard try await server.read(template, from: space, timeout: .none, consistency: .local).tuple != nil else {
            return
        }
        try await database.takeAll(template, space)
    }

    /// Keeps the remains of a post that is about to be restored. The record lets them go after all if that fails.
    func keep(_ remains: PostRemains) async throws {
        let records = try await server.count(remains.template, in: BlogSpaces.settings, consistency: .local).count
        // Release 0.3.0 writes no record, and gives the likes, replies and edits leases instead.
        if records == 0 { try await removeLeases(ofFactsAbout: remains.post) }
        try await database.submit(BlogTransaction([remains.removal, remains.written]))
        try await pictures.show(remains.pictures, by: remains.author)
    }

    private func removeLeases(ofFactsAbout post: TupleID) async throws {
        for (template, space) in OwnedLayout.templates(about: post) {
            var pages = PageReader(template, from: space, of: server, first: Page(limit: 100))
            while let tuples = try await pages.next() {
                // Thousands may like a post, and the cluster handles concurrent requests in one batch.
                try await withThrowingTaskGroup(of: Void.self) { group in
                    for tuple in tuples {
                        group.addTask { _ = try await server.renew(tuple.id, in: space, lease: .forever) }
                    }
                    try await group.waitForAll()
                }
            }
        }
    }

    // MARK: - After an interruption, or the time to undo

    package func isPending() async -> Bool {
        // Until there are accounts, anybody can write such a record.
        guard index.read({ !$0.accounts.isEmpty }) else { return false }
        let found = try? await server.count(PostRemains.layout.template(), in: BlogSpaces.settings, consistency: .local)
        return found?.count ?? 0 > 0
    }

    /// - Parameter seen: the result of the last call. Newer records are left to the servers that wrote them.
    /// - Returns: the ids of the records that were found.
    package func finishInterrupted(among seen: Set<TupleID>, _: JobPermit) async throws -> Set<TupleID> {
        let records = try await database.readAll(PostRemains.layout.template(), from: BlogSpaces.settings)
        for stored in records where seen.contains(stored.id) {
            guard let remains = PostRemains(stored), try await !mayReturn(remains.post) else { continue }
            try await database.confirmView()
            if index.read({ $0.author(ofPost: remains.post) }) != nil {
                // The deletion was undone, or never happened.
                _ = try await server.take(stored.id, from: BlogSpaces.settings)
            } else if try await !mayReturn(remains.post) {
                try await log.leftOut.skipIfRefused("post remains", of: remains.author, from: .job) {
                    try await finish(remains)
                }
            }
        }
        return Set(records.map(\.id))
    }

    /// Whether somebody can still undo the deletion.
    private func mayReturn(_ post: TupleID) async throws -> Bool {
        try await server.count(DeletedPost.template(of: post), in: DeletedPost.space, consistency: .local).count > 0
    }
}
