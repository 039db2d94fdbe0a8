import BlogModel
import TupleSpace

/// Notes the posts that have changed for the tasks in the background, so that they need not look at the others.
struct ChangeTracker {
    let state: BlogIndex.State

    /// Notes that something has changed for which a remote post may be kept.
    func noteChange(of post: TupleID) {
        if state.ledger.isInUse, !state.isReopening, state.federation.posts[post] != nil {
            state.ledger.noteChange(of: post)
        }
    }

    /// Notes a post that was just added to `posts` or removed from it. A remote post must be in `federation.posts` in both cases.
    func noteArrivalOrRemoval(of post: TupleID) {
        state.searchBacklog.note(post)
        if state.federation.posts[post] == nil { state.localPosts.set(post, isPresent: state.posts[post] != nil) }
        noteChange(of: post)
        // A remote post that quotes a local one stays for good.
        if state.ledger.isInUse, state.quotes[post] != nil { state.fanOut.schedule(.retentionOfQuotes(of: post)) }
    }

    func noteChanges(of posts: StoredList?) {
        guard state.ledger.isInUse, !state.isReopening else { return }
        posts?.forEach(newestFirst: false) { post in
            // The sweep ignores local posts. To look each one up here would read the disk under the lock.
            state.ledger.noteChange(of: post)
            return true
        }
    }

    /// Notes the post that a fact is about. The switch has no `default`, so a new fact must say whether it has one.
    func noteChange(by fact: Fact, _ id: TupleID, isPresent: Bool) {
        switch fact {
        case .boost(_, let post, _), .favourite(_, let post, _), .withdrawnQuote(_, let post, _),
            .bookmark(_, let post):
            noteChange(of: post)
        case .reply(_, let post, _, _), .details(_, let post, _), .quote(_, let post, _):
            noteChange(of: post)
            state.searchBacklog.note(post)
        case .quotePolicy(_, let post, _):
            noteChange(of: post)
            state.localPosts.set(quotePolicy: isPresent ? fact : nil, id, of: post)
        case .edit(let name, let post, _, _):
            noteChange(of: post)
            // A transaction may write the fact while it moves the post to another space.
            let counts = isPresent && !name.isRemote && state.author(ofPost: post) ?? name == name
            state.localPosts.set(edit: id, of: post, isPresent: counts)
        case .record(let record):
            if record.kind == .pin, let post = record[.post].tupleID { noteChange(of: post) }
        // `FollowRequests` notes the posts of an author who gains the first follower, or loses the last.
        case .follow, .mute, .block, .followedTopic, .cleared, .dismissed: break
        }
    }
}
