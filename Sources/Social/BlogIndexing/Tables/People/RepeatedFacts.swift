import BlogModel
import TupleSpace

/// Follows, mutes and the like that several tuples state. Our own servers write no such tuples, but programs may.
///
/// The latest tuple counts. If it is removed, the one before it counts again, so that all servers agree, however long each has run.
final class RepeatedFacts: IndexTable {
    enum Kind: Sendable { case follow, mute, block, topic }

    struct Key: Hashable, Sendable {
        private var kind: Kind
        private var name: AccountName
        private var target: String

        /// - Parameter target: the other person or the topic.
        init(_ kind: Kind, by name: AccountName, _ target: String) {
            self.kind = kind
            self.name = name
            self.target = target
        }
    }

    /// All tuples of each fact that has several.
    @exclusivity(unchecked) private var tuples: [Key: SortedIDs] = [:]

    var isEmpty: Bool { tuples.isEmpty }

    /// Notes a tuple that was written or removed.
    /// - Parameter former: the tuple that the caller has for this fact.
    /// - Returns: the latest tuple that states the fact now; nil if there is none.
    func change(_ key: Key, _ id: TupleID, isPresent: Bool, former: TupleID?) -> TupleID? {
        if isPresent {
            guard let former, former != id else { return id }
            // The value is removed from the dictionary first, so that it is changed in place and not copied.
            var all = tuples.removeValue(forKey: key) ?? SortedIDs()
            all.insert(former)
            all.insert(id)
            defer { tuples[key] = all }
            return all.newest
        }
        guard !tuples.isEmpty, var all = tuples.removeValue(forKey: key) else { return former == id ? nil : former }
        all.remove(id)
        if all.count > 1 { tuples[key] = all }
        return all.newest
    }

    /// The latest tuple below a limit; nil also for a fact that has only one tuple.
    func newest(_ key: Key, below limit: TupleID = .max) -> TupleID? {
        guard !tuples.isEmpty else { return nil }
        var found: TupleID?
        tuples[key]?.forEach(below: limit, newestFirst: true) { id in
            found = id
            return false
        }
        return found
    }
}
