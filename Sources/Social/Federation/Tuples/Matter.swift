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
        case .deleting, .delete, .like, .follow, .block, .undoBoost, .undoLike, .undoFollow, .undoBlock, .accept,
            .reject, .profile, .deleteAccount, .move, .report, .vote, .forward:
            nil
        }
    }

    /// Whether this activity has the same effect without the previous one about its matter.
    func replaces(_ earlier: OutboxEntry) -> Bool {
        let isSame = object == earlier.object && to == earlier.to
        switch earlier.action {
        case .profile: return action == .deleteAccount || action == .profile && isSame
        case .acceptQuote: return action == .revokeQuote
        case .revokeQuote: return action == .acceptQuote
        case .edit: return action == .edit && isSame
        case .refresh: return (action == .edit || action == .refresh) && isSame
        case .pin: return action == .unpin && isSame
        case .unpin: return action == .pin && isSame
        case .like: return action == .undoLike && isSame
        case .boost: return action == .undoBoost && isSame
        case .follow: return action == .undoFollow && isSame
        case .accept: return action == .reject && isSame
        case .post, .deleting, .delete, .block, .undoBoost, .undoLike, .undoFollow, .undoBlock, .reject, .deleteAccount,
            .move, .report, .vote, .requestQuote, .rejectQuote, .acceptReply, .rejectReply, .forward:
            return false
        }
    }

    /// Whether an earlier activity must not be sent after this one has arrived.
    func outdates(_ earlier: OutboxEntry) -> Bool {
        guard matter == earlier.matter else { return false }
        switch earlier.action {
        // These are built from the current data.
        case .post, .edit, .refresh: return false
        case .block, .undoBlock: return action == .block || action == .undoBlock
        case .deleting, .delete, .boost, .like, .follow, .undoBoost, .undoLike, .undoFollow, .accept, .reject, .profile,
            .deleteAccount, .move, .report, .pin, .unpin, .vote, .requestQuote, .acceptQuote, .rejectQuote,
            .revokeQuote, .acceptReply, .rejectReply, .forward:
            return true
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
