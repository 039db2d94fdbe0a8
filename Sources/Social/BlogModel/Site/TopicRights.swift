package struct TopicRights: Equatable, Sendable {
    /// Whether only posters may post.
    package var isRestricted = false
    /// Whether only readers may read.
    package var isPrivate = false
    package var posters: [AccountName] = []
    package var readers: [AccountName] = []

    package init() {}

    package func mayPost(_ user: SignedInUser) -> Bool {
        !isRestricted || user.role == .admin || posters.contains(user.name)
    }
}

package enum TopicChange: Equatable, Sendable {
    case restricted(Bool)
    case isPrivate(Bool)
    case poster(AccountName, Bool)
    case reader(AccountName, Bool)
}
