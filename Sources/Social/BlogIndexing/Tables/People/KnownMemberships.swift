import BlogModel
import TupleSpace

/// Remembers the groups of readers, because each page needs them. Any change of a group, an account, a `GroupChoice` or a group's `SeenMarker` must clear it.
final class KnownMemberships: IndexTable {
    struct Membership {
        let group: GroupID
        /// Later posts are news to the member.
        let since: TupleID
        /// All later posts notify the member, whoever wrote them.
        let notifiesSince: TupleID
        var seen: SeenPosts
        let ownership: TopicState.Ownership?
    }

    typealias Memberships = [GroupPostTable.Number: Membership]

    /// The most readers. The table starts again when it is full.
    private static let limit = 5_000

    @exclusivity(unchecked) private var known: [AccountName: Memberships] = [:]

    func memberships(of name: AccountName, or find: () -> Memberships) -> Memberships {
        if let memberships = known[name] { return memberships }
        if known.count >= Self.limit { forgetAll() }
        let memberships = find()
        known[name] = memberships
        return memberships
    }

    func forget(_ name: AccountName) { known[name] = nil }

    /// Each member's first post in a group changes a mark, so most marks must not cost all readers their entries.
    func forget(changedBy row: TopicRight.Row) {
        guard let user = row.user, let mark = GroupMark(rawValue: row.tag) else { return forgetAll() }
        switch mark {
        case .founder, .joined, .left, .removed, .departed, .askedBack, .unconfirmed: forget(AccountName(user))
        // An owner decides whether others inherit the group.
        case .owner, .onlyOwnersPost, .deleted: forgetAll()
        }
    }

    func forgetAll() { known = [:] }
}
