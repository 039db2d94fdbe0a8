import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import Federation
import TupleSpace

/// Threads that continue on other instances.
extension OutboxService {
    /// The replies that are looked at to find the public ones.
    private static let examinedAnswers = 1_000

    /// The ids of the public replies to a local post, the oldest first.
    /// - Returns: nil if other instances may not know the post.
    package func answers(to post: TupleID, upTo limit: Int, at site: SiteAddress) async throws -> [String]? {
        let answers = index.read { state -> [TupleID]? in
            guard state.federatedPosts.isPublic(post) else { return nil }
            let visitor = state.access(for: nil)
            var (answers, rest) = ([TupleID](), Self.examinedAnswers)
            state.marks.forEachReply(to: post, newestFirst: false) { answer in
                if visitor.allows(answer), !state.threads.isUnwelcome(answer, below: post) {
                    answers.append(answer)
                }
                rest -= 1
                return rest > 0 && answers.count < limit
            }
            return answers
        }
        guard let answers else { return nil }
        var ids: [String] = []
        for answer in answers { if let id = try await uri(of: answer, at: site) { ids.append(id) } }
        return ids
    }

    /// The id of a remote post's parent, if the parent is not stored.
    package func missingParent(of post: TupleID) async throws -> String? {
        let tuple = index.read { $0.federation.posts[post] == nil ? nil : $0.limited[post]?.tuple }
        guard let tuple, let parent = try await database.remotePost(in: tuple)?.post.remote?.answers,
            federation.post(uri: parent) == nil
        else { return nil }
        return parent
    }
}
