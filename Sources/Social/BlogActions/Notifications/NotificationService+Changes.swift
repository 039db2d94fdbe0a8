import BlogIndexing
import BlogModel
import BlogStore
import TupleSpace

/// News for streams and push notifications.
extension NotificationService {
    /// Whether a post whose tuple is gone has a new one, for example because it got a warning.
    package func hasMoved(_ id: TupleID) -> Bool { index.read { $0.posts[id] != nil } }

    /// The notifications that a change causes, each with its user. Muted and blocked people cause none, nor do posts that the user may not read.
    package func notices(causedBy change: BlogChange) async -> [(user: AccountName, notice: ShownNotification)] {
        guard case .notified(let name, let notification) = change else { return [] }
        // If the user was mentioned by an edit, the notification has the edit's id.
        let mention = notification.kind == .mention ? notification.post : nil
        let id =
            mention.flatMap { post in index.read { $0.notificationFeed.mention(of: name, in: post) } }.map(
                NotificationID.init(_:)) ?? notification.id
        let found = await log.attempt(to: "read a new notification") {
            try await self.notice(id, for: .addressee(name))
        }
        guard let notice = found ?? nil else { return [] }
        return [(name, notice)]
    }

    /// Whether one of two people blocks the other.
    package func isBlocked(_ name: AccountName, _ reader: Reader) -> Bool {
        index.read { $0.blocks.isBlocked(name, reader) }
    }

    /// Whether a post looks different to this reader than to others: they wrote it, marked it, voted in its poll, have
    /// filters or muted threads, or only they or only others can see the parent post. Posts that quote always do.
    /// - Parameter id: the id of a post or a boost.
    package func hasOwnView(of id: TupleID, _ reader: Reader) -> Bool {
        index.read { state in
            let post = state.facts.original(of: id)
            for parent in [state.parent(of: post), state.threads.addressee(of: post)].compactMap({ $0?.post }) {
                // No visitor gets a members-only reply, so the members who can see its parent share a view.
                let isUsuallyKnown =
                    state.limited.reach(of: post) != .anywhere || state.audiences.isKnown(parent: parent, to: nil)
                if state.audiences.isKnown(parent: parent, to: reader) != isUsuallyKnown { return true }
            }
            // Each reader may see another part of the quoted post.
            if state.claims.all(of: post)?.quoted != nil { return true }
            // Blocks hide some of the names in an event.
            if state.polls.hasAnswers(post) { return true }
            guard let person = state.person(reader.name) else { return false }
            return state.author(ofPost: post) == reader.name || state.reactions.hasBookmarked(post, reader.name)
                || state.polls.vote(in: post, by: reader.name) != nil
                || !(person.records[.filter] ?? [:]).isEmpty || !(person.records[.mutedThread] ?? [:]).isEmpty
                || state.reactions.isMarked(post, .favourite, by: reader.name)
                || state.reactions.isMarked(post, .boost, by: reader.name)
        }
    }

    /// Whether the post has images.
    package func hasPictures(_ id: TupleID) -> Bool {
        index.read { !($0.details(of: id)?.attachments ?? []).isEmpty }
    }
}
