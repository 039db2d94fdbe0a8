/// Somebody who looks after the site: an admin or moderator who is signed in, or an operator with the cluster's file.
package enum Administrator: Sendable {
    case user(SignedInUser)
    case `operator`(AccountName)

    package var name: AccountName {
        switch self {
        case .user(let user): user.name
        case .operator(let name): name
        }
    }

    package func require(_ role: Account.Role) throws(BlogError) {
        if case .user(let user) = self, user.role < role { throw BlogError.needs(role) }
    }
}
