import BlogModel
import BlogText
import TupleSpace

/// The rights of restricted and private topics, by topic key. An open topic has no entry.
package final class TopicAccess: IndexTable {
    @exclusivity(unchecked) private var rights: [String: TopicRights] = [:]
    /// The tuples that give these rights, by tuple id.
    @exclusivity(unchecked) private var tuples: [TupleID: TopicRight.Row] = [:]
    /// The names of these topics, spelled as in the tuples with the rights.
    @exclusivity(unchecked) private var names: [String: String] = [:]

    package subscript(key: String) -> TopicRights? { rights[key] }
    package var isEmpty: Bool { rights.isEmpty }
    var keys: Dictionary<String, TopicRights>.Keys { rights.keys }
    package func name(ofKey key: String) -> String? { names[key] }

    package func privateKeys(knownTo user: SignedInUser) -> [String] {
        rights.compactMap { $1.isPrivate && ($1.mayPost(user) || $1.readers.contains(user.name)) ? $0 : nil }
    }

    /// The id of the oldest tuple that makes a topic private.
    func privateSince(_ key: String) -> TupleID? {
        tuples.filter { $0.value.tag == TopicRight.isPrivate && TopicTable.key($0.value.topic) == key }.keys.min()
    }

    /// Applies a tuple of `BlogSpaces.topics`.
    /// - Returns: the key of the topic whose rights may have changed, and whether it was private before.
    func change(_ fields: [String], _ id: TupleID, isPresent: Bool) -> (key: String, wasPrivate: Bool)? {
        guard let row = TopicRight.Row(fields) else { return nil }
        if isPresent {
            tuples[id] = row
        } else {
            // A tuple can end twice: a session takes and holds it, and then its lease expires. Another tuple may also state the same right.
            guard tuples.removeValue(forKey: id) != nil, !tuples.values.contains(row) else { return nil }
        }
        let key = TopicTable.key(row.topic)
        var new = rights[key] ?? TopicRights()
        let wasPrivate = new.isPrivate
        func change(_ names: inout [AccountName], _ name: AccountName) {
            names.removeAll { $0 == name }
            if isPresent { names.append(name) }
        }
        switch (row.tag, row.user) {
        case (TopicRight.restricted, nil): new.isRestricted = isPresent
        case (TopicRight.isPrivate, nil): new.isPrivate = isPresent
        case (TopicRight.poster, let user?): change(&new.posters, AccountName(user))
        case (TopicRight.reader, let user?): change(&new.readers, AccountName(user))
        default: return nil
        }
        // An open topic must have no entry, as in a rebuilt index.
        rights[key] = new == TopicRights() ? nil : new
        if !new.isRestricted, !new.isPrivate {
            names[key] = nil
        } else if isPresent, row.user == nil {
            names[key] = Spelling.written([names[key], row.topic].compactMap { $0 })
        }
        return (key, wasPrivate)
    }
}
