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
}

extension OutboxEntry {
    package var matter: Matter {
        switch action {
        case .profile, .move, .deleteAccount: .profile(person)
        case .follow, .undoFollow, .block, .undoBlock: .relation(person, to: to)
        case .like, .undoLike: .like(by: person, of: post)
        case .boost, .undoBoost: .boost(by: person, of: post)
        case .forward: .replies(by: to, to: post)
        case .post, .edit, .deleting, .delete, .refresh, .pin, .unpin, .accept, .reject, .report, .vote, .requestQuote,
            .acceptQuote, .rejectQuote, .revokeQuote, .acceptReply, .rejectReply:
            .object(object)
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
