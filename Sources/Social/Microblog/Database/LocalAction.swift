import TupleSpace

/// What a transaction does in public. If federation is on, the same transaction tells other servers: see `BlogIndex.State.acts`.
indirect enum LocalAction: Equatable, Sendable {
    /// The transaction changes public data, but people elsewhere need not learn of it.
    case nothing
    /// The id of a new post may be known only within the transaction.
    case post(Transaction.Field)
    case edit(TupleID)
    /// Moderators delete posts of others, too, so this names the author.
    case delete(TupleID, by: AccountName)
    case like(TupleID)
    case boost(TupleID)
    /// The author of a quoted post withdraws it from this quote.
    case withdrawQuote(TupleID)
    case follow(AccountName)
    case removeFollower(AccountName)
    /// The user accepts somebody who asked to follow them.
    case acceptFollower(AccountName)
    /// The user has moved to another account.
    case move
    case block(AccountName)
    case changeProfile(of: AccountName)
    case suspend(AccountName)
    case deleteAccount(AccountName)
    case undo(LocalAction)

    /// The deed of the transaction that this task runs; nil if the caller named none. A store in the tests reads it.
    @TaskLocal static var current: LocalAction?
}
