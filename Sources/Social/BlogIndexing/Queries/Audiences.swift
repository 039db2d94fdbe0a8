import BlogModel
import TupleSpace

/// The readers of a post as a group, for streams, counts and deliveries. `ReadAccess` decides about one reader, and
/// both must agree.
package struct Audiences {
    let state: BlogIndex.State

    /// Whether somebody boosted a post for their followers only.
    package func isClosedBoost(of post: TupleID, by name: AccountName) -> Bool {
        state.federation.isClosedBoost(of: post, by: name)
    }

    /// The person's newest post that all members may read.
    func newestForAll(by person: PersonID) -> TupleID? {
        // This reads single properties, because copying a whole `Person` is expensive.
        let (posts, closed) = (state.people[person].posts, state.people[person].closedPosts)
        if closed == 0 { return posts.newest }
        let everybody = state.commonAccess(amongMembers: true)
        var newest: TupleID?
        // The search is limited, because a user may have imported thousands of posts that not everybody may read.
        var rest = closed == posts.count ? 0 : 1_000
        posts.forEach(newestFirst: true) { id in
            if rest > 0, everybody.allows(id) { newest = id }
            rest -= 1
            return newest == nil && rest > 0
        }
        return newest
    }

    /// Whether a reader who sees a reply may know of its parent, too.
    ///
    /// Visitors read some public posts only on their own instances. They still learn which post is the parent, and so
    /// do the instances that get the reply.
    package func isKnown(parent: TupleID, to reader: Reader?) -> Bool {
        state.posts[parent] != nil && (state.access(for: reader).allows(parent) || reader == nil && isForAll(parent))
    }

    /// Whether everybody may read a post. Visitors who are not signed in may still not see it here, if it is remote.
    package func isForAll(_ post: TupleID) -> Bool { state.commonAccess(amongMembers: false).allows(post) }

    /// Whether every signed-in user may read a post.
    package func isForAllMembers(_ post: TupleID) -> Bool { state.commonAccess(amongMembers: true).allows(post) }

    func readers(ofBoostOf post: TupleID, by booster: AccountName) -> PostReaders {
        if isClosedBoost(of: post, by: booster) { return .only(Set(state.followers.names(of: booster))) }
        let readers = readers(of: post)
        return readers == .everybody && state.outsiders.hide(booster, from: nil) ? .members : readers
    }

    /// The users who may read a post. Some of them may block the author, or be blocked: see `isBlocked`.
    func readers(of post: TupleID) -> PostReaders {
        guard let header = state.posts[post] else { return .only([]) }
        if isForAll(post) { return .everybody }
        if isForAllMembers(post) { return .members }
        let author = state.people.name(of: header.author)
        if state.isSuspended(author) { return .only([author]) }
        var readers: Set<AccountName>?
        if let limited = state.limited[post], limited.visibility.isClosed {
            readers = limited.audience
            if limited.visibility == .private { readers?.formUnion(state.followers.names(of: author)) }
        }
        if state.limited.limits(of: post)?.isForListeners == true {
            let (members, guests) = state.eventListeners.all(of: post, to: author)
            readers = Set(members + guests)
        }
        let topic = state.limited[post]?.topic ?? state.topics.key(of: header.topic)
        if let rights = state.topicRights[topic], rights.isPrivate {
            readers = (readers ?? Set(rights.members.names)).filter(rights.isMember)
        }
        return .only((readers ?? []).union(state.events.isWithheld(post) ? [] : [author]))
    }
}
