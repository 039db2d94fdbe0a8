import BlogIndexing
import BlogModel
import BlogStore
import Localization
import RecordCoding
import TupleSpace

/// A group that can be brought back, as an admin or an operator sees it.
package struct DeletedGroup: Equatable, Sendable {
    package let id: GroupID
    /// Nil for an admin who was an outsider to this private group.
    package let title: String?
    package let time: WallTime
    /// Nil if the activity log has lost the entry.
    package let deleter: AccountName?
}

/// Keeps the people of a deleted group for `GroupLimits.keptDays`, and brings the group back.
///
/// One transaction deletes a group or brings it back. A large group's people need further transactions, each of which moves some people between
/// their rights and a `KeptMember`. So `settle` can finish the work after a stop. Pins give no right, and stay in place until the time is over.
package struct DeletedGroups: BlogService {
    package let database: BlogDatabase

    private static let marks = [GroupMark.owner, .askedBack, .unconfirmed]
    /// How often a request tries to move people, before it leaves them to the background job.
    private static let attempts = 3

    // MARK: - For admins

    /// The newest deletion comes first.
    package func all(for actor: Administrator) async throws -> [DeletedGroup] {
        try actor.require(.admin)
        var groups: [DeletedGroup] = []
        for stored in try await server.readAllPages(KeptGroup.template(), from: BlogSpaces.settings).reversed() {
            guard let kept = KeptGroup(stored.tuple.fields), !kept.isReturning else { continue }
            let entries = AuditRecord.layout.template([
                .what: .string("group"), .about: .string(kept.id.text), .detail: .string("deleted"),
            ])
            let entry = try await database.readAll(entries, from: BlogSpaces.audit).last.flatMap(AuditRecord.init)
            groups.append(
                DeletedGroup(
                    id: kept.id, title: knowsTitle(actor, of: kept) ? kept.title : nil,
                    time: clock.time(of: stored.id), deleter: entry?.who))
        }
        return groups
    }

    private func knowsTitle(_ actor: Administrator, of kept: KeptGroup) -> Bool {
        guard case .user(let user) = actor, !kept.wasOpen, !kept.id.isHashtag else { return true }
        return index.read { $0.topicRights[kept.id.topic]?.lastMembers.contains(user.name) == true }
    }

    /// The admin gets no right in the group by this.
    package func bringBack(_ id: GroupID, by actor: Administrator) async throws {
        try actor.require(.admin)
        guard var kept = try await record(of: id), !kept.isReturning else { throw Self.notKept }
        try await settle(id)
        if !id.isHashtag { try await GroupService(database: database).checkRoomForGroup() }
        let people = try await keptPeople(of: id)
        let group = try await database.topicState(id)
        guard group.isDeleted, Self.holders(in: group).isEmpty else { throw BlogError.justChanged }
        let returns = try await parts(toReadmit: people, to: group, titled: kept.title)
        let steps = GroupSteps(group)
        guard kept.wasOpen || id.isHashtag || people.contains(where: { $0.kept.tags.contains(TopicRight.reader) })
        else {
            throw BlogError(.invalid, "This group has no members left, so nobody could find it.")
        }
        var opening: [Transaction.Step] = [.take(space: BlogSpaces.settings, .init(exactly: kept.fields))]
        kept.isReturning = true
        opening += [kept.written, .auditEntry("group", actor.name, id.text, "brought back")]
        opening += steps.set(
            GroupProfile(title: kept.title, description: kept.description, names: group.profile?.names ?? []))
        opening += steps.set(.deleted, nil, false)
        if kept.wasOpen { opening += steps.set(TopicRight.isPrivate, nil, false) }
        if !kept.wasRestricted { opening += steps.set(TopicRight.restricted, nil, false) }
        do {
            // An owner returns with the group, or it would pass to an heir.
            try await database.commit(opening + (returns.first ?? []), byAdmin: actor)
        } catch let failure as Failure where failure.code == .statementFailed { throw BlogError.justChanged }
        try await settle(id)
    }

    // MARK: - Finishing a deletion or a return

    /// The groups for which `settle` has work.
    package func unsettled() async throws -> [GroupID] {
        let kept = try await database.readAll(KeptGroup.template(), from: BlogSpaces.settings)
            .compactMap { KeptGroup($0.tuple.fields) }
        let ids = Set(kept.map(\.id))
        let deleted = index.read { state in
            state.topicRights.all.filter { group in
                guard group.isDeleted else { return false }
                return !Self.holders(in: group).isEmpty
                    || !ids.contains(group.id) && !state.groupNews.pins(in: group.id).isEmpty
            }.map(\.id)
        }
        return deleted + kept.filter(\.isReturning).map(\.id)
    }

    /// Takes the remaining rights in a deleted group, or returns those of a group that is back. Each transaction checks the present state.
    package func settle(_ id: GroupID) async throws {
        for _ in 0..<Self.attempts {
            do {
                // Read the kept people first. A step then fails if another server moves somebody while the group is read.
                let (kept, people) = (try await record(of: id), try await keptPeople(of: id))
                let group = try await database.topicState(id)
                let work =
                    group.isDeleted
                    ? try await parts(toEmpty: group, isKept: kept != nil, beside: people)
                    : try await parts(toReadmit: people, to: group, titled: group.label.title)
                        + [[KeptGroup.removal(of: id)]]
                var checks = [GroupSteps(group).require(.deleted, nil, group.isDeleted)]
                if kept == nil { checks.append(.absent(space: BlogSpaces.settings, .init(KeptGroup.template(of: id)))) }
                for batch in work.joined(upTo: Limits.steps - checks.count) {
                    try await database.commit(BlogTransaction(checks + batch))
                }
                return
            } catch let failure as Failure where failure.code == .statementFailed { continue }
        }
    }

    /// - Parameter known: the people who are kept already.
    private func parts(toEmpty group: TopicState, isKept: Bool, beside known: [Person]) async throws
        -> [[Transaction.Step]]
    {
        let (steps, known, deleted) = (GroupSteps(group), Set(known.map(\.kept.name)), try await deletedAccounts())
        let moves = Self.holders(in: group).map { name -> [Transaction.Step] in
            let rights = [(TopicRight.reader, group.members), (TopicRight.poster, group.posters)]
                .filter { $0.1.contains(name) }.map(\.0)
            let marks = Self.marks.filter { group[$0].contains(name) }
            let removals = rights.flatMap { steps.set($0, name, false) } + marks.flatMap { steps.set($0, name, false) }
            guard isKept, !deleted.contains(name) else { return removals }
            let former = KeptMember.template(in: group.id, of: name)
            let replacement: Transaction.Step =
                known.contains(name)
                ? .take(space: BlogSpaces.settings, .init(former)) : .absent(space: BlogSpaces.settings, .init(former))
            let kept = KeptMember(name, in: group.id, tags: rights + marks.map(\.rawValue))
            return removals + [Self.requireNotDeleted(name), replacement, kept.written]
        }
        guard !isKept else { return moves }
        let pin = Transaction.Step.takeIfAny(space: BlogSpaces.settings, .init(GroupPin.template(in: group.id)))
        return moves + [Array(repeating: pin, count: GroupLimits.pins)]
    }

    /// One part for each person. Those who return come first, beginning with the owners.
    private func parts(toReadmit people: [Person], to group: TopicState, titled title: String) async throws
        -> [[Transaction.Step]]
    {
        let (steps, deleted) = (GroupSteps(group), try await deletedAccounts())
        var (owners, members, others) = ([[Transaction.Step]](), [[Transaction.Step]](), [[Transaction.Step]]())
        for (id, kept) in people {
            let name = kept.name
            var part = [
                Transaction.Step.take(space: BlogSpaces.settings, .init(KeptMember.template(in: group.id, of: name)))
            ]
            let hasChanged = [group.members, group[.left], group[.removed]].contains { $0.since[name] ?? .zero > id }
            guard !hasChanged, !deleted.contains(name) else {
                others.append(part)
                continue
            }
            part.append(Self.requireNotDeleted(name))
            part += [GroupMark.left, .removed].map { steps.require($0, name, group[$0].contains(name)) }
            let isMember = kept.tags.contains(TopicRight.reader)
            if isMember, try await !GroupService(database: database).hasRoomForGroup(name) {
                // The member can join after leaving another group.
                others.append(
                    part + steps.set(.askedBack, name, true)
                        + GroupWelcome.steps(for: name, in: group.id, by: .operator(name)))
                continue
            }
            part += [TopicRight.reader, TopicRight.poster].filter(kept.tags.contains).flatMap {
                steps.set($0, name, true)
            }
            part += Self.marks.filter { kept.tags.contains($0.rawValue) }.flatMap { steps.set($0, name, true) }
            if isMember { part += AccountEvent.groupIsBack.steps(toTell: name, key: id, title) }
            if isMember, kept.tags.contains(GroupMark.owner.rawValue) {
                owners.append(part)
            } else {
                members.append(part)
            }
        }
        return owners + members + others
    }

    // MARK: - Reading

    private typealias Person = (id: TupleID, kept: KeptMember)

    private func record(of id: GroupID) async throws -> KeptGroup? {
        try await server.readAllPages(KeptGroup.template(of: id), from: BlogSpaces.settings).first
            .flatMap { KeptGroup($0.tuple.fields) }
    }

    private func keptPeople(of id: GroupID) async throws -> [Person] {
        try await server.readAllPages(KeptMember.template(in: id), from: BlogSpaces.settings).compactMap { stored in
            KeptMember(stored.tuple.fields).map { (stored.id, $0) }
        }
    }

    /// The people who have a tuple that a deleted group must lose. The longest-standing member comes first.
    private static func holders(in group: TopicState) -> [AccountName] {
        let others = Set(marks.flatMap { group[$0].names }).union(group.posters.names)
        return group.readers.sorted { $0.value < $1.value }.map(\.key)
            + others.subtracting(group.members.names).sorted()
    }

    /// The deletion of their tuples may be in progress, and would miss a tuple that moves meanwhile.
    private func deletedAccounts() async throws -> Set<AccountName> {
        let template = Account.layout.template([.standing: .string(Account.Standing.deleted.rawValue)])
        return Set(try await database.readAll(template, from: BlogSpaces.accounts).compactMap(Account.init).map(\.name))
    }

    private static func requireNotDeleted(_ name: AccountName) -> Transaction.Step {
        let template = Account.layout.template([
            .key: .string(name.key), .name: .name(name), .standing: .string(Account.Standing.deleted.rawValue),
        ])
        return .absent(space: BlogSpaces.accounts, .init(template))
    }

    private static let notKept = BlogError(.notFound, "This group is back already, or is no longer kept.")
}

extension GroupService {
    package var deleted: DeletedGroups { DeletedGroups(database: database) }
}
