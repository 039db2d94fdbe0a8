import TupleSpace

/// Work that one record causes for many others, such as a notification for each booster of an edited post.
///
/// A transaction can write and take a thousand such records. So the index gathers this work, and does each piece once, before it releases its
/// lock. The result depends only on the tuples that exist by then.
enum FanOut: Hashable, Sendable {
    /// A post has arrived after its likes, boosts or quotes.
    case reactions(to: TupleID)
    /// Another edit of a post is the latest one.
    case edit(of: TupleID, isNews: Bool)
    /// A user has begun to want notifications of an author's posts.
    case watched(AccountName, by: AccountName)
    /// A user has begun or ceased to approve followers.
    case follows(of: AccountName)
    /// The sweep of remote posts must look at these again.
    case retentionOfQuotes(of: TupleID)
    case retentionOfPosts(by: AccountName)

    /// The most pieces that wait. Only the build of a whole index has so many.
    fileprivate static let limit = 10_000
}

extension BlogIndex.State {
    /// Does the work now, unless it is being gathered.
    mutating func schedule(_ work: FanOut) {
        guard let count = fanOut?.count else { return perform(work) }
        if fanOut?[work] == nil { fanOut?[work] = count }
        guard count >= FanOut.limit else { return }
        finishFanOut()
        gatherFanOut()
    }

    mutating func gatherFanOut() { fanOut = [:] }

    mutating func finishFanOut() {
        guard let gathered = fanOut.take(), !gathered.isEmpty else { return }
        // News comes first, because a notification that exists already is not reported.
        let ordered = gathered.sorted { ($0.key.isNews ? 0 : 1, $0.value) < ($1.key.isNews ? 0 : 1, $1.value) }
        for (work, _) in ordered { perform(work) }
    }

    private mutating func perform(_ work: FanOut) {
        let earlier = work.isNews ? nil : notified.take()
        defer { if !work.isNews { notified = earlier } }
        switch work {
        case .reactions(let post): notifyOfReactions(to: post)
        case .edit(let post, _):
            guard let author = author(ofPost: post), let edit = newestEdits(of: post, upTo: 1).first else { return }
            notifyBoosters(of: post, by: author, edit: edit)
            notifyQuoters(of: post, by: author, edit: edit)
        case .watched(let author, let name): notify(name, ofEarlierPostsBy: author)
        case .follows(let name): settle(allFollowsOf: name)
        case .retentionOfQuotes(let post): noteChanges(of: quotes[post])
        case .retentionOfPosts(let name): noteChanges(of: person(name)?.posts)
        }
    }
}

extension FanOut {
    /// Whether streams and phones hear of the notifications.
    fileprivate var isNews: Bool { if case .edit(_, let isNews) = self { isNews } else { false } }
}
