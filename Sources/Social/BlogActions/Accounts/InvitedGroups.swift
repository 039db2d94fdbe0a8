import BlogIndexing
import BlogModel
import BlogStore
import ByteCoding
import Localization
import TupleSpace

/// The groups that people join by an invitation. Its host needs the right both when making it and when somebody uses it.
package struct InvitedGroups: BlogService {
    package let database: BlogDatabase

    /// - Parameter host: nil for an operator.
    private static func admits(_ group: TopicState, guestsOf host: Account?) -> Bool {
        group.readers.count < GroupLimits.members && mayName(group, host: host)
    }

    static func mayName(_ group: TopicState, host: Account?) -> Bool {
        guard group.isGroup, group.id != .everybody else { return false }
        guard let host, !group.isOpen else { return true }
        return group.isOwner(host) || host.role == .admin && group.id.isHashtag
    }

    /// The groups that a user's invitation can name, by title.
    package func choices(for host: Account) -> [GroupLabel] {
        index.read { $0.topicRights.all.filter { Self.admits($0, guestsOf: host) }.map(\.label) }
            .sorted { ($0.title.lowercased(), $0.id) < ($1.title.lowercased(), $1.id) }
    }

    /// The groups of an invitation that a reader may know of, and whether newcomers still join each.
    package func shown(of invitation: Invitation, to reader: SignedInUser) -> [(title: String, isJoined: Bool)] {
        index.read { state in
            invitation.groups.compactMap { state.groups[$0] }.filter { $0.mayRead(reader.name) || $0.mayManage(reader) }
                .map { ($0.label.title, Self.admits($0, by: invitation, in: state)) }
        }
    }

    /// This needs no index.
    func check(_ ids: [GroupID], of host: Account?) async throws {
        for id in ids {
            guard Self.admits(try await database.topicState(id), guestsOf: host) else {
                throw BlogError(
                    .invalid, "One of these groups is full or gone, or you cannot add people to it. Leave it out.")
            }
        }
    }

    /// The steps that put a newcomer into an invitation's groups.
    func steps(toAdmit name: AccountName, by invitation: Invitation) -> [Transaction.Step] {
        guard !invitation.groups.isEmpty else { return [] }
        let groups = index.read { state in
            invitation.groups.compactMap { state.groups[$0] }.filter { Self.admits($0, by: invitation, in: state) }
        }
        return steps(toAdmit: name, to: groups)
    }

    /// The same steps tell the groups' owners, because anybody may have got hold of a link.
    func steps(toAdmit name: AccountName, to groups: [TopicState]) -> [Transaction.Step] {
        groups.flatMap { group in
            // Joining again replaces the notice. A stored key has 63 bits.
            var key = StableHash()
            Array("\(name) \(group.id.topic)".utf8).withUnsafeBytes { key.mix($0) }
            let news = Phrase("@\(name) has joined the group \(group.label.title) by a link.")
            let owners = index.read { $0.groups.owners(of: group.id) }.prefix(GroupLimits.toldOfJoining / groups.count)
            return GroupSteps(group).admit(name)
                + owners.flatMap {
                    AccountEvent.groupLink.steps(toTell: $0, key: TupleID(key.value >> 1), saying: news)
                }
        }
    }

    /// A group's link ends with its group, or with its host's right. Other invitations still create accounts then.
    func hasEnded(_ invitation: Invitation) -> Bool {
        guard !invitation.groups.isEmpty else { return false }
        return index.read { state in
            let groups = invitation.groups.compactMap { state.groups[$0] }
            // Somebody who was removed may know the link. Release 0.6.0 did not end such links.
            let isSpoiled =
                invitation.isShared && groups.contains { $0[.removed].since.values.contains { $0 > invitation.id } }
            return isSpoiled
                || invitation.seed != nil && !groups.contains { Self.mayName($0, host: state.author(invitation.host)) }
        }
    }

    static func admits(_ group: TopicState, by invitation: Invitation, in state: BlogIndex.State) -> Bool {
        admits(group, guestsOf: invitation.isByOperator ? nil : state.author(invitation.host))
    }
}
