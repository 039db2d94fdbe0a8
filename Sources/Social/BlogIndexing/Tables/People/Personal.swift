import BlogModel
import TupleSpace

extension BlogIndex {
    /// A user's own records (`PersonalRecord`), in a form for quick look-ups. A row of `PersonalTable`.
    ///
    /// Users may write any number of such tuples in their own name. Those beyond the limits are ignored.
    package struct Personal: Sendable {
        /// Each pinned post with the id of its tuple. The dictionaries below do the same for threads, topics and users.
        package private(set) var pins: [TupleID: TupleID] = [:]
        /// By the first post of the thread.
        private(set) var mutedThreads: [TupleID: TupleID] = [:]
        private(set) var featuredTopics: [String: TupleID] = [:]
        package private(set) var endorsed: [AccountName: TupleID] = [:]
        package private(set) var notes: [AccountName: TupleID] = [:]
        /// By list id.
        package private(set) var lists: [TupleID: UserList] = [:]
        /// The members of each list, by list id.
        package private(set) var members: [TupleID: [AccountName: TupleID]] = [:]
        private(set) var collections: [TupleID: PeopleCollection] = [:]
        /// The people in each collection, by its id.
        private(set) var collected: [TupleID: [AccountName: TupleID]] = [:]
        private(set) var filters: [TupleID: PostFilter] = [:]
        package private(set) var followOptions: [AccountName: (id: TupleID, followOptions: FollowOptions)] = [:]
        /// With the ids of the two records.
        private(set) var preferences: (id: TupleID, furtherID: TupleID, preferences: Preferences)?

        var isBlank: Bool {
            pins.isEmpty && mutedThreads.isEmpty && featuredTopics.isEmpty && endorsed.isEmpty && notes.isEmpty
                && lists.isEmpty && members.isEmpty && filters.isEmpty && followOptions.isEmpty && preferences == nil
                && collections.isEmpty && collected.isEmpty
        }
    }
}

extension BlogIndex.Personal {
    mutating func change(pin record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard record.isWellFormed, let post = record[.post].tupleID else { return }
        pins.set(post, id, isPresent, upTo: BlogLimits.pins)
    }

    mutating func change(mutedThread record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard record.isWellFormed, let post = record[.post].tupleID else { return }
        mutedThreads.set(post, id, isPresent, upTo: BlogLimits.mutedThreads)
    }

    mutating func change(featuredTopic record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard record.isWellFormed, let topic = record[.hashtag].text else { return }
        featuredTopics.set(TopicTable.key(topic), id, isPresent, upTo: BlogLimits.featuredTopics)
    }

    mutating func change(endorsement record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard record.isWellFormed, let name = record[.user].name else { return }
        endorsed.set(name, id, isPresent, upTo: BlogLimits.endorsements)
    }

    mutating func change(note record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard record.isWellFormed, let name = record[.user].name else { return }
        notes.set(name, id, isPresent, upTo: BlogLimits.notes)
    }

    mutating func change(list record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard isPresent else { return lists[id] = nil }
        if lists.count < BlogLimits.lists { lists[id] = UserList(record, id: id) }
    }

    mutating func change(listMember record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard record.isWellFormed, let list = record[.list].tupleID, let name = record[.user].name,
            !isPresent || members.count < BlogLimits.lists || members[list] != nil
        else { return }
        members[list, default: [:]].set(name, id, isPresent, upTo: BlogLimits.listMembers)
        if members[list]?.isEmpty ?? false { members[list] = nil }
    }

    mutating func change(collection record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard isPresent else { return collections[id] = nil }
        if collections.count < BlogLimits.collections || collections[id] != nil {
            collections[id] = PeopleCollection(record, id: id)
        }
    }

    mutating func change(collected record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard record.isWellFormed, let collection = record[.collection].tupleID, let name = record[.user].name,
            !isPresent || collected.count < BlogLimits.collections || collected[collection] != nil
        else { return }
        collected[collection, default: [:]].set(name, id, isPresent, upTo: BlogLimits.collectedPeople)
        if collected[collection]?.isEmpty ?? false { collected[collection] = nil }
    }

    mutating func change(filter record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard isPresent else { return filters[id] = nil }
        if filters.count < BlogLimits.filters { filters[id] = PostFilter(record, id: id) }
    }

    mutating func change(followOptions record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard record.isWellFormed, let name = record[.user].name else { return }
        if isPresent, let new = FollowOptions(record),
            followOptions.count < BlogLimits.followOptions || followOptions[name] != nil
        {
            followOptions[name] = (id, new)
        } else if !isPresent, followOptions[name]?.id == id {
            followOptions[name] = nil
        }
    }

    mutating func change(preferences record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard record.isWellFormed, let entries = record[.map].entries else { return }
        var known = preferences ?? (.zero, .zero, Preferences())
        let isFurther = record.kind == .furtherPreferences
        guard isPresent || (isFurther ? known.furtherID : known.id) == id else { return }
        known.preferences.read(isPresent ? entries : [], of: record.kind)
        if isFurther { known.furtherID = isPresent ? id : .zero } else { known.id = isPresent ? id : .zero }
        preferences = known.id == .zero && known.furtherID == .zero ? nil : known
    }

    /// The members of all exclusive lists, which keep their members' posts off the home timeline.
    var listedAlone: Set<AccountName> {
        lists.values.filter(\.isExclusive).reduce(into: []) { names, list in
            names.formUnion((members[list.id] ?? [:]).keys)
        }
    }
}

extension Dictionary where Value == TupleID {
    fileprivate mutating func set(_ key: Key, _ id: TupleID, _ isPresent: Bool, upTo limit: Int) {
        guard !isPresent || count < limit || self[key] != nil else { return }
        set(key, id, isPresent: isPresent)
    }
}
