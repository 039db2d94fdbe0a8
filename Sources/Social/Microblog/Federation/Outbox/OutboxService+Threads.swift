import Federation
import TupleSpace

/// How threads go on at other servers.
extension OutboxService {
    /// The answers that are looked at to find the public ones.
    private static let examinedAnswers = 1_000

    /// The ids of the public answers to a post of somebody here, the oldest first.
    /// - Returns: nil if other servers may not know the post.
    package func answers(to post: TupleID, upTo limit: Int, at site: SiteAddress) async throws -> [String]? {
        let answers = index.read { state -> [TupleID]? in
            guard state.isPublic(post.rawValue) else { return nil }
            let isForAll = state.canRead(nil)
            var (answers, rest) = ([TupleID](), Self.examinedAnswers)
            state.marks.forEachAnswer(to: post.rawValue, newestFirst: false) { answer in
                if isForAll(answer) { answers.append(TupleID(answer)) }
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

    /// The id of the post that a post from elsewhere answers, if that is not here.
    package func missingParent(of post: TupleID) async throws -> String? {
        let tuple = index.read { $0.federation.posts[post.rawValue] == nil ? nil : $0.limited[post.rawValue]?.tuple }
        guard let tuple, let parent = try await database.remotePost(in: tuple)?.post.limited?.remote?.answers,
            federation.post(uri: parent) == nil
        else { return nil }
        return parent
    }
}
