import TupleSpace

/// The posts that have changed since a background task last asked, so that it need not look at the others. Each list has one such task.
struct ChangedPosts: Sendable {
    /// With more changes, the task must look at all posts.
    static let limit = 100_000

    /// Nil if any post may have changed. A new index begins so, and notes nothing until it is asked.
    private var ids: Set<UInt64>?

    var isKept: Bool { ids != nil }
    var isHalfFull: Bool { ids?.count ?? 0 > Self.limit / 2 }

    mutating func note(_ post: UInt64) {
        ids?.insert(post)
        if ids?.count ?? 0 > Self.limit { ids = nil }
    }

    /// - Returns: nil if any post may have changed.
    mutating func take() -> Set<UInt64>? {
        defer { ids = [] }
        return ids
    }
}

extension BlogIndex.State {
    /// Notes that a post or something about it has changed. Call it after a post is added, and before one is removed.
    mutating func noteChange(of post: UInt64) {
        if changedRemotePosts.isKept, federation.posts[post] != nil { changedRemotePosts.note(post) }
    }

    /// Notes a post that was just added, or is about to be removed.
    mutating func noteArrivalOrRemoval(of post: UInt64) {
        guard changedLocalPosts.isKept || changedRemotePosts.isKept else { return }
        if federation.posts[post] == nil { changedLocalPosts.note(post) } else { changedRemotePosts.note(post) }
        // A remote post that quotes a local one stays for good.
        noteChanges(of: quotes[post])
    }

    mutating func noteChanges(of posts: IDList?) {
        guard changedRemotePosts.isKept else { return }
        posts?.forEach(newestFirst: false) { post in
            noteChange(of: post)
            return changedRemotePosts.isKept
        }
    }

    /// Notes the post that a fact is about. The switch has no `default`, so a new fact must say whether it has one.
    mutating func noteChange(by fact: Fact) {
        switch fact {
        case .boost(_, let post, _), .favourite(_, let post, _), .reply(_, let post, _, _), .details(_, let post, _),
            .quote(_, let post, _), .quotePolicy(_, let post, _), .withdrawnQuote(_, let post, _),
            .bookmark(_, let post):
            noteChange(of: post)
        case .edit(_, let post, _, _):
            noteChange(of: post)
            if changedLocalPosts.isKept, federation.posts[post] == nil { changedLocalPosts.note(post) }
        case .record(let record):
            if record.kind == .pin, let post = record[.post].id { noteChange(of: post) }
        // `FollowRequests` notes the posts of an author who gains the first follower, or loses the last.
        case .follow, .mute, .block, .followedTopic, .cleared, .dismissed: break
        }
    }
}
