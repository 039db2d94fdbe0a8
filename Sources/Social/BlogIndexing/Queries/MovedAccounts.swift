import BlogModel
import Federation
import TupleSpace

/// Finds the new accounts of people who have moved. A move counts only while both accounts name each other.
package struct MovedAccounts {
    let state: BlogIndex.State

    package func successorRecord(of name: AccountName) -> PersonalRecord? {
        state.people.records(.successor, of: name).max { $0.key < $1.key }?.value
    }

    /// The new account of somebody who has moved, if that account confirms it; nil for everybody else.
    package func successor(of name: AccountName) -> AccountName? {
        guard state.requests.hasSuccessors else { return nil }
        var (place, seen) = (name, Set([name]))
        while let next = nextAccount(of: place) {
            // Two accounts may name each other.
            guard seen.insert(next).inserted, seen.count < 10 else { return nil }
            place = next
        }
        return place == name ? nil : place
    }

    private func nextAccount(of name: AccountName) -> AccountName? {
        guard let id = state.requests.claimedSuccessor(of: name), let site = state.federation.site else { return nil }
        let old = name.isRemote ? state.federation.account(of: name)?.remote?.id : site.person(name.text)
        guard let old else { return nil }
        if case .person(let here)? = site.target(of: id) {
            return state.isActiveLocal(AccountName(here))
                && aliases(of: AccountName(here)).contains { $0.account == old }
                ? AccountName(here) : nil
        }
        guard let person = state.federation.actors.person(id: id), person.aliases.contains(old) else { return nil }
        return AccountName(person.name)
    }

    /// The remote accounts that may move to a local user, the oldest alias first.
    package func aliases(of name: AccountName) -> [(tuple: TupleID, name: AccountName, account: String)] {
        state.people.records(.alias, of: name).sorted { $0.key < $1.key }.compactMap { id, record in
            guard record.isWellFormed, let name = record[.handle].name, let account = record[.actor].text else {
                return nil
            }
            return (id, name, account)
        }
    }
}
