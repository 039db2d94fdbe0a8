import Localization
import BlogText
import TupleSpace

/// The people who have one right or mark in a topic. Several tuples can state it, for example in different spellings.
package struct TopicPeople: Equatable, Sendable {
    /// The oldest tuple of each person.
    package private(set) var since: [AccountName: TupleID] = [:]
    private var further: [AccountName: [TupleID]] = [:]

    package init(_ names: [AccountName] = []) { for name in names { since[name] = .zero } }

    package var names: Dictionary<AccountName, TupleID>.Keys { since.keys }
    package func contains(_ name: AccountName) -> Bool { since[name] != nil }

    mutating func set(_ name: AccountName, by id: TupleID, isPresent: Bool) {
        var ids = (since[name].map { [$0] } ?? []) + further[name, default: []]
        ids.removeAll { $0 == id }
        if isPresent { ids.append(id) }
        ids.sort()
        since[name] = ids.first
        further[name] = ids.count > 1 ? Array(ids.dropFirst()) : nil
    }
}

/// All that the tuples of `BlogSpaces.topics` say about one topic, in whatever order they came. A group's members are its topic's readers.
package struct TopicState: Sendable {
    package let id: GroupID
    /// Whether only readers may read.
    package private(set) var isPrivate = false
    /// Whether the policies let only posters write. Groups with a reserved topic have none: the server writes their posts.
    package private(set) var isRestricted = false
    package private(set) var isDeleted = false
    private var isForOwners = false
    package private(set) var members = TopicPeople()
    package private(set) var posters = TopicPeople()
    private var marks: [GroupMark: TopicPeople] = [:]
    /// The tuples that name no user.
    private var limits: [TupleID: TopicRight.Row] = [:]
    private var profiles: [TupleID: GroupProfile] = [:]

    /// It is stored, because each shown post and each post form needs it.
    package private(set) var label: GroupLabel

    package init(_ id: GroupID) {
        self.id = id
        label = GroupLabel(id: id)
        renewLabel()
    }

    /// A tuple can end twice: a session takes and holds it, and then its lease expires.
    package mutating func apply(_ fields: [Value], _ tuple: TupleID, isPresent: Bool) {
        if let profile = GroupProfile(fields) {
            profiles[tuple] = isPresent ? profile : nil
            renewLabel()
            return
        }
        guard let row = TopicRight.Row(fields.compactMap(\.text)) else { return }
        switch (row.tag, GroupMark(rawValue: row.tag), row.user.map { AccountName($0) }) {
        case (TopicRight.reader, _, let user?): members.set(user, by: tuple, isPresent: isPresent)
        case (TopicRight.poster, _, let user?): posters.set(user, by: tuple, isPresent: isPresent)
        case (_, let mark?, let user?):
            marks[mark, default: TopicPeople()].set(user, by: tuple, isPresent: isPresent)
            if self[mark].names.isEmpty { marks[mark] = nil }
        case (TopicRight.isPrivate, _, nil), (TopicRight.restricted, _, nil), (_, _?, nil):
            limits[tuple] = isPresent ? row : nil
            let tags = limits.values.map(\.tag)
            (isPrivate, isRestricted) = (tags.contains(TopicRight.isPrivate), tags.contains(TopicRight.restricted))
            isDeleted = tags.contains(GroupMark.deleted.rawValue)
            isForOwners = tags.contains(GroupMark.onlyOwnersPost.rawValue)
            renewLabel()
        default: break
        }
    }

    package var isEmpty: Bool {
        limits.isEmpty && profiles.isEmpty && marks.isEmpty && readers.isEmpty && posters.names.isEmpty
    }

    /// The topic's name as its admin wrote it; nil if nothing limits it.
    package var spelling: String? { Spelling.written(limits.values.map(\.topic)) }
    /// The id of the oldest tuple that makes the topic private.
    package var privateSince: TupleID? { limits.filter { $0.value.tag == TopicRight.isPrivate }.keys.min() }

    // MARK: - The group

    package var isGroup: Bool { !isDeleted && (id.isHashtag ? isPrivate : isRestricted || id == .everybody) }
    package var isOpen: Bool { !isPrivate && isGroup }
    package var profile: GroupProfile? { profiles.max { $0.key < $1.key }?.value }
    private var title: String {
        id == .everybody ? Audience.members().label.description : profile?.title ?? spelling ?? ""
    }
    private mutating func renewLabel() {
        label = GroupLabel(id: id, title: title, names: profile?.names ?? [], isOpen: isOpen)
    }

    package var settings: GroupSettings {
        let isForSome =
            id.isHashtag ? isRestricted && (isForOwners || !members.names.allSatisfy(posters.contains)) : isForOwners
        return GroupSettings(
            title: title, description: profile?.description ?? "", isOpen: isOpen, onlyOwnersPost: isForSome)
    }

    // MARK: - Its people

    package subscript(mark: GroupMark) -> TopicPeople { marks[mark] ?? TopicPeople() }
    /// The members, with the ids of the tuples by which they joined. The group of everybody has no such tuples.
    package var readers: [AccountName: TupleID] { members.since }

    package func isMember(_ name: AccountName) -> Bool {
        guard id == .everybody else { return !isDeleted && members.contains(name) }
        return !name.isRemote && !self[.left].contains(name) && !self[.departed].contains(name)
    }

    /// The members, or those at the time of the group's deletion.
    package var lastMembers: Set<AccountName> {
        isDeleted ? Set(self[.joined].names.filter { !wasDismissed($0) }) : Set(members.names)
    }

    private func wasDismissed(_ name: AccountName) -> Bool {
        [GroupMark.left, .removed, .departed].contains { self[$0].contains(name) }
    }

    /// Whether an event, or its news, stays with the group although its author is no longer in it. The author gets it
    /// back once it is over, unless an owner has written into it.
    package func keeps(_ details: PostDetails, from author: AccountName, at now: WallTime) -> Bool {
        let isOut = isDeleted ? wasDismissed(author) : self[.joined].contains(author) && !members.contains(author)
        guard isOut, id != .everybody else { return false }
        guard let plan = details.event else { return details.news.map { now < $0.start.moment } ?? false }
        return now < plan.lastMoment || plan.announcer ?? author != author
    }

    /// Whether somebody has, or has had, a part in the topic.
    package func isKnown(to name: AccountName) -> Bool {
        members.contains(name) || posters.contains(name) || self[.joined].contains(name)
    }

    /// Empty if the admins own the group.
    package var owners: [AccountName] { heir().map { [$0] } ?? self[.owner].names.filter(members.contains) }

    /// The longest-standing member, if no owner is left. They own the group even before `GroupSuccession` has written that.
    package func heir(after leaver: AccountName? = nil) -> AccountName? {
        guard !id.isHashtag, !self[.owner].names.contains(where: { $0 != leaver && members.contains($0) }) else {
            return nil
        }
        return readers.lazy.filter { $0.key != leaver }.min { $0.value < $1.value }?.key
    }

    package enum Ownership: Sendable {
        case personal
        /// It counts only in sessions that have an admin's rights.
        case asAdmin
    }

    package func ownership(of account: Account) -> Ownership? {
        guard isOwner(account) else { return nil }
        return owners.isEmpty ? .asAdmin : .personal
    }

    package func isOwner(_ account: Account) -> Bool {
        guard isMember(account.name) else { return false }
        if self[.owner].contains(account.name) { return true }
        if self[.owner].names.contains(where: members.contains) { return false }
        return id.isHashtag || id == .everybody ? account.role == .admin : owners == [account.name]
    }

    /// Admins are outsiders to the private groups of others.
    package func mayManage(_ user: SignedInUser) -> Bool {
        isOwner(user.account) || user.role == .admin && (isOpen || id.isHashtag)
    }

    /// The posts of an open group are for members of the site, which each post says itself.
    package func mayRead(_ name: AccountName?) -> Bool { !isPrivate || name.map(isMember) ?? false }

    package func mayPost(_ user: SignedInUser) -> Bool { mayPost(user.account, as: user.role) }

    package func mayPost(_ user: Account, as role: Account.Role) -> Bool {
        guard id.isHashtag else { return isForOwners ? isOwner(user) : isMember(user.name) }
        guard !isDeleted else { return false }
        if role == .admin || posters.contains(user.name) { return true }
        // An admin can let outsiders post in a private topic, but former members stay out.
        return !isRestricted && (mayRead(user.name) || !self[.joined].contains(user.name))
    }

    package var rights: TopicRights {
        var rights = TopicRights()
        (rights.isPrivate, rights.isRestricted) = (isPrivate, isRestricted)
        rights.posters = posters.since.sorted { $0.value < $1.value }.map(\.key)
        rights.readers = readers.sorted { $0.value < $1.value }.map(\.key)
        return rights
    }
}
