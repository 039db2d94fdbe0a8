import BlogModel
import Federation
import TupleSpace

/// The remote actors as they are stored. `FederationIndex` applies the admins' rules to them.
///
/// Each actor has a key that never changes, so that follows and posts survive a renaming. The handle may change, and
/// may pass to another actor. All other dictionaries lead to a key in `entries`.
package final class RemoteActorTable: IndexTable {
    package struct Entry: Sendable {
        package internal(set) var tuple: TupleID
        /// The person as pages and apps show them. `remote` is never nil.
        package internal(set) var account: Account
    }

    @exclusivity(unchecked) private var entries: [AccountName: Entry] = [:]
    /// By handle in lower case. An account keeps a handle that has passed to another one.
    @exclusivity(unchecked) private var handles: [String: Set<AccountName>] = [:]
    /// By key in lower case.
    @exclusivity(unchecked) private var spellings: [String: AccountName] = [:]
    @exclusivity(unchecked) private var namesByID: [String: AccountName] = [:]
    @exclusivity(unchecked) private var namesByKeyID: [String: AccountName] = [:]
    @exclusivity(unchecked) private var namesByAccount: [TupleID: AccountName] = [:]
    @exclusivity(unchecked) package private(set) var inboxes = InboxTable()

    var isEmpty: Bool { entries.isEmpty }
    var count: Int { entries.count }
    package var names: [AccountName: Entry].Keys { entries.keys }
    package var all: [AccountName: Entry].Values { entries.values }

    package subscript(name: AccountName) -> RemotePerson? { entries[name]?.account.remote }
    package func contains(_ name: AccountName) -> Bool { entries[name] != nil }
    package func tuple(of name: AccountName) -> TupleID? { entries[name]?.tuple }
    func account(of name: AccountName) -> Account? { entries[name]?.account }

    package func person(id: String) -> RemotePerson? { namesByID[id].flatMap { self[$0] } }
    package func person(keyID: String) -> RemotePerson? { namesByKeyID[keyID].flatMap { self[$0] } }
    func name(ofActor id: String) -> AccountName? { namesByID[id] }
    func name(ofAccount id: TupleID) -> AccountName? { namesByAccount[id] }
    func names(withHandle handle: String) -> Set<AccountName> { handles[handle.lowercased()] ?? [] }

    /// The handle of the account with this key; any other name as it is.
    package func handle(of name: AccountName) -> AccountName { entries[name]?.account.handle ?? name }

    /// Whether several accounts have this handle, so that a rule for it applies to all of them.
    package func isShared(handle: String) -> Bool { names(withHandle: handle).count > 1 }

    /// The actor with this key, ignoring case.
    func entry(key: AccountName) -> Entry? { entries[key] ?? spellings[key.text.lowercased()].flatMap { entries[$0] } }

    /// The actor who got the handle last.
    func entry(handle: AccountName) -> Entry? {
        func rank(_ entry: Entry) -> (UInt64, TupleID) { (entry.account.remote?.renamed ?? 0, entry.tuple) }
        return names(withHandle: handle.text).lazy.compactMap { self.entries[$0] }.max { rank($0) < rank($1) }
    }

    /// No actor may have the same key or id.
    func add(_ person: RemotePerson, as account: Account, _ tuple: TupleID) {
        let name = AccountName(person.name)
        entries[name] = Entry(tuple: tuple, account: account)
        spellings[name.text.lowercased()] = name
        (namesByID[person.id], namesByAccount[account.id]) = (name, name)
        if !person.keyID.isEmpty { namesByKeyID[person.keyID] = name }
        handles.set(name, in: person.handle.lowercased(), isPresent: true)
        inboxes.set(person, isPresent: true)
    }

    func remove(_ name: AccountName) -> RemotePerson? {
        guard let account = entries.removeValue(forKey: name)?.account, let person = account.remote else { return nil }
        spellings[name.text.lowercased()] = nil
        namesByAccount[account.id] = nil
        if namesByID[person.id] == name { namesByID[person.id] = nil }
        if namesByKeyID[person.keyID] == name { namesByKeyID[person.keyID] = nil }
        handles.set(name, in: person.handle.lowercased(), isPresent: false)
        inboxes.set(person, isPresent: false)
        return person
    }
}
