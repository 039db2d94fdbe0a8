import BlogText

/// The exact names of one person's groups.
package struct GroupNames {
    package enum Meaning: Equatable, Sendable {
        case group(GroupID)
        /// The person must use the long name of one of these.
        case unclear([GroupID])
        /// The person is no longer in the group of this name.
        case former
        case unknown
    }

    private let person: AccountName?
    private let known: [TopicState]
    private var places: [String: [Int]] = [:]

    /// - Parameters:
    ///   - person: nil for an operator, who may name all groups.
    ///   - known: the groups in which the person is or was.
    package init(of person: AccountName?, known: [TopicState]) {
        self.person = person
        self.known = known
        for (place, group) in known.enumerated() {
            for key in group.label.keys { places[key, default: []].append(place) }
        }
    }

    package var hasPrivateGroup: Bool { known.contains { $0.isPrivate && isOwn($0) } }

    /// - Parameter context: the groups that a post has for other reasons. They decide between groups of the same name.
    package func meaning(of name: String, in context: [GroupID] = []) -> Meaning {
        let key = GroupWord.key(name)
        let named = places[key, default: []].map { known[$0] }
        if let group = named.first(where: { context.contains($0.id) }) { return .group(group.id) }
        var own = named.filter(isOwn)
        // A group of an earlier release can have the title of all members.
        if own.count > 1, key != GroupID.everybody.text { own.removeAll { $0.id == .everybody } }
        guard let group = own.first else { return named.isEmpty ? .unknown : .former }
        let isLong = [group.label.longName, group.id.topic].contains { GroupWord.key($0) == key }
        return own.count == 1 && (isLong || !mayBeDecoy(group))
            ? .group(group.id) : .unclear(own.map(\.id))
    }

    /// One of the person's groups that has this name, a private one if possible. All members are no such group.
    package func ownGroup(called name: String) -> TopicState? {
        let own = places[GroupWord.key(name), default: []].map { known[$0] }.filter { isOwn($0) && $0.id != .everybody }
        return own.first(where: \.isPrivate) ?? own.first
    }

    /// The shortest name that means the group for this person, without its sign.
    package func name(of group: GroupLabel) -> String {
        switch meaning(of: group.name) {
        case .group(group.id), .former, .unknown: group.name.isEmpty ? group.longName : group.name
        case .group, .unclear: group.longName
        }
    }

    /// What the person types to post in a group, with its sign.
    package func address(of group: TopicState) -> String {
        group.id.isHashtag ? "#" + (group.spelling ?? group.id.topic) : "!" + name(of: group.label)
    }

    private func isOwn(_ group: TopicState) -> Bool {
        group.isGroup && person.map { group.isMember($0) || group.posters.contains($0) } ?? true
    }

    /// Any member could found *Board*, add somebody from *Board 2027*, and wait for their `!board`.
    private func mayBeDecoy(_ group: TopicState) -> Bool {
        guard let person, group[.unconfirmed].contains(person) else { return false }
        return known.contains { $0.isPrivate && $0.id != group.id && !Self.isSibling(group, of: $0) }
    }

    /// Whether the founder of `other` has chosen the name of `group`, and would gain no post by a confusion of both.
    /// Any owner can rename a group, and the site does not record who did.
    private static func isSibling(_ group: TopicState, of other: TopicState) -> Bool {
        group.profile?.names.count == 1
            && group[.founder].names.contains { founder in
                other[.founder].contains(founder) && (other.isMember(founder) || !group.isMember(founder))
            }
    }
}
