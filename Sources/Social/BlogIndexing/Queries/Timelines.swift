import BlogModel
import BlogText
import TupleSpace

/// The public timelines and those of topics and profiles, as ids of posts and boosts. No timeline is stored: a page
/// merges sorted lists, and tests only as many ids as it needs.
package struct Timelines {
    let state: BlogIndex.State

    package func everything(for reader: Reader?, _ page: StatusPage) -> PageIDs {
        page.merge(state.topicLists.localLists(for: reader.name), where: state.listings.isListed(for: reader))
    }

    package func topic(_ topic: String, for reader: Reader?, _ page: StatusPage) -> PageIDs {
        var conditions = PostConditions(from: .any)
        conditions.includesInherited = true
        return posts(under: topic, with: conditions, for: reader, page)
    }

    /// - Parameter topic: nil for all topics.
    package func posts(
        under topic: String?, with conditions: PostConditions, for reader: Reader?, _ page: StatusPage
    ) -> PageIDs {
        // `#tea` means the topic tea. Posts whose topic is literally `#tea`, as in raw tuples, are included.
        func keys(_ topic: String) -> Set<String> {
            Set([topic, PostRules.plain(topic: topic)].map(TopicTable.key).flatMap(state.hashtags.spellings(of:)))
        }
        func isUnder(_ id: TupleID, _ keys: Set<String>) -> Bool {
            keys.contains {
                state.topicLists.isUnder($0, id)
                    && (conditions.includesInherited || !state.hashtags.onlyInherits($0, id))
            }
        }
        let wanted = topic.map { conditions.anyTopics.reduce(keys($0)) { $0.union(keys($1)) } }
        let (all, none) = (conditions.allTopics.map(keys), conditions.noTopics.map(keys))
        let (isListed, name) = (state.listings.isListed(for: reader), reader.name)
        var lists =
            conditions.origin == .remote
            ? []
            : wanted?.flatMap { state.topicLists.localLists(under: $0, for: name) }
                ?? state.topicLists.localLists(for: name)
        if conditions.origin != .local, name != nil {
            lists += wanted?.compactMap(state.topicLists.remotePosts(under:)) ?? [state.federation.timeline.posts]
        }
        return page.merge(lists) { id in
            if wanted == nil, conditions.links == nil, state.threads.isReplyToOther(id) { return false }
            if let links = conditions.links, !(state.previews.link(of: id).map(links.contains) ?? false) {
                return false
            }
            return isListed(id) && wanted.map { isUnder(id, $0) } ?? true && all.allSatisfy { isUnder(id, $0) }
                && !none.contains { isUnder(id, $0) } && (!conditions.hasImages || hasImages(id))
        }
    }

    private func hasImages(_ id: TupleID) -> Bool { !(state.details(of: id)?.attachments.isEmpty ?? true) }

    /// - Parameter topic: returns posts in this topic; nil: in all topics.
    package func posts(
        by author: AccountName, without: Set<Kind> = [], under topic: String? = nil, for reader: Reader?,
        _ page: StatusPage
    ) -> PageIDs {
        guard let person = state.person(author), state.listings.seesProfile(of: author, reader) else {
            return page.merge([])
        }
        let access = state.access(for: reader)
        let keys = topic.map { state.hashtags.spellings(of: TopicTable.key(PostRules.plain(topic: $0))) }
        return page.merge(without.contains(.boosts) ? [person.posts] : [person.posts, person.boosts]) { id in
            guard access.allows(id), hasOriginal(id) else { return false }
            if without.contains(.replies), state.threads.isReplyToOther(id) { return false }
            if without.contains(.direct), state.limited.visibility(of: id) == .direct { return false }
            if without.contains(.plain), !hasImages(id) { return false }
            if without.contains(.sensitive), let details = state.details(of: state.facts.original(of: id)) {
                guard !details.isSensitive, details.warning.isEmpty else { return false }
            }
            return keys?.contains { state.hashtags.hasHashtag(id, $0) } ?? true
        }
    }

    package enum Kind: Sendable {
        case replies, boosts, direct
        /// Posts without images.
        case plain
        /// Posts that open on request.
        case sensitive
    }

    /// False for a boost of a deleted post.
    func hasOriginal(_ id: TupleID) -> Bool { state.facts.boost(id).map { state.posts[$0.post] != nil } ?? true }
}
