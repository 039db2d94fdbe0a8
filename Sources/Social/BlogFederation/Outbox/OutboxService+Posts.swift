import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import BlogTimelines
import Federation
import TupleSpace

/// Local posts, as other instances may know them.
extension OutboxService {
    /// The id by which other instances know a post: its remote URL, or its local one. Nil if there is no such post, and
    /// for a local post that other instances neither receive nor can fetch.
    package func uri(of post: TupleID, at site: SiteAddress) async throws -> String? {
        let (tuple, isKnown) = index.read { state in
            let isRemote = state.federation.posts[post] != nil
            return (
                isRemote ? state.limited[post]?.tuple : nil,
                state.federatedPosts.isPublic(post) || state.federatedPosts.isSent(post)
            )
        }
        guard let tuple else { return isKnown ? site.post(post) : nil }
        return try await database.remotePost(in: tuple)?.post.remote?.uri
    }

    /// The page of a quoted remote post. Visitors of this site do not see such posts here.
    /// - Returns: nil if the post is local, or not for everybody.
    package func remotePage(ofQuoted quote: Quote?) async throws -> String? {
        guard let quote else { return nil }
        let tuple = index.read { state -> TupleID? in
            let id = quote.post
            // The author of a post that is not for everybody reads it in place of a visitor.
            let isShown = quote.state == .unauthorized || quote.state == .pending || quote.isReadable
            guard isShown, state.federation.posts[id] != nil, state.audiences.isForAll(id) else { return nil }
            return state.limited[id]?.tuple
        }
        guard let tuple else { return nil }
        return try await database.remotePost(in: tuple)?.post.remote?.page
    }

    /// A local post, if other instances may know of it. Private topics and posts without an account are left out.
    /// - Parameter isSent: whether the post will be sent to its recipients. Imported posts are not. If false, anybody may fetch it, so it must be for everybody.
    /// - Throws: `busy` if this server's index does not have the post yet. Try again later: the post must not get lost.
    package func publicPost(_ id: TupleID, isSent: Bool) async throws -> Status? {
        if index.read({ $0.posts[id] == nil }) {
            try await database.catchUp(.local)
        }
        let author = index.read { state -> AccountName? in
            guard let author = state.author(ofPost: id), state.isLocal(author),
                state.accounts[author.key]?.standing.isShown == true,
                isSent ? state.federatedPosts.isSent(id) : state.federatedPosts.isPublic(id)
            else { return nil }
            return author
        }
        guard let author else { return nil }
        // A post that is not public is read as its author, the only reader who is sure to see it.
        let isClosed = isSent && index.read { $0.limited.visibility(of: id)?.isClosed ?? false }
        guard let status = try await timelines.statuses([id], for: isClosed ? .member(author) : nil).first,
            case .post(let post) = status.content,
            isClosed || !post.visibility.isClosed, try await !isPrivate(topic: post.topic.text)
        else { return nil }
        return status
    }

    /// The pinned followers-only posts of a local user that an instance may fetch, because the user has a follower there.
    package func closedPins(of name: AccountName, for host: String) -> [TupleID] {
        let pins = index.read { state in
            state.newestFirst(state.personal.pins(of: name)).filter {
                state.federatedPosts.reachesRemoteFollowers($0) && state.federatedPosts.isSent($0)
                    && state.author(ofPost: $0) == name && !state.federatedPosts.isHeld($0)
            }
        }
        return pins.isEmpty || federation.followers(of: name, at: host).isEmpty ? [] : pins
    }

    /// Whether `closedPins(of:for:)` has this post.
    package func isClosedPin(_ post: TupleID, for host: String) -> Bool {
        index.read { $0.author(ofPost: post) }.map { closedPins(of: $0, for: host).contains(post) } ?? false
    }

    /// Asks the tuplespace and not the index, which may learn a moment later that a topic is private.
    private func isPrivate(topic: String) async throws(Failure) -> Bool {
        for spelling in Spelling.all(ofTopic: topic) {
            let found = try await server.read(
                TopicRight.limits(TopicRight.isPrivate, of: spelling), from: BlogSpaces.topics, timeout: .none,
                consistency: .local)
            if found.tuple != nil { return true }
        }
        return false
    }
}
