import BlogIndexing
import BlogModel
import BlogStore
import TupleSpace

/// Records what follows from a person's first post in a group.
struct FirstPost: BlogService {
    let database: BlogDatabase

    /// A private topic can no longer be opened, which would publish the post. And a new thread confirms the membership.
    func prepare(in id: GroupID, isReply: Bool, by user: SignedInUser) async throws {
        for _ in 0..<2 {
            guard let steps = index.read({ Self.steps(in: $0.groups[id], isReply: isReply, by: user) }) else { break }
            guard !steps.isEmpty else { return }
            do {
                try await database.commit(BlogTransaction(steps))
                return
            } catch let failure as Failure where failure.code == .statementFailed {
                // Somebody else has posted, or opened the topic.
                try await database.catchUp(.linearizable)
            }
        }
        throw BlogError.justChanged
    }

    private static func steps(in group: TopicState?, isReply: Bool, by user: SignedInUser) -> [Transaction.Step]? {
        guard let group else { return nil }
        let (canOpen, isUnconfirmed) = (
            group.id.isHashtag && group.profile == nil, !isReply && group[.unconfirmed].contains(user.name)
        )
        guard canOpen || isUnconfirmed, group.mayPost(user) else { return [] }
        let steps = GroupSteps(group)
        return (isUnconfirmed ? steps.set(.unconfirmed, user.name, false) : [])
            + (canOpen ? [steps.require(TopicRight.isPrivate, nil, true)] + steps.keepPrivate : [])
    }
}
