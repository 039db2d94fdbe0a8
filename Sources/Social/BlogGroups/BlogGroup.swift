import BlogModel

/// A group as one person sees it.
package struct BlogGroup: Equatable, Sendable {
    package let label: GroupLabel
    package let settings: GroupSettings
    /// What this person types to post there, with its sign.
    package let name: String
    package let memberCount: Int
    package let isMember: Bool
    package let isOwner: Bool
    package let mayManage: Bool
    package let mayRead: Bool
    package let mayPost: Bool
    package let mayJoin: Bool

    package var id: GroupID { label.id }
    package var title: String { label.title }

    /// - Parameters:
    ///   - user: nil for an operator.
    ///   - accounts: the number of the site's accounts.
    init(_ group: TopicState, for user: SignedInUser?, names: GroupNames, accounts: Int) {
        label = group.label
        settings = group.settings
        name = names.address(of: group)
        memberCount =
            group.id == .everybody
            ? max(0, accounts - group[.left].names.count - group[.departed].names.count) : group.readers.count
        isMember = user.map { group.isMember($0.name) } ?? false
        isOwner = user.map { group.isOwner($0.account) } ?? false
        mayManage = user.map(group.mayManage) ?? true
        mayRead = group.mayRead(user?.name)
        mayPost = user.map(group.mayPost) ?? false
        mayJoin = user.map { group.mayJoin($0.name) } ?? false
    }
}

package struct GroupMember: Equatable, Sendable {
    package let account: Account
    package let isOwner: Bool
}

extension TopicState {
    /// Whether somebody may know that the group exists.
    func isVisible(to user: SignedInUser) -> Bool {
        isGroup && (mayRead(user.name) || mayJoin(user.name) || mayManage(user))
    }

    func mayJoin(_ name: AccountName) -> Bool {
        !isMember(name) && (self[.askedBack].contains(name) || isOpen && !self[.removed].contains(name))
    }
}
