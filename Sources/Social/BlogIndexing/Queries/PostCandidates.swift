import BlogModel
import TupleSpace

/// Finds the people to whom a post or boost may come: on Home, on a list, in a group, or as a mention or message.
///
/// It names too many rather than too few, and grants nothing. Streams still ask for each of these people whether the
/// post is for them. A new way to somebody's Home must be added here, too.
package struct PostCandidates {
    let state: BlogIndex.State

    /// - Parameter publisher: the person who wrote or boosted the post.
    /// - Returns: the names, perhaps with duplicates; nil if it may be anybody, or if there are more than `limit`.
    package func names(for id: TupleID, by publisher: AccountName, upTo limit: Int) -> [AccountName]? {
        var names: [AccountName] = []
        func add(_ more: some Collection<AccountName>) -> Bool {
            guard more.count <= limit - names.count else { return false }
            names += more
            return true
        }
        // A list has only the posts of its owner, and of people whom the owner follows.
        guard let members = groupMembers(for: id), add(members.names), add([publisher]),
            add(state.followers.names(of: publisher)), add(state.mentions.notifiedUsers(of: id)),
            add(state.limited.audience(of: id))
        else { return nil }
        let topicFollowers = state.people.topicFollowers
        guard topicFollowers.isEmpty || topics(of: id).allSatisfy({ add(topicFollowers.names(of: $0)) }) else {
            return nil
        }
        return names
    }

    /// The members of the group that delivers a post; nil if it may be anybody.
    private func groupMembers(for post: TupleID) -> TopicPeople? {
        guard let number = state.groupPosts.number(ofPost: post) else { return TopicPeople() }
        // The post's topic may have become private or public since the post was listed in a group.
        guard let id = state.groups.id(ofPost: post), id != .everybody, state.groupPosts.number(of: id) == number
        else { return nil }
        return state.groups[id]?.members ?? TopicPeople()
    }

    /// The keys of the public, members-only and remote topics that list a post.
    private func topics(of post: TupleID) -> [String] {
        guard let header = state.posts[post] else { return [] }
        guard header.topic == .notPublic else {
            return state.topics.numbers(of: post, postedTo: header.topic).map { state.topics.key(of: $0) }
        }
        return state.members.topics.keys(ofWordsIn: post) + state.federation.timeline.hashtags.keys(ofWordsIn: post)
    }
}
