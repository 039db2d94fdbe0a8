import BlogIndexing
import BlogModel
import BlogStore
import TupleSpace

/// Takes people who have left the site out of their groups, and puts them back as ordinary members when they return.
///
/// The account's standing alone ends the access. Groups follow in further transactions, each of which checks that standing,
/// so any server can finish the work after a stop or a restore.
package struct GroupDepartures: BlogService {
    package let database: BlogDatabase

    package var isDue: Bool { !unsettled.isEmpty }

    package func settle() async throws {
        for (name, id) in unsettled {
            // An earlier round may have passed this group on.
            try await database.catchUp(.local)
            guard let (account, group) = index.read({ Self.find(name, id, in: $0) }) else { continue }
            let work =
                account.standing == .left ? dismissal(of: name, from: group) : try await entry(of: name, to: group)
            guard !work.isEmpty else { continue }
            let checks = [
                .read(space: BlogSpaces.accounts, .init(exactly: account.fields)),
                GroupSteps(group).require(.deleted, nil, false),
            ]
            try await database.commitUnlessChanged(BlogTransaction(checks + work))
        }
    }

    private var unsettled: [(name: AccountName, group: GroupID)] {
        index.read { state in
            let leaving = state.accounts.formerMembers.flatMap { name in state.groups.ids(of: name).map { (name, $0) } }
            let returning = state.topicRights.all.filter(\.isGroup).flatMap { group in
                group[.departed].names.filter(state.accounts.isActive).map { ($0, group.id) }
            }
            return leaving + returning
        }
    }

    private static func find(_ name: AccountName, _ id: GroupID, in state: BlogIndex.State) -> (Account, TopicState)? {
        guard let account = state.accounts[name.key], account.standing.isShown, let group = state.groups[id] else {
            return nil
        }
        return (account, group)
    }

    /// A private topic keeps its posters, because it shows only their posts.
    private func dismissal(of name: AccountName, from group: TopicState) -> [Transaction.Step] {
        guard group.isMember(name) else { return [] }
        let steps = GroupSteps(group)
        return [GroupMark.left, .removed].map { steps.require($0, name, group[$0].contains(name)) }
            + steps.dismiss(name, as: .departed, withPosting: false)
            + GroupSuccession(database: database).steps(in: group, after: name)
    }

    private func entry(of name: AccountName, to group: TopicState) async throws -> [Transaction.Step] {
        let steps = GroupSteps(group)
        let mark = Transaction.Step.take(
            space: BlogSpaces.topics, .init(exactly: GroupMark.departed.fields(group.id, name)))
        // An owner or the person has decided in the meantime.
        guard ![group.members, group[.left], group[.removed]].contains(where: { $0.contains(name) }) else {
            return [mark]
        }
        let checks = [mark] + [GroupMark.left, .removed].map { steps.require($0, name, false) }
        let hasRoom = try await GroupService(database: database).hasRoomForGroup(name)
        guard group.id == .everybody || hasRoom && group.readers.count < GroupLimits.members else {
            return checks + steps.set(.askedBack, name, true)
                + GroupWelcome.steps(for: name, in: group.id, by: .operator(name))
        }
        return checks + steps.admit(name, withPosting: false)
    }
}

extension GroupService {
    package var departures: GroupDepartures { GroupDepartures(database: database) }
}
