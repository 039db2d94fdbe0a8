import BlogModel
import TupleSpace

/// Decides whom a collection of people shows, and to whom.
package struct CollectionRules {
    let state: BlogIndex.State

    /// Nil if the collection no longer shows the user.
    package func collection(of notification: BlogNotification, for name: AccountName) -> PeopleCollection? {
        guard case .record(let record)? = state.facts[notification.id.tuple], let id = record[.collection].tupleID,
            let personal = state.personal[notification.from], personal.collected[id]?[name] == notification.id.tuple,
            canCollect(name, by: notification.from)
        else { return nil }
        return personal.collections[id]
    }

    /// Whether a user can recommend somebody. People who do not want to be found are not recommended, nor are those who block the user.
    package func canCollect(_ name: AccountName, by owner: AccountName) -> Bool {
        guard let account = state.accounts[name.key], account.name == name, account.standing == .active else {
            return false
        }
        return name == owner || state.preferences(of: name).isDiscoverable && !state.blocks.areApart(name, owner)
    }

    /// The people whom a collection shows, each with the id of the tuple that adds them. Some may have changed their minds since they were added.
    package func people(in collection: TupleID, of owner: AccountName) -> [AccountName: TupleID] {
        state.personal.members(ofCollection: collection, of: owner).filter { canCollect($0.key, by: owner) }
    }

    /// Returns nil if the owner's account is not active, or the owner and the reader do not see each other.
    package func shown(
        _ collection: PeopleCollection, of owner: AccountName, to reader: Reader?
    ) -> ShownCollection? {
        let isSeen = state.listings.isSeen(by: reader)
        guard let account = state.accounts[owner.key], account.standing == .active, isSeen(owner) else { return nil }
        let people = people(in: collection.id, of: owner).sorted { $0.value < $1.value }
        return ShownCollection(
            collection: collection, owner: account,
            people: people.compactMap { name, id in isSeen(name) ? (id, state.author(name)) : nil })
    }
}
