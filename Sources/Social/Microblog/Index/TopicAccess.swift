/// The rights of restricted and private topics, by topic key.
struct TopicAccess: Sendable {
    private var rights: [String: TopicRights] = [:]
    /// The fields of the tuples that give these rights, by tuple id.
    private var tuples: [UInt64: [String]] = [:]
    /// The names of these topics, spelled as in the tuples with the rights.
    private(set) var names: [String: String] = [:]

    subscript(key: String) -> TopicRights? { rights[key] }
    var isEmpty: Bool { rights.isEmpty }
    var keys: Dictionary<String, TopicRights>.Keys { rights.keys }

    /// The id of the oldest tuple that makes a topic private.
    func privateSince(_ key: String) -> UInt64? {
        tuples.filter { $0.value[0] == TopicRight.isPrivate && TopicTable.key($0.value[1]) == key }.keys.min()
    }

    /// Applies a tuple of `BlogSpaces.topics`.
    /// - Returns: the key of the topic whose rights may have changed, and whether it was private before.
    mutating func change(_ fields: [String], _ id: UInt64, isPresent: Bool) -> (key: String, wasPrivate: Bool)? {
        guard fields.count >= 2 else { return nil }
        if isPresent {
            tuples[id] = fields
        } else {
            // A tuple can end twice: a session takes and holds it, and then its lease expires. Another tuple may also state the same right.
            guard tuples.removeValue(forKey: id) != nil, !tuples.values.contains(fields) else { return nil }
        }
        let key = TopicTable.key(fields[1])
        var new = rights[key] ?? TopicRights()
        let wasPrivate = new.isPrivate
        func change(_ names: inout [AccountName]) {
            let name = AccountName(fields[2])
            names.removeAll { $0 == name }
            if isPresent { names.append(name) }
        }
        switch (fields[0], fields.count) {
        case (TopicRight.restricted, 2): new.isRestricted = isPresent
        case (TopicRight.isPrivate, 2): new.isPrivate = isPresent
        case (TopicRight.poster, 3): change(&new.posters)
        case (TopicRight.reader, 3): change(&new.readers)
        default: return nil
        }
        // An open topic must have no entry, as in a rebuilt index.
        rights[key] = new == TopicRights() ? nil : new
        if !new.isRestricted, !new.isPrivate {
            names[key] = nil
        } else if isPresent, fields.count == 2 {
            names[key] = Spelling.written([names[key], fields[1]].compactMap { $0 })
        }
        return (key, wasPrivate)
    }
}
