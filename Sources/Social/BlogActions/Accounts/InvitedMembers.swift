import BlogIndexing
import BlogModel
import BlogStore
import Localization
import TupleSpace

/// Lets people who already have an account join the groups of an invitation. That uses one of its places, so a link for
/// one person admits one person. It never gives them the invitation's role.
package struct InvitedMembers: BlogService {
    /// The groups of an invitation, as one member finds them.
    package struct Offer: Sendable {
        package var joined: [GroupLabel] = []
        package var joinable: [TopicState] = []
        /// Why the member cannot join the other groups; nil if there are none.
        package var problem: BlogError?
    }

    package let database: BlogDatabase
    let accounts: AccountService

    package func offer(of invitation: Invitation, to name: AccountName) -> Offer {
        index.read { state in
            var offer = Offer()
            for id in invitation.groups {
                let group = state.groups[id]
                if let group, group.isMember(name) {
                    offer.joined.append(group.label)
                } else if invitation.isUsedUp {
                    offer.problem = invitation.usedUpError
                } else if let group, InvitedGroups.admits(group, by: invitation, in: state),
                    !group[.removed].contains(name), group.isOpen || !state.blocks.areApart(invitation.host, name)
                {
                    offer.joinable.append(group)
                } else {
                    offer.problem = BlogError(
                        .notAllowed, "This link names a group that you cannot join. Ask the person who sent it.")
                }
            }
            return offer
        }
    }

    /// - Returns: the invitation's groups in which the user is now.
    package func join(by code: String, as user: SignedInUser) async throws -> [GroupID] {
        // Other people may use the same invitation at this moment.
        for _ in 0..<AccountService.entranceTries {
            var (invitation, fields) = try await accounts.storedInvitation(code)
            let offer = offer(of: invitation, to: user.name)
            let ids = offer.joinable.map(\.id) + offer.joined.map(\.id)
            if ids.isEmpty, let problem = offer.problem { throw problem }
            guard !offer.joinable.isEmpty else { return ids }
            let own = index.read { $0.groups.ids(of: user.name).count { $0 != .everybody } }
            guard own + offer.joinable.count <= GroupLimits.groupsPerMember else {
                throw BlogError(
                    .invalid, "You can be in at most \(GroupLimits.groupsPerMember) groups. Leave one first.")
            }
            invitation.used += 1
            var transaction = try BlogTransaction(for: user, atLeast: .user)
            transaction.replace(Template(exactly: fields), in: BlogSpaces.invitations, with: invitation.fields)
            transaction.add(contentsOf: offer.joinable.map { GroupSteps($0).require(.removed, user.name, false) })
            transaction.add(contentsOf: accounts.invitedGroups.steps(toAdmit: user.name, to: offer.joinable))
            do {
                try await database.commit(transaction)
                return ids
            } catch let failure as Failure where failure.code == .statementFailed { continue }
        }
        throw BlogError.justChanged
    }
}

extension AccountService {
    package var invitedMembers: InvitedMembers { InvitedMembers(database: database, accounts: self) }
}
