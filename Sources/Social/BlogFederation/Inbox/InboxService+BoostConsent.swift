import BlogIndexing
import BlogModel
import BlogStore
import Federation
import TupleSpace

/// Applies the responses of remote authors to boosts of their posts.
extension InboxService {
    /// An approved local boost goes to the booster's followers. A rejected one is undone.
    /// - Parameter approval: see `Approval.id`.
    /// - Returns: false if the response says nothing new, or is not by the post's author.
    func record(_ approval: String, ofBoost id: TupleID, from author: AccountName, _ transaction: inout BlogTransaction)
        -> Bool
    {
        guard let fact = index.read({ $0.facts[id] }), case .boost(let booster, let post, _) = fact,
            index.read({ $0.author(ofPost: post) }) == author
        else { return false }
        let key = Approval.Key.boost(id, of: post, author)
        let (former, hasRule, isOn) = index.read {
            ($0.federation.approval(for: key), $0.details(of: post)?.boostRule != nil, $0.federation.isOn)
        }
        if approval.isEmpty {
            transaction.add(.take(space: fact.space, .init(fact.template)))
        } else {
            guard hasRule, former == nil else { return false }
            // The boost must not be sent after its `Undo`.
            transaction.add(.read(space: fact.space, .init(fact.template)))
        }
        // A refusal is stored, too, because a restore can bring the boost back.
        if hasRule { transaction.add(contentsOf: Approval(approval, key).steps) }
        guard isOn, !booster.isRemote else { return true }
        var entry = OutboxEntry(approval.isEmpty ? .undoBoost : .boost, by: booster.text, isByServer: true, object: id)
        entry.post = post
        transaction.add(entry.step())
        return true
    }

    /// Shows a remote actor's boost, whose approval the caller has verified.
    package func approveBoost(of post: KnownPost, by name: AccountName, with approval: String) async throws {
        var transaction = BlogTransaction(federating: .nothing)
        guard let boost = index.read({ $0.reactions.id(of: .boost, by: name, on: post.id) }),
            record(approval, ofBoost: boost, from: AccountName(post.author), &transaction)
        else { return }
        try await database.commitUnlessChanged(transaction)
    }
}
