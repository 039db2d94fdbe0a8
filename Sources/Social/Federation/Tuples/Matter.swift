import TupleSpace

/// The thing that an activity changes at another instance. Activities about one matter must take effect in the order of their ids.
package enum Matter: Hashable, Sendable {
    /// A local post, or another tuple: see `OutboxEntry.object`.
    case object(TupleID)
    /// A local user's profile and standing.
    case profile(String)
    /// A local user's follow or block of a remote actor. A block ends the follow, so they are one matter.
    case relation(String, to: [String])
    case like(by: String, of: TupleID)
    case boost(by: String, of: TupleID)
    /// A remote actor's replies to a local post.
    case replies(by: [String], to: TupleID)
    case pin(TupleID)
    /// A local author's consent to one quote or reply.
    case consent(to: String?, about: TupleID)
    /// An activity that no later one changes.
    case single(TupleID)
}

extension OutboxEntry {
    package var matter: Matter {
        switch action {
        case .profile, .deleteAccount: .profile(person)
        case .follow, .undoFollow, .block, .undoBlock: .relation(person, to: to)
        case .like, .undoLike: .like(by: person, of: post)
        case .boost, .undoBoost: .boost(by: person, of: post)
        case .forward: .replies(by: to, to: post)
        case .pin, .unpin: .pin(object)
        case .acceptQuote, .rejectQuote, .revokeQuote, .acceptReply, .rejectReply: .consent(to: subject, about: object)
        case .move, .report, .vote, .requestQuote: .single(id)
        case .post, .edit, .deleting, .delete, .refresh, .accept, .reject: .object(object)
        }
    }

    /// The local post whose deletion makes this activity needless.
    var requiredPost: TupleID? {
        switch action {
        case .post, .edit, .refresh, .pin, .unpin, .requestQuote, .acceptQuote, .rejectQuote, .revokeQuote,
            .acceptReply, .rejectReply:
            object
        case .boost: post
        default: nil
        }
    }

    /// Whether this activity has the same effect without the previous one about its matter.
    func replaces(_ earlier: OutboxEntry) -> Bool {
        switch (earlier.action, action) {
        case (.profile, .deleteAccount), (.acceptQuote, .revokeQuote), (.revokeQuote, .acceptQuote): true
        case (.edit, .edit), (.refresh, .edit), (.refresh, .refresh), (.profile, .profile), (.pin, .unpin),
            (.unpin, .pin), (.like, .undoLike), (.boost, .undoBoost), (.follow, .undoFollow), (.accept, .reject):
            object == earlier.object && to == earlier.to
        default: false
        }
    }

    /// Whether an earlier activity must not be sent after this one has arrived.
    func outdates(_ earlier: OutboxEntry) -> Bool {
        guard matter == earlier.matter else { return false }
        switch earlier.action {
        // These are built from the current data.
        case .post, .edit, .refresh: return false
        case .block, .undoBlock: return action == .block || action == .undoBlock
        default: return true
        }
    }

    /// Whether the outcome depends on the order in which an instance stores this activity and the next one about its matter.
    var delaysSuccessors: Bool {
        switch action {
        case .post, .edit, .pin, .unpin, .profile, .follow, .undoFollow, .block, .undoBlock, .like, .undoLike, .boost,
            .undoBoost, .forward:
            true
        case .deleting, .delete, .refresh, .move, .deleteAccount, .accept, .reject, .report, .vote, .requestQuote,
            .acceptQuote, .rejectQuote, .revokeQuote, .acceptReply, .rejectReply:
            false
        }
    }
}
