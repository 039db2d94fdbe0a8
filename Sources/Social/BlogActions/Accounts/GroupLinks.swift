import Base64Coding
import BlogIndexing
import BlogModel
import BlogStore
import Localization
import Sodium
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
            if accounts.isGood(link) { link.code = Self.code(seed, secret) }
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
        let seed = Secret(prefix: "").text
        var link = Invitation(places: Invitation.placeLimit, groups: [id])
        link.seed = seed
        link.digest = Secret.digest(Self.code(seed, try await database.currentSecret())).text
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

    // MARK: - After a removal

    /// The links that somebody who was removed, or has left the site, may still have and could use under another name:
    /// the group's own, and invitations to it that have been used.
    private func links(knownToRemovedMembersOf group: TopicState) async throws -> [Invitation] {
        let removals = [GroupMark.removed, .departed].flatMap { group[$0].since.values }
        guard let removal = removals.max() else { return [] }
        var found: [Invitation] = []
        for link in try await accounts.invitations(madeBy: nil)
        where link.groups.contains(group.id) && link.id < removal && !link.isUsedUp
            && (link.seed != nil || link.used > 0)
        {
            let host = link.isByOperator ? nil : try await database.currentAccount(link.host)
            if host?.mayHost(link) != false, InvitedGroups.mayName(group, host: host) { found.append(link) }
        }
        return found
    }

    /// Whether such a link still works, if the user may end it.
    package func areKnownToRemovedMembers(of id: GroupID, for user: SignedInUser) async throws -> Bool {
        guard let group = index.read({ $0.groups[id] }), group.mayManage(user) else { return false }
        return try await !links(knownToRemovedMembersOf: group).isEmpty
    }

    /// The same for an operator, who has no index.
    package func areKnownToRemovedMembers(of id: GroupID) async throws -> Bool {
        try await !links(knownToRemovedMembersOf: database.topicState(id)).isEmpty
    }

    /// Ends those links. An invitation loses only this group, because its maker may need it for others.
    package func endLinks(knownToRemovedMembersOf id: GroupID, by user: SignedInUser) async throws {
        for var link in try await links(knownToRemovedMembersOf: checkRight(of: user, to: id)) {
            var transaction = BlogTransaction(for: user).essential
            if link.seed == nil {
                let former = Template(exactly: link.fields)
                link.groups.removeAll { $0 == id }
                transaction.replace(former, in: BlogSpaces.invitations, with: link.fields)
            } else {
                transaction.add(Self.removal(of: link))
            }
            do {
                try await database.commit(transaction)
            } catch let failure as Failure where failure.code == .statementFailed { throw BlogError.justChanged }
        }
    }

    @discardableResult
    private func checkRight(of user: SignedInUser, to id: GroupID) async throws -> TopicState {
        try await database.catchUp(.linearizable)
        guard id != .everybody, let group = index.read({ $0.groups[id] }), group.mayManage(user) else {
            throw BlogError(.notAllowed, "Only the group’s owners can do that.")
        }
        return group
    }

    private static func removal(of link: Invitation) -> Transaction.Step {
        .takeIfAny(space: BlogSpaces.invitations, .init(Invitation.template(4, digest: link.digest)))
    }

    private static func code(_ seed: String, _ secret: [UInt8]) -> String {
        Base64URL.encode(SHA256.authenticationCode(of: Array("group link:\(seed)".utf8), key: secret))
    }
}

extension AccountService {
    package var groupLinks: GroupLinks { GroupLinks(database: database, accounts: self) }
}
