import BlogModel
import TupleSpace

/// The public effect of a transaction. `OutboxSteps` turns it into outbox entries.
package indirect enum LocalAction: Equatable, Sendable {
    package typealias Step = BlogTransaction.StepReference

    /// The transaction changes public data, but other instances need not learn of it.
    case nothing
    /// A new post, and the step that writes it.
    case post(Post, Step, quoting: TupleID? = nil)
    /// A vote for the options with these texts.
    case vote(in: TupleID, [String])
    case pin(TupleID, Bool)
    /// `newVersion` is set if the transaction writes a limited post, whose audience may have changed.
    case edit(TupleID, newVersion: Post?)
    /// A server or a group's owner has changed this author's event. The step finds it; it is nil if its tuple has another id.
    case correct(TupleID, by: AccountName, Step?)
    /// Moderators delete posts of others, too, so this names the author.
    case delete(TupleID, by: AccountName, canUndo: Bool)
    /// The deletion of a post is undone.
    case restore(TupleID, by: AccountName)
    /// A fact such as a like, boost, follow or block, and the step that writes it.
    case add(Fact, Step)
    /// The end of such a fact, and the step that takes it.
    case remove(Fact, Step)
    /// The user accepts a follow request, which the step reads.
    case acceptFollower(AccountName, Step)
    /// The user has moved to another account. The step writes the record of that.
    case move(Step)
    /// A profile or standing has changed. The step reads the account; it is nil if the account's tuple stays as it is.
    case changeProfile(of: AccountName, Step?)
    /// The step reads the account.
    case deleteAccount(AccountName, Step)

    /// The action of the transaction that this task runs; nil if the caller named none. A store in the tests reads it.
    @TaskLocal static var current: LocalAction?
}
