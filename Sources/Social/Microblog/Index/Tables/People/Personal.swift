import TupleSpace

extension BlogIndex {
    /// A user's own records (`PersonalRecord`), in a form for quick look-ups. Users without records have no entry.
    ///
    /// Users may write any number of such tuples in their own name. Those beyond the limits are ignored.
    struct Personal: Sendable {
        /// Each pinned post with the id of its tuple. The dictionaries below do the same for threads, topics and users.
        private(set) var pins: [TupleID: TupleID] = [:]
        /// By the first post of the thread.
        private(set) var mutedThreads: [TupleID: TupleID] = [:]
        private(set) var featuredTopics: [String: TupleID] = [:]
        private(set) var endorsed: [AccountName: TupleID] = [:]
        private(set) var notes: [AccountName: TupleID] = [:]
        /// By list id.
        private(set) var lists: [TupleID: UserList] = [:]
        /// The members of each list, by list id.
        private(set) var members: [TupleID: [AccountName: TupleID]] = [:]
        private(set) var collections: [TupleID: PeopleCollection] = [:]
        /// The people in each collection, by its id.
        private(set) var collected: [TupleID: [AccountName: TupleID]] = [:]
        private(set) var filters: [TupleID: PostFilter] = [:]
        private(set) var followOptions: [AccountName: (id: TupleID, followOptions: FollowOptions)] = [:]
        /// With the ids of the two records.
        private(set) var preferences: (id: TupleID, furtherID: TupleID, preferences: Preferences)?

        fileprivate var isBlank: Bool {
            pins.isEmpty && mutedThreads.isEmpty && featuredTopics.isEmpty && endorsed.isEmpty && notes.isEmpty
                && lists.isEmpty && members.isEmpty && filters.isEmpty && followOptions.isEmpty && preferences == nil
                && collections.isEmpty && collected.isEmpty
        }
    }
}

extension BlogIndex.State {
    mutating func changePersonal(of name: AccountName, _ change: (inout BlogIndex.Personal) -> Void) {
        // The value is removed from the dictionary first, so that it is changed in place and not copied.
        var personal = personal.removeValue(forKey: name) ?? .init()
        change(&personal)
        if !personal.isBlank { self.personal[name] = personal }
    }

    func preferences(of name: AccountName) -> Preferences {
        var preferences = personal[name]?.preferences?.preferences ?? federation.preferences(of: name)
        if requests.approves(name) { preferences.approvesFollowers = true }
        return preferences
    }

    /// The keys in the order of their tuples, newest first.
    func newestFirst<Key>(_ tuples: [Key: TupleID]?) -> [Key] {
        (tuples ?? [:]).sorted { $0.value > $1.value }.map(\.key)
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
    fileprivate var listedAlone: Set<AccountName> {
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

// MARK: - Effects on lists of posts

extension BlogIndex.State {
    /// Returns a test whether the user wants a post or boost from the user who wrote or boosted it; nil if the user wants all.
    /// - Parameter atHome: whether exclusive lists count. They do not for the timeline of a list.
    func passesFollowOptions(of name: AccountName, atHome: Bool) -> ((TupleID) -> Bool)? {
        guard let personal = personal[name] else { return nil }
        let (followOptions, listedAlone) = (personal.followOptions, atHome ? personal.listedAlone : [])
        guard !followOptions.isEmpty || !listedAlone.isEmpty else { return nil }
        return { id in
            let boost = boosts[id]
            guard let publisher = publisher(of: id), publisher != name else { return true }
            if listedAlone.contains(publisher) { return false }
            guard let followOptions = followOptions[publisher]?.followOptions else { return true }
            if boost != nil, followOptions.hidesBoosts { return false }
            return followOptions.languages.isEmpty
                || followOptions.wants(language: details(of: boost?.post ?? id)?.language)
        }
    }

    /// The posts and boosts by the members of a user's list; nil if the user has no such list.
    func posts(onList list: TupleID, of name: AccountName, _ page: StatusPage) -> PageIDs? {
        guard let isListed = isListed(on: list, of: name), let person = person(name) else { return nil }
        let members = (personal[name]?.members[list] ?? [:]).keys.filter { isOnList($0, of: person) }
        let lists = members.compactMap { self.person($0) }.flatMap { [$0.posts, $0.boosts] }
        return page.merge(lists, where: isListed)
    }

    /// Whether a new post or boost belongs on the user's list.
    func isOnList(_ id: TupleID, by publisher: AccountName, list: TupleID, of name: AccountName) -> Bool {
        guard let person = person(name), personal[name]?.members[list]?[publisher] != nil,
            isOnList(publisher, of: person)
        else { return false }
        return isListed(on: list, of: name)?(id) ?? false
    }

    /// Whether a member of a list still counts: the owner must follow the member, or be the member.
    func isOnList(_ member: AccountName, of owner: BlogIndex.Person) -> Bool {
        member == owner.name || owner.following[member] != nil
    }

    /// Somebody who has not accepted the owner's follow yet can be added, too, and counts from then on.
    func mayBeOnList(_ member: AccountName, of owner: BlogIndex.Person) -> Bool {
        isOnList(member, of: owner) || hasAsked(owner.name, toFollow: member)
    }

    /// Returns a test whether a member's post or boost belongs on the list. The rules are those of the home timeline,
    /// but for replies.
    private func isListed(on list: TupleID, of name: AccountName) -> ((TupleID) -> Bool)? {
        guard let personal = personal[name], let list = personal.lists[list], let person = person(name) else {
            return nil
        }
        let (canRead, passesFollowOptions) = (canRead(.member(name)), passesFollowOptions(of: name, atHome: false))
        let members = personal.members[list.id] ?? [:]
        return { id in
            guard canRead(id), isWanted(id, atHomeOf: person), passesFollowOptions?(id) ?? true else { return false }
            guard let parent = addressee(of: id), ![name, author(ofPost: id)].contains(parent.author) else {
                return true
            }
            switch list.replies {
            case .followed: return true
            case .list: return members[parent.author] != nil
            case .nobody: return false
            }
        }
    }
}

// MARK: - Effects on notifications

extension BlogIndex.State {
    /// Returns a test whether the user muted the sender of a notification, or its thread.
    func isSilenced(for person: BlogIndex.Person) -> (BlogNotification) -> Bool {
        let personal = personal[person.name]
        return { notification in
            if person.muted[notification.from] != nil,
                !(personal?.followOptions[notification.from]?.followOptions.hearsMuted ?? false)
            {
                return true
            }
            guard let personal, !personal.mutedThreads.isEmpty, let post = notification.post else { return false }
            return personal.mutedThreads[beginning(ofThreadWith: post)] != nil
        }
    }

    /// The first post of a thread, as far as it is known. It may be deleted.
    func beginning(ofThreadWith post: TupleID) -> TupleID {
        var header = post
        for _ in 0..<Self.threadLimit {
            // False claims could make a cycle of replies. The check that each parent is older prevents that.
            guard let parent = parent(of: header)?.post, parent < header else { break }
            header = parent
        }
        return header
    }
}
