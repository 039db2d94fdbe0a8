import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import Localization
import RecordCoding
import TupleSpace

/// Creates, changes and deletes groups, and decides who is in them.
package struct GroupService: BlogService {
    package let database: BlogDatabase

    package init(database: BlogDatabase) { self.database = database }

    // MARK: - Creating

    package func membersMayCreate() async throws -> Bool {
        try await !database.readAll(Template(exactly: GroupCreation.byMembers), from: BlogSpaces.settings).isEmpty
    }

    package func setMembersMayCreate(_ isAllowed: Bool, by actor: Administrator) async throws {
        try actor.require(.admin)
        let template = Template(exactly: GroupCreation.byMembers)
        let found = try await server.count(template, in: BlogSpaces.settings, consistency: .linearizable).count
        guard isAllowed != (found > 0) else { return }
        var steps: [Transaction.Step] = [.takeIfAny(space: BlogSpaces.settings, .init(template))]
        if isAllowed { steps.append(.write(GroupCreation.byMembers, to: BlogSpaces.settings)) }
        steps.append(
            .auditEntry("group creation", actor.name, "", isAllowed ? "members" : "admins"))
        try await database.commit(steps, byAdmin: actor)
    }

    package func mayCreate(_ user: SignedInUser) async throws -> Bool {
        user.role == .admin ? true : try await membersMayCreate()
    }

    /// - Parameter owner: the first member, if an operator creates the group.
    package func create(_ settings: GroupSettings, owner: AccountName? = nil, by actor: Administrator) async throws
        -> GroupID
    {
        let founder = try await founder(owner, for: actor)
        let group = TopicState(.random())
        let profile = try Self.profile(settings, of: group)
        try await checkRoomForGroup()
        try await checkRoom(for: [founder], in: group)
        let steps = GroupSteps(group)
        let parts = [
            steps.set(TopicRight.isPrivate, nil, !settings.isOpen), steps.set(TopicRight.restricted, nil, true),
            steps.set(.onlyOwnersPost, nil, settings.onlyOwnersPost), steps.set(profile), steps.admit(founder),
            steps.setOwner(founder, true), steps.set(.founder, founder, true),
        ]
        try await database.commit(BlogTransaction(by: actor, atLeast: .user, parts.flatMap { $0 }))
        return group.id
    }

    private func founder(_ owner: AccountName?, for actor: Administrator) async throws -> AccountName {
        guard case .user(let user) = actor else {
            guard let owner else { throw Self.needsOwner }
            return try await newcomer(owner)
        }
        guard user.role != .admin else { return user.name }
        try await database.catchUp(.linearizable)
        guard try await membersMayCreate() else { throw BlogError.needs(.admin) }
        try refuseIfLimited(user)
        guard
            try await count(TopicRight.grants(GroupMark.founder.rawValue, to: user.name)) < GroupLimits.foundedPerMember
        else {
            throw BlogError(
                .invalid,
                "You can create at most \(GroupLimits.foundedPerMember) groups. Ask an admin to create this one.")
        }
        return user.name
    }

    // MARK: - Changing and deleting

    package func change(_ id: GroupID, to new: GroupSettings, by actor: Administrator) async throws {
        let change = try await GroupChange(managing: id, by: actor, in: database)
        let (group, steps, old) = (change.group, change.steps, change.group.settings)
        var new = new
        if id == .everybody { (new.title, new.isOpen) = (old.title, true) }
        guard old.isOpen || !new.isOpen else { throw BlogError.staysPrivate }
        var last = steps.set(try Self.profile(new, of: group))
        if old.isOpen, !new.isOpen { last += steps.set(TopicRight.isPrivate, nil, true) }
        var posters: [[Transaction.Step]] = []
        if old.onlyOwnersPost != new.onlyOwnersPost {
            last += steps.set(.onlyOwnersPost, nil, new.onlyOwnersPost)
            if id.isHashtag {
                let wanted =
                    new.onlyOwnersPost ? Set(group.owners) : Set(group.members.names).union(group.posters.names)
                posters = wanted.symmetricDifference(group.posters.names).map {
                    steps.set(TopicRight.poster, $0, wanted.contains($0))
                }
                last += steps.set(TopicRight.restricted, nil, true)
            }
        }
        let hasNewName = !group.label.keys.contains(GroupWord.key(GroupWord.name(ofTitle: new.plainTitle)))
        let marks = group.members.names.filter { hasNewName && needsConfirmation(actor) && $0 != actor.name }.map {
            steps.set(.unconfirmed, $0, true)
        }
        try await change.commit(marks + posters + [last], "changed")
    }

    /// The posts stay, for their authors alone. `DeletedGroups` can undo this.
    package func delete(_ id: GroupID, by actor: Administrator) async throws {
        let change = try await managingPeople(of: id, by: actor)
        var steps = [KeptGroup(change.group).written]
        // Admins need to know whom to ask before they bring a group back.
        if !change.isAudited { steps.append(.auditEntry("group", actor.name, id.text, "deleted")) }
        try await delete(change, with: steps)
    }

    private func delete(_ change: GroupChange, with first: [Transaction.Step]) async throws {
        let (group, steps) = (change.group, change.steps)
        let unmarked = group.members.names.filter { !group[.joined].contains($0) }
        var last = [KeptGroup.removal(of: group.id)] + first
        last += steps.set(GroupProfile(title: "", description: "", names: group.profile?.names ?? []))
        if !group.isPrivate { last += steps.set(TopicRight.isPrivate, nil, true) }
        last += steps.set(TopicRight.restricted, nil, true) + steps.set(.deleted, nil, true)
        try await change.commit(unmarked.map { steps.set(.joined, $0, true) } + [last], "deleted", isEssential: true)
        try await deleted.settle(group.id)
    }

    private static func profile(_ settings: GroupSettings, of group: TopicState) throws(BlogError) -> GroupProfile {
        let isNewTitle = !group.isGroup || settings.title != group.label.title
        if let problem = (isNewTitle ? settings.titleProblem : nil) ?? settings.descriptionProblem { throw problem }
        let name = GroupWord.name(ofTitle: settings.plainTitle)
        guard !isNewTitle || !GroupLabel(id: .everybody).keys.contains(GroupWord.key(name)) else {
            throw .reservedGroupTitle
        }
        let names = [name] + (group.profile?.names ?? []).filter { $0 != name }
        guard names.count <= GroupLimits.names else {
            throw BlogError(
                .invalid, "A group can have at most \(GroupLimits.names) titles over time. Choose an earlier one.")
        }
        return GroupProfile(title: settings.plainTitle, description: settings.plainDescription, names: names)
    }

    // MARK: - Members

    /// - Returns: the people who had left. They are only asked back, and decide themselves.
    @discardableResult
    package func add(_ names: [AccountName], to id: GroupID, by actor: Administrator) async throws -> [AccountName] {
        let change = try await managingPeople(of: id, by: actor)
        let (group, steps) = (change.group, change.steps)
        guard names.count <= GroupLimits.addedAtOnce else {
            throw BlogError(.invalid, "Add at most \(GroupLimits.addedAtOnce) people at once.")
        }
        var people: [AccountName] = []
        for typed in names {
            let name = try await newcomer(typed)
            guard !group.isMember(name), !people.contains(name) else { continue }
            if case .user(let user) = actor {
                try refuseIfLimited(user)
                guard !index.read({ $0.blocks.areApart(user.name, name) }) else {
                    throw BlogError(.invalid, "You cannot add @\(name). Leave that name out.")
                }
            }
            people.append(name)
        }
        let (asked, added) = (people.filter(group[.left].contains), people.filter { !group[.left].contains($0) })
        try await checkRoom(for: added, in: group)
        let isByMember = needsConfirmation(actor)
        let parts = added.map {
            [steps.require(.left, $0, false)] + steps.admit($0) + steps.set(.unconfirmed, $0, isByMember)
                + GroupWelcome.steps(for: $0, in: id, by: actor)
        }
        let requests = asked.filter { !group[.askedBack].contains($0) }.map {
            steps.set(.askedBack, $0, true) + GroupWelcome.steps(for: $0, in: id, by: actor)
        }
        try await change.commit(parts + requests, "added members")
        return asked
    }

    /// Also withdraws the offer to somebody who was asked back.
    /// - Returns: whether a link to the group has ended, because the person may know it.
    @discardableResult
    package func remove(_ name: AccountName, from id: GroupID, by actor: Administrator) async throws -> Bool {
        let change = try await managingPeople(of: id, by: actor)
        let name = try await account(name).name
        if case .user(let user) = actor, user.name == name {
            try await leave(id, as: user)
            return false
        }
        guard change.group.isKnown(to: name) else { throw Self.isNoMember(name) }
        return try await change.remove(name)
    }

    package func setOwner(_ name: AccountName, _ isOwner: Bool, of id: GroupID, by actor: Administrator) async throws {
        var change = try await managingPeople(of: id, by: actor)
        let (group, steps, name) = (change.group, change.steps, try await account(name).name)
        guard group.isMember(name) else { throw Self.isNoMember(name) }
        guard isOwner || group.owners != [name] else { throw Self.needsOwner }
        // An heir whose succession is not written yet would lose the group to the new owner.
        var all = group.owners.filter { !group[.owner].contains($0) }.flatMap { steps.setOwner($0, true) }
        all += steps.keepPrivate
        all += [steps.require(TopicRight.reader, name, true)] + steps.setOwner(name, isOwner)
        if !isOwner, name == actor.name { change.resign() }
        try await change.commit([all], "changed owners")
    }

    package func join(_ id: GroupID, as user: SignedInUser) async throws {
        let change = try await GroupChange(of: id, by: .user(user), in: database)
        let (group, steps, name) = (change.group, change.steps, user.name)
        guard !group.isMember(name) else { return }
        guard group.mayJoin(name) else { throw BlogError(.notAllowed, "Ask an owner to add you to this group.") }
        if id != .everybody { try await checkRoom(for: [name], in: group) }
        let right =
            group[.askedBack].contains(name)
            ? steps.require(.askedBack, name, true) : steps.require(.removed, name, false)
        try await change.commit([[right] + steps.admit(name)], "joined")
    }

    /// Also declines an offer to come back. A private group ends for good with its last member, because nobody could find it again.
    package func leave(_ id: GroupID, as user: SignedInUser) async throws {
        let change = try await GroupChange(of: id, by: .user(user), in: database)
        let (group, name) = (change.group, user.name)
        guard group.isMember(name) || group[.askedBack].contains(name) else { return }
        let steps = change.dismiss(name, as: .left)
        guard group.isPrivate, !id.isHashtag, group.members.names.elementsEqual([name]) else {
            return try await change.commit([steps], "left", isEssential: true)
        }
        let isEmpty = Transaction.Step.absent(
            space: BlogSpaces.topics, .init(TopicRight.grants(TopicRight.reader, in: id.topic)))
        try await delete(change, with: steps + [isEmpty])
    }

    // MARK: - Checks

    private func managingPeople(of id: GroupID, by actor: Administrator) async throws -> GroupChange {
        guard id != .everybody else {
            throw BlogError(
                .invalid, "This group is for all members of the site, and the admins own it. That cannot be changed.")
        }
        return try await GroupChange(managing: id, by: actor, in: database)
    }

    /// See `GroupMark.unconfirmed`.
    private func needsConfirmation(_ actor: Administrator) -> Bool {
        guard case .user(let user) = actor else { return false }
        return user.account.role != .admin
    }

    private func checkRoom(for names: [AccountName], in group: TopicState) async throws {
        guard group.readers.count + names.count <= GroupLimits.members else {
            throw BlogError(.invalid, "A group can have at most \(GroupLimits.members) members.")
        }
        for name in names {
            guard try await hasRoomForGroup(name) else {
                throw BlogError(
                    .invalid, "@\(name) is in \(GroupLimits.groupsPerMember) groups, and must leave one first.")
            }
        }
    }

    func hasRoomForGroup(_ name: AccountName) async throws -> Bool {
        var groups = index.readIfPresent { $0.groups.ids(of: name).count { $0 != .everybody } }
        if groups == nil { groups = try await count(TopicRight.grants(TopicRight.reader, to: name)) }
        return groups ?? 0 < GroupLimits.groupsPerMember
    }

    func checkRoomForGroup() async throws {
        let deleted = try await count(TopicRight.limits(GroupMark.deleted.rawValue))
        guard try await count(GroupProfile.layout.template()) - deleted < GroupLimits.groups else {
            throw BlogError(.invalid, "A site can have at most \(GroupLimits.groups) groups. Delete one first.")
        }
    }

    /// A group would let a limited account reach people who do not follow it.
    private func refuseIfLimited(_ user: SignedInUser) throws(BlogError) {
        guard index.read({ $0.moderation.isLimited(user.name) }) else { return }
        throw BlogError(.notAllowed, "While your account is limited, you cannot create groups or add people.")
    }

    private func account(_ name: AccountName) async throws -> Account {
        if let known = index.readIfPresent({ $0.accounts[name.key] }) { return known }
        guard let account = try await database.currentAccount(name) else {
            throw BlogError(.invalid, "There is no account \(name).")
        }
        return account
    }

    /// The name of somebody who is to become a member.
    private func newcomer(_ name: AccountName) async throws -> AccountName {
        let account = try await account(name)
        guard account.standing != .left else { throw BlogError.hasLeft(account.name) }
        return account.name
    }

    private func count(_ template: Template) async throws -> Int {
        Int(try await server.count(template, in: BlogSpaces.topics, consistency: .local).count)
    }

    private static let needsOwner = BlogError(.invalid, "A group needs an owner. Name one first.")
    private static func isNoMember(_ name: AccountName) -> BlogError {
        BlogError(.invalid, "@\(name) is not in this group.")
    }
}
