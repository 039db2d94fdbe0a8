import BlogIndexing
import BlogStore
import Federation
import TupleSpace

extension OutboxService: Recipients {
    package func hosts(for entry: OutboxEntry) -> Set<String> {
        let audience = index.read { RecipientFinder(state: $0).resolvedAudience(of: entry) }
        // There may be thousands of instances, and readers must get the index's lock in between.
        let batches = Array(Set(audience.inboxes.hosts).union(audience.named.keys)).batches(of: 100)
        return Set(
            batches.flatMap { hosts in
                index.read { state in
                    hosts.filter {
                        !RecipientFinder(state: state).recipients(of: entry, audience, at: $0, limit: 1).isEmpty
                    }
                }
            })
    }

    package func isRecipient(_ host: String, of entry: OutboxEntry) -> Bool {
        index.read { !RecipientFinder(state: $0).recipients(of: entry, at: host, limit: 1).isEmpty }
    }

    package func prerequisites(of entry: OutboxEntry) -> [Matter] {
        switch entry.action {
        case .post:
            let claims = index.read { $0.claims.all(of: entry.object) }
            return [claims?.parent?.post, claims?.quoted].compactMap { $0.map(Matter.object) }
        case .boost, .forward: return [entry.matter, .object(entry.post)]
        case .edit, .refresh, .delete, .pin, .unpin, .profile, .move, .deleteAccount, .follow, .undoFollow, .block,
            .undoBlock, .like, .undoLike, .undoBoost:
            return [entry.matter]
        // The other instance has asked for these responses, or they have the same effect in any order.
        case .deleting, .accept, .reject, .report, .vote, .requestQuote, .acceptQuote, .rejectQuote, .revokeQuote,
            .acceptReply, .rejectReply:
            return []
        }
    }

    /// The inboxes on other hosts that get one activity for an instance. Without a limit, its actors could aim any number
    /// of requests at a victim.
    private static let foreignInboxes = 20

    /// The actors of one instance to whose inboxes an activity goes. If they share an inbox, this is only one of them.
    package func addressees(of entry: OutboxEntry, at host: String) -> [RemotePerson] {
        var (inboxes, foreign) = (Set<String>(), 0)
        return index.read { RecipientFinder(state: $0).recipients(of: entry, at: host) }.filter {
            let inbox = $0.sharedInbox ?? $0.inbox
            guard inboxes.insert(inbox).inserted else { return false }
            guard RemotePerson.host(of: inbox) != host else { return true }
            foreign += 1
            return foreign <= Self.foreignInboxes
        }
    }

    /// Whether a followers-only post goes to remote followers, and not only to the people whom it names.
    package func reachesRemoteFollowers(_ post: TupleID) -> Bool {
        index.read { $0.federatedPosts.reachesRemoteFollowers(post) }
    }
}
