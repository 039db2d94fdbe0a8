import BlogIndexing
import BlogModel
import BlogStore
import TupleSpace

/// Stores the results of ended polls. Every server tries, and the first one succeeds.
package struct PollResults: BlogService {
    package let database: BlogDatabase

    package init(database: BlogDatabase) { self.database = database }

    /// Examines all polls, because one may have ended while no server was running.
    /// - Parameter voter: limits the work to the polls of somebody whose votes are about to be deleted.
    package func storeMissing(withVoteBy voter: AccountName? = nil) async throws {
        try await store(index.read { $0.endedPolls.candidates(withVoteBy: voter) })
    }

    func storeJustEnded() async throws { try await store(index.read { $0.endedPolls.justEnded }) }

    private func store(_ posts: [TupleID]) async throws {
        guard !posts.isEmpty, let now = clock.certainNow else { return }
        let due = index.read(each: posts) { state, post in state.endedPolls.missingResult(in: post, at: now)?.new.post }
            .compactMap { $0 }
        guard !due.isEmpty else { return }
        // The index must have the votes of the last moment.
        try await database.catchUp(.linearizable)
        for post in due {
            guard let (new, former) = index.read({ $0.endedPolls.missingResult(in: post, at: now) }) else { continue }
            let space = BlogSpaces.settings
            let isUnchanged: Transaction.Step =
                former.map { .take(space: space, .init(exactly: $0.fields)) }
                ?? .absent(space: space, .init(PollResult.template(post: post)))
            try await database.commitUnlessChanged(
                BlogTransaction([isUnchanged, .write(new.fields, to: space)], federating: .nothing))
        }
    }
}
