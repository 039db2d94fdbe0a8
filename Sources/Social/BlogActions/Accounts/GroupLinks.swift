import BlogIndexing
import BlogModel
import BlogStore
import Localization
import TupleSpace

/// A group's link: an invitation to that group alone, which all its owners can see and revoke.
package struct GroupLinks: BlogService {
    package static let days = 30

    package let database: BlogDatabase
    let accounts: AccountService

    /// There is at most one, unless two were made at the same moment. A link has its code only while it works.
    package func links(of id: GroupID, for user: SignedInUser) async throws -> [Invitation] {
        try await checkRight(of: user, to: id)
        let secret = try await database.currentSecret()
        return try await accounts.invitations(madeBy: nil).compactMap { found in
            guard let seed = found.seed, found.groups == [id] else { return nil }
            var link = found
            if accounts.isGood(link) { link.code = Invitation.code(of: seed, secret) }
            return link
        }
    }

    /// Keeps a link that still works, because people may already have it.
    package func create(for id: GroupID, by user: SignedInUser) async throws {
        let former = try await links(of: id, for: user)
        guard former.allSatisfy({ $0.code == nil }) else { return }
        guard !index.read({ $0.moderation.isLimited(user.name) }) else {
            throw BlogError(.notAllowed, "While your account is limited, you cannot create groups or add people.")
        }
        try await accounts.checkRoomForInvitation(of: user.name)
        var link = Invitation(linkTo: id, secret: try await database.currentSecret())
        link.host = user.name
        link.end = clock.now + .days(Self.days)
        link.isForMembers = user.role < .moderator
        let steps = former.map(Self.removal) + AccountService.steps(of: link, days: Self.days, by: user.name)
        try await database.commit(BlogTransaction(for: user, atLeast: link.isForMembers ? .user : .moderator, steps))
    }

    package func revoke(for id: GroupID, by user: SignedInUser) async throws {
        for link in try await links(of: id, for: user) {
            try await database.commit(BlogTransaction(for: user, [Self.removal(of: link)]).essential)
        }
    }

    private func checkRight(of user: SignedInUser, to id: GroupID) async throws {
        try await database.catchUp(.linearizable)
        guard id != .everybody, let group = index.read({ $0.groups[id] }), group.mayManage(user) else {
            throw BlogError(.notAllowed, "Only the group’s owners can do that.")
        }
    }

    private static func removal(of link: Invitation) -> Transaction.Step {
        .takeIfAny(space: BlogSpaces.invitations, .init(Invitation.template(4, digest: link.digest)))
    }
}

extension AccountService {
    package var groupLinks: GroupLinks { GroupLinks(database: database, accounts: self) }
}
