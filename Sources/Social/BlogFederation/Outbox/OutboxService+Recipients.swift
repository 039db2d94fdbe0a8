import BlogIndexing
import BlogStore
import Federation
import TupleSpace

extension OutboxService: Recipients {
    package func hosts(for entry: OutboxEntry) -> Set<String> {
        let audience = index.read { RecipientFinder(state: $0).resolvedAudience(of: entry) }
        // There may be thousands of instances, and readers must get the index's lock in between.
        let batches = Array(audience.hosts).batches(of: 100)
        return Set(
            batches.flatMap { hosts in
                index.read { state in
                    hosts.filter { RecipientFinder(state: state).isRecipient($0, of: entry, audience) }
                }
            })
    }

    package func isRecipient(_ host: String, of entry: OutboxEntry) -> Bool {
        index.read { state in
            let finder = RecipientFinder(state: state)
            return finder.isRecipient(host, of: entry, finder.resolvedAudience(of: entry))
        }
    }

    package func prerequisites(of entry: OutboxEntry) -> [Matter] {
        switch entry.action {
        case .post:
            let claims = index.read { $0.claims.all(of: entry.object) }
            return [claims?.parent?.post, claims?.quoted].compactMap { $0.map(Matter.object) }
        case .boost, .forward: return [entry.matter, .object(entry.post)]
        case .pin, .unpin: return [entry.matter, .object(entry.object)]
        case .move: return [.profile(entry.person)]
        case .edit, .refresh, .delete, .profile, .deleteAccount, .follow, .undoFollow, .block,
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

    package func addressees(of entry: OutboxEntry, at host: String) -> Addressees {
        let (required, substitutes) = index.read { state in
            let finder = RecipientFinder(state: state)
            let audience = finder.resolvedAudience(of: entry)
            return (finder.required(for: entry, audience, at: host), finder.substitutes(for: entry, audience, at: host))
        }
        var (inboxes, foreign) = (Set<String>(), 0)
        func hasNewInbox(_ person: RemotePerson) -> Bool {
            let inbox = person.deliveryInbox
            guard inboxes.insert(inbox).inserted else { return false }
            guard RemotePerson.host(of: inbox) != host else { return true }
            foreign += 1
            return foreign <= Self.foreignInboxes
        }
        return Addressees(
            required: required.filter(hasNewInbox),
            substitutes: Array(substitutes.filter(hasNewInbox).prefix(FederationLimits.substitutes)))
    }

    /// Whether a followers-only post goes to remote followers, and not only to the people whom it names.
    package func reachesRemoteFollowers(_ post: TupleID) -> Bool {
        index.read { $0.federatedPosts.reachesRemoteFollowers(post) }
    }
}
