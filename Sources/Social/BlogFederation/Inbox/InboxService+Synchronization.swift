import BlogActions
import BlogModel
import BlogStore
import Federation
import TupleSpace

extension InboxService {
    /// Makes the follows of a remote actor agree with the list that the actor's instance has.
    /// - Parameters:
    ///   - known: the local followers from before the list was fetched. Later ones may be missing from it.
    ///   - listed: the user names in the list.
    package func synchronize(_ known: [AccountName], with listed: Set<AccountName>, of person: RemotePerson)
        async throws
    {
        let followed = AccountName(federation.identify(person).name)
        for name in known where !listed.contains(name) {
            var transaction = BlogTransaction(federating: .nothing)
            transaction.endFollow(of: followed, by: name)
            try await database.commit(transaction)
        }
        for name in listed.subtracting(known) where federation.isLocalUser(name.text) {
            var transaction = BlogTransaction(federating: .nothing)
            if try await !accept(name, by: federation.identify(person), &transaction) {
                // Nobody here has asked for this follow. The step fails if somebody has just done so.
                let follow = Fact.follow(by: name, followed)
                var undo = OutboxEntry(
                    .undoFollow, by: name.text, isByServer: true, object: clock.firstID(at: clock.now))
                undo.to = [followed.text]
                transaction.add(contentsOf: [.absent(space: follow.space, .init(follow.template)), undo.step()])
            }
            try await database.commitUnlessChanged(transaction)
        }
    }
}
