import BlogModel
import TupleSpace

/// Decides which posts and boosts one reader may read. Timelines, threads, searches, feeds, streams, notifications and
/// counts all ask this type.
///
/// The server reads direct and followers-only posts with its own rights, so no policy of the tuplespace stands behind
/// these rules. The first rule that applies decides:
///
/// 1. A closed site shows posts only to its members.
/// 2. A post that the index lacks is `unknown`.
/// 3. A block between the reader and the author, or the booster, hides the post. But no block hides a post from the
///    owners of its group, and a former member's block hides no event that the group keeps.
/// 4. A boost is hidden if the booster is suspended, or made it for followers only and the reader is none. Only the
///    booster sees one that lacks the author's consent. The boosts of a hidden member are not for `Outsiders`.
/// 5. Authors read their own posts, except for the events that a private group has kept: see `TopicState.keeps`.
/// 6. The posts of suspended people are hidden. A group's owners still read its events, to cancel them.
/// 7. A private topic or group shows its posts only to its readers.
/// 8. The news of a deleted event is only for the event's listeners.
/// 9. The post's visibility decides: see `allowsLimited`.
///
/// A value holds the data that is the same for all posts, so make one for a whole list. It is valid only within one
/// read of the index. Mutes and limits deny nothing: they are in `Listings`.
package struct ReadAccess {
    enum Verdict {
        case allowed, denied
        /// The index has no such post. It is deleted, has never existed, or has not reached this server yet.
        case unknown
    }

    private let state: BlogIndex.State
    /// Nil for a visitor, and for the access that everybody has.
    private let reader: Reader?
    /// Nil also for a reader who has not done anything yet.
    private let person: PersonID?
    /// The private topics that the reader may not read.
    private var closedTopics: Set<TopicID> = []
    /// Whether the reader may read members-only posts.
    package private(set) var isMember: Bool
    /// Visitors see a remote post only below a local one: this site does not publish what remote users say to each other.
    private var seesAllRemotePosts: Bool
    private var isOutsider: Bool
    private var obeysBlocks = true

    init(for reader: Reader?, in state: BlogIndex.State) {
        self.state = state
        self.reader = reader
        person = reader.name.flatMap { state.people.number(of: $0) }
        isMember = reader.name.map { !$0.isRemote } ?? false
        seesAllRemotePosts = reader != nil
        isOutsider = state.outsiders.include(reader)
        for key in state.topicRights.privateHashtags where !state.topicRules.isVisible(key, to: reader.name) {
            if let topic = state.topics.number(ofKey: key) { closedTopics.insert(topic) }
        }
    }

    /// The access that everybody has, here or at the post's own instance, or that every member has.
    init(amongMembers: Bool, in state: BlogIndex.State) {
        self.init(for: nil, in: state)
        isMember = amongMembers
        seesAllRemotePosts = true
        isOutsider = isOutsider && !amongMembers
    }

    /// The same access without rule 3. For example, people may report somebody who blocks them.
    package var ignoringBlocks: ReadAccess {
        var access = self
        access.obeysBlocks = false
        return access
    }

    /// Whether the reader may know of a post or boost. An unknown one is not allowed.
    package func allows(_ id: TupleID) -> Bool { verdict(on: id) == .allowed }

    /// The same for a post from the tuplespace. If the index no longer has it as a limited post, it was just deleted.
    package func allows(fetched id: TupleID, isPlain: Bool) -> Bool {
        allows(id) && (isPlain || state.limited.tuple(of: id) != nil)
    }

    /// - Parameter id: the id of a post or boost.
    func verdict(on id: TupleID) -> Verdict {
        if state.members.access == .closed, !isMember { return .denied }
        let boost = state.facts.boost(id)
        let post = boost?.post ?? id
        guard let header = state.posts[post] else { return .unknown }
        if isBlocked(header.author), !passesBlock(of: header.author, on: post) { return .denied }
        if let booster = boost?.by, !allowsBoost(id, of: post, by: booster) { return .denied }
        if header.author == person { return header.topic == .notPublic && isWithheld(post) ? .denied : .allowed }
        if isSuspended(header.author), !ownsGroup(of: post) || state.details(of: post)?.event == nil { return .denied }
        if closedTopics.contains(header.topic) { return .denied }
        return header.topic != .notPublic || allowsLimited(post, by: header.author) ? .allowed : .denied
    }

    private func allowsBoost(_ id: TupleID, of post: TupleID, by booster: PersonID) -> Bool {
        if isBlocked(booster) || isSuspended(booster) { return false }
        let name = state.people.name(of: booster)
        if isOutsider, !state.outsiders.isPublic(name), !follows(booster) { return false }
        if booster != person, state.boostRules.permission(toBoost: post, for: name, id) != .given { return false }
        return !state.audiences.isClosedBoost(of: post, by: name) || follows(booster)
    }

    /// Decides about a post outside the public timeline: a remote, unlisted, members-only, followers-only or direct one.
    private func allowsLimited(_ id: TupleID, by author: PersonID) -> Bool {
        guard let post = state.limited.limits(of: id), isMember || post.reach == .anywhere else { return false }
        if post.isForListeners, reader.map({ state.eventListeners.hears($0.name, ofNews: id) }) != true { return false }
        // Most posts on a home timeline may be remote, and need no look at their topic.
        let mayBeInGroup = post.reach != .anywhere && post.visibility != .public
        // A shortcut, which need not read the topic's name.
        if mayBeInGroup, let reader, state.groupFeeds.membership(of: reader.name, for: id) != nil { return true }
        if mayBeInGroup || !state.topicRights.privateHashtags.isEmpty {
            guard let topic = state.limited.topic(of: id), state.topicRules.isVisible(topic, to: reader.name) else {
                return false
            }
        }
        guard post.visibility.isClosed else {
            return seesAllRemotePosts || state.federation.posts[id] == nil || state.threads.isInLocalThread(id)
        }
        guard let reader else { return false }
        return state.limited.audience(of: id).contains(reader.name) || post.visibility == .private && follows(author)
    }

    private func ownsGroup(of post: TupleID) -> Bool {
        reader.flatMap { state.groups.id(ofPost: post, ownedBy: $0) } != nil
    }

    private func passesBlock(of author: PersonID, on post: TupleID) -> Bool {
        ownsGroup(of: post)
            || state.events.isKeptByGroup(post)
                && person.map { state.people.blocks($0, state.people.name(of: author)) } != true
    }

    private func isWithheld(_ post: TupleID) -> Bool {
        // The first tests spare members a look at the details of each own post.
        guard let reader, !reader.isCustodian, let group = state.groupPosts.number(ofPost: post) else { return false }
        return state.groupFeeds.memberships(of: reader.name)[group] == nil && state.events.isWithheld(post)
    }

    private func isBlocked(_ other: PersonID) -> Bool {
        guard obeysBlocks, let reader else { return false }
        return state.blocks.isBlocked(other, reader, person)
    }

    /// Moderators still read the posts of suspended local users, to decide about them.
    private func isSuspended(_ other: PersonID) -> Bool {
        guard state.hasSuspensions else { return false }
        let name = state.people.name(of: other)
        return state.isSuspended(name) && (name.isRemote || reader?.isStaff != true)
    }

    private func follows(_ other: PersonID) -> Bool {
        person.map { state.people.follows($0, state.people.name(of: other)) } ?? false
    }
}
