import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import BlogTimelines
import Localization
import TupleSpace

package struct FeaturedTopic: Sendable, Identifiable {
    package var id: TupleID
    package var name: String
    /// The number of the owner's public posts in this topic.
    package var posts = 0
    package var lastPost: TupleID?
}

/// Pinned posts, hashtags and people that users show on their profiles.
extension AccountService {
    // MARK: - Posts

    package func pin(_ id: TupleID, _ isSet: Bool, as user: SignedInUser) async throws {
        let pin = PersonalRecord.pin(by: user.name, post: .id(id))
        guard isSet else { return try await database.set(pin, false, as: user, federating: .pin(id, false)) }
        let status = try await timelines.status(id, for: user.reader)
        guard case .post(let post) = status.content else {
            throw BlogError(.invalid, "Validation failed: A boost cannot be pinned")
        }
        guard status.account.name == user.name else {
            throw BlogError(.invalid, "Validation failed: Someone else's post cannot be pinned")
        }
        guard post.visibility != .direct else {
            throw BlogError(
                .invalid, "Validation failed: Posts that are only visible to mentioned users cannot be pinned")
        }
        let (others, gone) = index.read { state in
            let others = state.personal.pins(of: user.name).keys.filter { $0 != id }
            let gone = others.filter { state.author(ofPost: $0) != user.name }
            // A post that was deleted a moment ago may be restored with its pin. So keep that pin while the user is
            // below the limit.
            return (others.count - gone.count, others.count < BlogLimits.pins ? [] : gone.sorted())
        }
        guard others < BlogLimits.pins else {
            throw BlogError(
                .tooMany,
                "Validation failed: You have already pinned the maximum number of posts, which is \(BlogLimits.pins)")
        }
        // Earlier servers and other programs delete posts without their pins. Remove those pins to stay within the
        // limit.
        try await database.commit(
            as: user,
            groups: gone.map { post in
                let pin = PersonalRecord.pin(by: user.name, post: .id(post))
                return [.takeIfAny(space: pin.kind.space, .init(pin.template))]
            })
        try await database.set(pin, true, as: user, federating: .pin(id, true))
    }

    /// Pinned posts that the reader may see, the last pinned first.
    package func pinned(by name: AccountName, for reader: Reader?) async throws -> [Status] {
        let ids = index.read { state in
            let pins = state.listings.seesProfile(of: name, reader) ? state.personal.pins(of: name) : nil
            return state.newestFirst(pins).filter { state.author(ofPost: $0) == name }
        }
        guard !ids.isEmpty else { return [] }
        return try await timelines.statuses(ids, for: reader).filter { !$0.isHidden(in: .account) }
    }

    // MARK: - Hashtags

    /// Leaves out topics that the reader must not know of.
    package func featuredTopics(of name: AccountName, for reader: Reader?) -> [FeaturedTopic] {
        index.read { state in
            guard state.listings.seesProfile(of: name, reader) else { return [] }
            let topics = state.personal.featuredTopics(of: name).sorted { $0.value < $1.value }
            return topics.compactMap { key, id in
                name == reader.name || state.topicRules.isVisible(key, to: reader.name)
                    ? Self.featuredTopic(id, key, of: name, in: state) : nil
            }
        }
    }

    /// The id of the record that features a topic; nil if the user does not feature it.
    package func featured(_ topic: String, by name: AccountName) -> TupleID? {
        index.read { $0.personal.featuredTopics(of: name)[TopicTable.key(PostRules.plain(topic: topic))] }
    }

    package func feature(topic name: String, as user: SignedInUser) async throws -> FeaturedTopic {
        let topic = index.read { $0.topicRules.readName(ofTopic: name) }
        guard PostRules.problem(topic: topic) == nil else {
            throw BlogError(.invalid, "Validation failed: Tag is invalid")
        }
        let known = featuredTopics(of: user.name, for: user.reader)
        if let there = known.first(where: { TopicTable.key($0.name) == TopicTable.key(topic) }) { return there }
        guard known.count < BlogLimits.featuredTopics else {
            throw BlogError(
                .tooMany,
                "Validation failed: You have already featured the maximum number of hashtags, which is \(BlogLimits.featuredTopics)"
            )
        }
        let id = try await database.add(PersonalRecord.featuredTopic(by: user.name, hashtag: .string(topic)), as: user)
        return index.read { Self.featuredTopic(id, TopicTable.key(topic), of: user.name, in: $0) }
            ?? FeaturedTopic(id: id, name: topic)
    }

    /// - Throws: `notFound` if the user has no such record.
    package func unfeature(_ id: TupleID, as user: SignedInUser) async throws {
        guard case .record(let record)? = index.read({ $0.facts[id] }), record.kind == .featuredTopic,
            record.by == user.name
        else { throw BlogError.noRecord }
        try await database.set(record, false, as: user)
    }

    /// The topics of most of the user's newest posts, without those that are already featured.
    package func topicsToFeature(of name: AccountName, limit: Int, now: WallTime) -> [TopicSummary] {
        index.read { state in
            var (counts, rest) = ([ListedTopic: Int](), 500)
            state.people.posts(by: name).forEach(newestFirst: true) { id in
                // Visitors see featured topics, so those of members-only posts are suggested only on a closed site.
                if let header = state.posts[id], header.topic != .notPublic || state.members.access == .closed {
                    for topic in Set(state.hashtags.listedHashtags(of: id, at: header)) {
                        counts[topic, default: 0] += 1
                    }
                }
                rest -= 1
                return rest > 0
            }
            let featured = state.personal.featuredTopics(of: name)
            return counts.sorted { ($1.value, $0.key) < ($0.value, $1.key) }
                .map { state.topicLists.topic($0.key) }
                .filter { featured[$0.key] == nil && $0.name != PostTopic.none.text }.prefix(limit)
                .map { state.topicLists.summary(of: $0, for: .member(name), now: now) }
        }
    }

    // MARK: - People

    package func endorse(_ name: AccountName, _ isSet: Bool, as user: SignedInUser) async throws {
        let (isFollowing, endorsed) = index.read { state in
            (state.people.follows(user.name, name), state.personal.endorsed(by: user.name))
        }
        guard !isSet || isFollowing else {
            throw BlogError(
                .invalid, "Validation failed: You must be already following the person you want to endorse")
        }
        guard !isSet || endorsed.count < BlogLimits.endorsements || endorsed[name] != nil else {
            throw BlogError(.tooMany, "You already recommend \(BlogLimits.endorsements) people, the most you can.")
        }
        if !isSet { try await overruledImports(of: user).remove(.recommendation, about: name) }
        try await database.set(PersonalRecord.endorsement(by: user.name, user: .name(name)), isSet, as: user)
    }

    package func accounts(
        endorsedBy name: AccountName, _ page: StatusPage, for reader: Reader?
    ) -> AccountList {
        timelines.accounts(page, where: { $0.listings.isSeen(by: reader) }) { state in
            guard state.listings.seesProfile(of: name, reader) else { return nil }
            let following = state.people.followed(by: name)
            return state.personal.endorsed(by: name).filter { following[$0.key] != nil }
        }
    }

    /// The topic in its owner's spelling, with the number of the owner's posts there that everybody may read.
    private static func featuredTopic(_ id: TupleID, _ key: String, of name: AccountName, in state: BlogIndex.State)
        -> FeaturedTopic?
    {
        guard case .record(let record)? = state.facts[id], let word = record[.hashtag].text else { return nil }
        var topic = FeaturedTopic(id: id, name: word)
        guard let posts = state.person(name)?.posts else { return topic }
        // Only members see the profiles of a closed site.
        let everybody = state.commonAccess(amongMembers: state.members.access == .closed)
        let lists = state.topicLists.localLists(under: key, for: everybody.isMember ? name : nil)
        guard !lists.isEmpty else { return topic }
        // A program may have written any number of posts.
        var rest = 10_000
        posts.forEach(newestFirst: true) { post in
            if lists.contains(where: { $0.contains(post) }), everybody.allows(post) {
                topic.posts += 1
                topic.lastPost = topic.lastPost ?? post
            }
            rest -= 1
            return rest > 0
        }
        return topic
    }
}
