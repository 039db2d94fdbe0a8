import BlogModel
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
    /// A post has arrived in a group. Only a later tuple of its transaction tells whether it is a reply.
    case groupPost(TupleID, isNews: Bool)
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

/// The gathered pieces of `FanOut`, without duplicates.
final class PendingFanOut: IndexTable {
    /// Each piece with its turn; nil while work is done at once.
    @exclusivity(unchecked) private var turns: [FanOut: Int]?

    fileprivate func begin() { turns = [:] }

    /// - Returns: the number of pieces that waited before; nil if work is not being gathered.
    fileprivate func add(_ work: FanOut) -> Int? {
        guard let count = turns?.count else { return nil }
        if turns?[work] == nil { turns?[work] = count }
        return count
    }

    fileprivate func finish() -> [FanOut] {
        guard let gathered = turns.take(), !gathered.isEmpty else { return [] }
        // News comes first, because a notification that exists already is not reported.
        return gathered.sorted { ($0.key.isNews ? 0 : 1, $0.value) < ($1.key.isNews ? 0 : 1, $1.value) }.map(\.key)
    }
}

/// Does each piece of `FanOut` at once, or only once between `gather` and `finish`.
struct FanOutScheduler {
    let state: BlogIndex.State

    /// Does the work now, unless it is being gathered.
    func schedule(_ work: FanOut) {
        guard let count = state.pendingFanOut.add(work) else { return perform(work) }
        guard count >= FanOut.limit else { return }
        finish()
        gather()
    }

    func gather() { state.pendingFanOut.begin() }

    func finish() { for work in state.pendingFanOut.finish() { perform(work) } }

    private func perform(_ work: FanOut) {
        if work.isNews { dispatch(work) } else { state.newNotifications.ignoring { dispatch(work) } }
    }

    private func dispatch(_ work: FanOut) {
        switch work {
        case .reactions(let post): state.notifier.notifyOfReactions(to: post)
        case .edit(let post, _):
            guard let author = state.author(ofPost: post), let edit = state.claims.newestEdits(of: post, upTo: 1).first
            else { return }
            state.eventNotifier.notify(state.polls.voters(in: post), ofEdit: edit, of: post, by: author)
            state.notifier.notifyBoosters(of: post, by: author, edit: edit)
            state.notifier.notifyQuoters(of: post, by: author, edit: edit)
        case .groupPost(let post, _): state.groupNotifier.notifyMembers(of: post)
        case .watched(let author, let name): state.notifier.notify(name, ofEarlierPostsBy: author)
        case .follows(let name): state.followIndexer.settle(allFollowsOf: name)
        case .retentionOfQuotes(let post): state.changeTracker.noteChanges(of: state.quotes[post])
        case .retentionOfPosts(let name): state.changeTracker.noteChanges(of: state.person(name)?.posts)
        }
    }
}

extension FanOut {
    /// Whether streams and phones hear of the notifications.
    fileprivate var isNews: Bool {
        switch self {
        case .edit(_, let isNews), .groupPost(_, let isNews): isNews
        default: false
        }
    }
}
