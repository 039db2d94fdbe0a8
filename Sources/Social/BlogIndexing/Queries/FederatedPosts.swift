import BlogModel
import Federation
import TupleSpace

/// Decides which local posts leave this site, and which remote actors may have them.
package struct FederatedPosts {
    let state: BlogIndex.State

    /// Whether the post is by a local account, and everybody may read it. Other instances can fetch only such posts.
    package func isPublic(_ post: TupleID) -> Bool {
        guard state.federation.posts[post] == nil, let author = state.author(ofPost: post) else { return false }
        return state.isLocal(author) && state.audiences.isForAll(post)
    }

    /// Whether a local post is delivered to other instances. Posts that are not public go only to their remote readers.
    package func isSent(_ post: TupleID) -> Bool {
        guard state.federation.posts[post] == nil, let author = state.author(ofPost: post), state.isLocal(author) else {
            return false
        }
        guard let limited = state.limited[post] else { return state.audiences.isForAll(post) }
        guard !limited.isBackfilled, limited.reach == .anywhere, !state.topicRules.isPrivate(topic: limited.topic)
        else {
            return false
        }
        switch limited.visibility {
        case .public, .unlisted: return true
        case .private, .direct: return reachesRemoteFollowers(post) || limited.audience.contains(where: \.isRemote)
        }
    }

    /// Whether a followers-only post goes to remote followers. That is decided when it is written.
    package func reachesRemoteFollowers(_ post: TupleID) -> Bool { state.sharedPosts[post] != nil }

    /// Whether a reply goes only to the remote author of its parent, who has not approved it.
    package func isHeld(_ post: TupleID) -> Bool {
        state.parent(of: post).map {
            $0.author.isRemote && state.replyRules.permission(ofReply: post, to: $0.post) != .given
        } ?? false
    }

    /// Whether other instances may have a local post, so that they must learn of its deletion. Its topic may have
    /// become private since.
    package func mayBeFederated(_ post: TupleID) -> Bool {
        guard state.federation.posts[post] == nil, let header = state.posts[post],
            state.isLocal(state.people.name(of: header.author))
        else {
            return false
        }
        let limited = state.limited[post]
        if let limited, limited.reach != .anywhere { return false }
        switch limited?.visibility ?? .public {
        case .public, .unlisted: break
        case .private where reachesRemoteFollowers(post): break
        case .private, .direct: guard limited?.audience.contains(where: \.isRemote) ?? false else { return false }
        }
        let topic = limited?.topic ?? state.topics.key(of: header.topic)
        guard state.topicRules.isPrivate(topic: topic) else { return true }
        // An imported post has an old id, but its tuple is from the time of the import.
        let written = limited.map { $0.isBackfilled ? $0.tuple : post } ?? post
        return state.topicRights[topic]?.privateSince.map { written < $0 } ?? true
    }

    /// Whether other instances learn of a new post.
    package func mayLeave(_ post: Post?) -> Bool {
        guard let post, !post.isBackfilled, state.isLocal(post.user) else { return false }
        switch post.audience {
        case .public: break
        case .members, .group: return false
        case .followers(let circle), .people(let circle):
            guard !circle.isMembersOnly, post.remoteFollowers != nil || circle.people.contains(where: \.isRemote)
            else { return false }
        }
        return state.topicRights.isEmpty || !state.topicRules.isPrivate(topic: post.topic.key)
    }

    /// The remote followers to whose inboxes a followers-only post was sent.
    package func addressees(ofShared post: TupleID) -> [AccountName] { state.sharedPosts[post] ?? [] }

    /// One follower for each inbox that gets a new followers-only post of this user.
    package func remoteAddressees(ofPostBy author: AccountName) -> [AccountName] {
        guard let inboxes = state.federation.follows.inboxes(ofFollowersOf: author) else { return [] }
        let groups = inboxes.hosts.lazy.filter { !state.federation.isBlocked($0) }.flatMap { inboxes.groups(at: $0) }
        let names = groups.compactMap { group in group.first { state.followers.contains($0, of: author) } }
        return names.prefix(FederationLimits.rememberedInboxes).sorted()
    }

    /// Whether a post that is not for everybody names this remote user.
    package func isAddressed(by post: TupleID, _ name: AccountName) -> Bool {
        guard let audience = state.limited[post]?.audience else { return false }
        return audience.contains(name)
            || audience.contains { other in
                guard other.isRemote else { return false }
                // Somebody may have written another name of the same person, such as `bea@www.b.example`.
                return state.federation.account(named: other).map { $0.name == name } ?? other.isVariant(of: name)
            }
    }

    /// Whether this remote user may read a post, as far as this site decides that.
    package func remoteUserMayRead(_ post: TupleID, _ name: AccountName) -> Bool {
        guard let author = state.author(ofPost: post) else { return false }
        // The author's instance may have sent the post to several others.
        if state.federation.posts[post] != nil { return true }
        guard !state.blocks.areApartOrHostBlocked(author, name), !state.federation.isCutOff(name) else { return false }
        if isPublic(post) { return true }
        guard state.limited.visibility(of: post)?.isClosed ?? false, mayBeFederated(post) else { return false }
        return isAddressed(by: post, name)
            || reachesRemoteFollowers(post) && state.followers.contains(name, of: author)
    }

    /// Whether somebody at another instance may read a post or boost, so that its moderators may report it.
    func isKnown(_ id: TupleID, at host: String) -> Bool {
        let post = state.facts.original(of: id)
        guard state.posts[post] != nil, let author = state.author(ofPost: post) else { return false }
        if state.audiences.isForAll(post) { return true }
        // Some posts never leave this site, whoever they mention. Another instance could only guess their ids.
        guard mayBeFederated(post), let limited = state.limited[post] else { return false }
        func isPresent(_ name: AccountName) -> Bool { state.federation.account(named: name)?.remote?.host == host }
        return limited.audience.contains(where: isPresent)
            || reachesRemoteFollowers(post) && state.federation.follows.followers(of: author).contains(where: isPresent)
    }
}

extension AccountName {
    /// Whether two full names differ only in capitals, or one host is a subdomain of the other.
    package func isVariant(of other: AccountName) -> Bool {
        guard let host = host?.lowercased(), let otherHost = other.host?.lowercased() else { return false }
        let (user, otherUser) = (text.dropLast(host.count), other.text.dropLast(otherHost.count))
        return user.lowercased() == otherUser.lowercased()
            && (host == otherHost || host.hasSuffix(".\(otherHost)") || otherHost.hasSuffix(".\(host)"))
    }
}
