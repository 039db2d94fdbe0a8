import BlogIndexing
import BlogModel
import BlogStore
import Federation
import TupleSpace

/// Passes remote replies to local posts on to the followers of the local author (ActivityPub 7.1.2).
extension InboxService {
    /// There are no steps unless the activity creates, edits or deletes a public reply to a public local post.
    func steps(toForward activity: VerifiedActivity) -> [Transaction.Step] {
        guard let body = activity.signedBody else { return [] }
        let parent: TupleID?
        var uri: String?
        switch activity.kind {
        case .post(let note, let answered) where note.isForAll: (parent, uri) = (answered?.id, note.id)
        case .edit(let note) where note.isForAll: (parent, uri) = (self.parent(ofPublicReply: note.id), note.id)
        case .delete(let deleted): parent = self.parent(ofPublicReply: deleted)
        case .follow, .refusedFollow, .post, .edit, .like, .vote, .request, .response, .pin, .relay, .boost, .boostNote,
            .accept, .reject, .move, .report, .block, .changeProfile, .deleteAccount, .undo, .undoByID:
            return []
        }
        let author = index.read { state -> AccountName? in
            guard let parent, state.federatedPosts.isPublic(parent), let author = state.author(ofPost: parent),
                state.federation.follows.inboxes(ofFollowersOf: author)?.hosts.contains(where: {
                    $0 != activity.person.host
                }) == true
            else { return nil }
            return author
        }
        guard let parent, let author else { return [] }
        var entry = OutboxEntry(.forward, by: author.text, isByServer: true)
        entry.post = parent
        entry.subject = body
        entry.uri = uri
        // `Recipients` leaves out the instance of this actor.
        entry.to = [activity.person.name]
        entry.isForFollowers = true
        return [entry.step()]
    }

    private func parent(ofPublicReply uri: String) -> TupleID? {
        index.read { state in
            state.federation.posts.post(uri: uri).flatMap {
                state.audiences.isForAll($0) ? state.parent(of: $0)?.post : nil
            }
        }
    }
}

extension OutboxService {
    /// Whether visitors of this site still see the reply. So blocks, rules for replies and moderators' decisions hold for the copies, too.
    package func isStillForwarded(_ entry: OutboxEntry) async throws -> Bool {
        guard let uri = entry.uri else { return true }
        try await database.catchUp(.local)
        return index.read { state in
            state.federation.posts.post(uri: uri).map(state.listings.isListed(for: nil)) ?? false
        }
    }
}
