import BlogIndexing
import BlogModel
import TupleSpace

/// Gives a group without owners to its longest-standing member, and tells them.
package struct GroupSuccession: BlogService {
    package let database: BlogDatabase

    package init(database: BlogDatabase) { self.database = database }

    /// Empty if the group keeps an owner.
    /// - Parameter leaver: somebody whom earlier steps of the transaction dismiss.
    package func steps(in group: TopicState, after leaver: AccountName? = nil) -> [Transaction.Step] {
        guard leaver.map(group.owners.contains) ?? true,
            let heir = group.heir(after: leaver), let membership = group.readers[heir]
        else { return [] }
        let steps = GroupSteps(group)
        // A restore can leave the mark of an owner who is no member.
        var all = group[.owner].names.filter { $0 != leaver }.flatMap {
            [steps.require(TopicRight.reader, $0, false)] + steps.set(.owner, $0, false)
        }
        all.append(
            .absent(space: BlogSpaces.topics, .init(TopicRight.grants(GroupMark.owner.rawValue, in: group.id.topic))))
        all += [steps.require(.deleted, nil, false), steps.require(TopicRight.reader, heir, true)]
        return all + steps.setOwner(heir, true)
            + AccountEvent.inheritedGroup.steps(toTell: heir, key: membership, group.label.title)
    }

    package var isDue: Bool { !orphans.isEmpty }

    /// Writes the successions that follow from a deleted account, a restore, or release 0.4.0. Each transaction checks the present state.
    package func settle() async throws {
        // Another server may have removed the last owner.
        try await database.catchUp(.local)
        for group in orphans { try await database.commitUnlessChanged(BlogTransaction(steps(in: group))) }
    }

    private var orphans: [TopicState] {
        index.read { state in
            state.topicRights.all.filter { group in
                group.isGroup && group.heir().flatMap { state.accounts[$0.key] } != nil
            }
        }
    }
}
