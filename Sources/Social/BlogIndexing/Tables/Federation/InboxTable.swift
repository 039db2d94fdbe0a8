import BlogModel
import Federation

/// Remote actors by instance and inbox. A delivery needs only one actor of each inbox, however many share it.
package struct InboxTable: Sendable {
    private var actors: [String: [String: Set<AccountName>]] = [:]

    package init() {}

    var isEmpty: Bool { actors.isEmpty }
    package var hosts: some Collection<String> { actors.keys }

    /// The actors of an instance, in one group for each inbox.
    package func groups(at host: String) -> some Collection<Set<AccountName>> { (actors[host] ?? [:]).values }

    mutating func set(_ person: RemotePerson, isPresent: Bool) {
        let host = person.host
        actors[host, default: [:]].set(
            AccountName(person.name), in: person.deliveryInbox, isPresent: isPresent)
        if actors[host]?.isEmpty == true { actors[host] = nil }
    }
}

extension Dictionary {
    /// Adds a member to the set of a key, or removes it. Empty sets are not kept.
    mutating func set<Member>(_ member: Member, in key: Key, isPresent: Bool) where Value == Set<Member> {
        if isPresent {
            self[key, default: []].insert(member)
        } else {
            self[key]?.remove(member)
            if self[key]?.isEmpty == true { self[key] = nil }
        }
    }
}
