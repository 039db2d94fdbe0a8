import BlogModel
import TupleSpace

/// Decides whom a collection of people shows, and to whom.
package struct CollectionRules {
    let state: BlogIndex.State

    /// Nil if the collection no longer shows the user.
    package func collection(of notification: BlogNotification, for name: AccountName) -> PeopleCollection? {
        let (owner, cause) = (notification.from, notification.id.tuple)
        return state.personal.collections(of: owner).first { id, _ in
            guard let entry = state.personal.members(ofCollection: id, of: owner)[name] else { return false }
            return (entry == cause || state.personal.collectionMarks.updates[.init(of: id, owner: owner)] == cause)
                && obstacle(to: name, in: id, of: owner) == nil
        }?.value
    }

    /// Nil if a collection may show this person. A block by the person looks like the wish not to be found.
    package func obstacle(to name: AccountName, in id: TupleID, of owner: AccountName) -> CollectionObstacle? {
        guard let account = state.accounts[name.key], account.name == name, account.standing == .active else {
            return name.isRemote ? .remote : .noAccount
        }
        if name == owner { return nil }
        if state.people.blocks(owner, name) { return .blockedByOwner }
        if !state.preferences(of: name).isDiscoverable || state.blocks.areApart(name, owner) { return .unwilling }
        return state.personal.collectionMarks.refusals[.init(by: name, of: id, owner: owner)] == nil ? nil : .hasLeft
    }

    /// The people whom a collection shows, each with the id of the tuple that adds them. Some may have changed their minds since they were added.
    package func people(in collection: TupleID, of owner: AccountName) -> [AccountName: TupleID] {
        state.personal.members(ofCollection: collection, of: owner).filter {
            obstacle(to: $0.key, in: collection, of: owner) == nil
        }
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
