import BlogModel
import TupleSpace

/// Gathers the reasons to keep a remote post, for the `RetentionLedger`.
package struct RetentionFacts: RetentionSource {
    let state: BlogIndex.State

    func remotePosts(_ limit: Int, below id: TupleID) -> [TupleID] { state.federation.posts.newest(limit, below: id) }

    func retention(of id: TupleID) -> (post: RetentionPlan.Post, replies: [TupleID])? {
        retention(of: id, chosenBy: [])
    }

    /// Whatever this reads must be noted by the `ChangeTracker` when it changes. `RetentionLedgerTests` checks that.
    /// - Parameter readers: further users who count as choosers.
    package func retention(of id: TupleID, chosenBy readers: [AccountName]) -> (
        post: RetentionPlan.Post, replies: [TupleID]
    )? {
        guard let row = state.federation.posts[id], let limited = state.limited[id],
            let author = state.author(ofPost: id)
        else {
            return nil
        }
        let (boosts, parent) = (state.marks.all(.boost, on: id), state.parent(of: id))
        let markers =
            Reaction.allCases.flatMap { state.marks.all($0.kind, on: id) }.map(\.person)
            + state.bookmarks.readers(of: id)
        var (names, replies) = (readers + markers.map { state.people.name(of: $0) }, [TupleID]())
        func addAuthor(of post: TupleID) -> Bool {
            if state.federation.posts[post] == nil, let name = state.author(ofPost: post) { names.append(name) }
            return true
        }
        state.marks.forEachReply(to: id, newestFirst: false) { reply in
            replies.append(reply)
            return addAuthor(of: reply)
        }
        state.quotes[id]?.forEach(newestFirst: false, addAuthor)
        let isReplyToLocal = parent.map { !$0.author.isRemote } ?? false
        let isAddressed =
            isReplyToLocal || state.quoted(by: id).flatMap(state.author(ofPost:)).map(state.isLocal) == true
            || state.mentions.notifiedUsers(of: id).contains(where: state.isLocal)
            || limited.audience.contains(where: state.isLocal)
        let claim = RetentionPlan.Claim(
            host: String(author.host ?? ""), isAddressed: isAddressed, isFollowed: state.follows.isWanted(author),
            choosers: Set(names.filter { !$0.isRemote && state.isLocal($0) }).sorted())
        let newest = boosts.reduce(max(limited.tuple, state.quotes[id]?.newest ?? .zero)) { max($0, $1.id) }
        var post = RetentionPlan.Post(
            tuple: limited.tuple, bytes: Int(row.memory), active: state.clock.time(of: newest), parent: parent?.post,
            claim: claim)
        if claim.isFollowed {
            if state.personal.hasPinned(id, author) { post.lifetime = .pinned }
        } else if row.isRelayed, limited.isBackfilled, !state.marks.contains(id), state.quotes[id] == nil {
            post.lifetime = .relayed
        }
        return (post, replies)
    }
}
