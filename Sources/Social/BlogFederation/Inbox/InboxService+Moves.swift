import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import Federation

extension InboxService {

    /// Stores where somebody has moved. The servers then move the follows, some hundred at a time: see `moveFollows`.
    /// - Returns: false if the new account is gone.
    func move(to successor: Successor, _ activity: VerifiedActivity, _ transaction: inout BlogTransaction) async throws
        -> Bool
    {
        var old = activity.person
        let new: AccountName
        switch successor {
        case .local(let name):
            guard index.read({ $0.isActiveLocal(AccountName(name)) }), let site = index.read(\.federation.site) else {
                return false
            }
            (new, old.successor) = (AccountName(name), site.person(name))
        case .remote(let fetched):
            let person = federation.identify(fetched)
            guard person.id != old.id, !federation.refuses(person) else { return false }
            (new, old.successor) = (AccountName(person.name), person.id)
            // The new account must be known before a block can be delivered to it.
            try await federation.remember(person)
            federation.steps(toCopyRuleOf: old, to: person, &transaction)
            transaction.add(
                contentsOf: index.read {
                    $0.moderation.steps(toCopyLimitOf: AccountName(old.name), to: AccountName(person.name))
                })
        }
        try await federation.steps(toRemember: old, isChange: true, in: &transaction)
        // If the server dies midway, the `Move` comes again, and the rest is copied then.
        for kind in FederationService.Restriction.allCases {
            try await federation.copy(kind, of: AccountName(old.name), to: new)
        }
        return true
    }

}
