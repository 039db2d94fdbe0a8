import BlogSignIn
import BlogModel
import BlogStore
import Localization
import RecordCoding
import TupleSpace

/// Invitations: who may make them, and how people sign up with them.
extension AccountService {
    package var invitedGroups: InvitedGroups { InvitedGroups(database: database) }

    /// - Returns: the code for signing up. It is valid once, within a week.
    package func invite(as role: Account.Role, by user: SignedInUser) async throws -> String {
        try await invite(Invitation(as: role), by: user).code ?? ""
    }

    /// - Returns: the invitation with its code.
    package func invite(
        _ draft: Invitation, days: Int = Invitation.defaultDays, by user: SignedInUser
    ) async throws -> Invitation {
        let invitation = try new(draft, days: days, by: user.name)
        try await invitedGroups.check(draft.groups, of: user.account)
        try await checkRoomForInvitation(of: user.name)
        let steps = Self.steps(of: invitation, days: days, by: user.name)
        try await database.commit(BlogTransaction(for: user, atLeast: draft.role == .user ? .moderator : .admin, steps))
        return invitation
    }

    package func invite(
        _ draft: Invitation, days: Int = Invitation.defaultDays, byOperator name: AccountName
    ) async throws -> Invitation {
        var invitation = try new(draft, days: days, by: name)
        invitation.isByOperator = true
        try await invitedGroups.check(draft.groups, of: nil)
        let steps = Self.steps(of: invitation, days: days, by: name)
        try await database.submit(BlogTransaction(steps))
        return invitation
    }

    func checkRoomForInvitation(of name: AccountName) async throws {
        let own = try await invitations(madeBy: name)
        guard own.count < Invitation.limit else {
            throw BlogError(.tooMany, "You have \(own.count) invitations. Revoke some of them first.")
        }
    }

    private func new(_ draft: Invitation, days: Int, by name: AccountName) throws(BlogError) -> Invitation {
        try draft.check(days: days)
        var invitation = draft
        let code = Secret(prefix: "")
        invitation.code = code.text
        invitation.digest = code.digest.text
        invitation.host = name
        invitation.used = 0
        invitation.end = clock.now + .days(days)
        return invitation
    }

    static func steps(of invitation: Invitation, days: Int, by name: AccountName) -> [Transaction.Step] {
        let write = Transaction.Step.write(invitation.fields, to: BlogSpaces.invitations, lease: .lasting(.days(days)))
        guard !invitation.isForMembers else { return [write] }
        return [write, .auditEntry("invite", name, invitation.role.rawValue, invitation.note)]
    }

    /// The invitations that create accounts: all for admins, and only their own for moderators; the newest first.
    package func invitations(for user: SignedInUser) async throws -> [Invitation] {
        guard user.role >= .moderator else { throw BlogError.needs(.moderator) }
        return try await invitations(madeBy: user.role == .admin ? nil : user.name)
            // Former admins must not become admins again by an old invitation.
            .filter { !$0.isForMembers && ($0.role == .user || user.role == .admin) }
    }

    func invitations(madeBy host: AccountName?) async throws -> [Invitation] {
        var found: [Invitation] = []
        for arity in 3...4 {
            let template = Invitation.template(arity, host: host)
            found += try await server.readAllPages(template, from: BlogSpaces.invitations)
                .compactMap { Invitation($0, clock) }
        }
        return found.filter { clock.now < $0.end }.sorted { $0.id > $1.id }
    }

    /// Whether the invitation is still valid. The person who made it may have lost the right to invite.
    package func isGood(_ invitation: Invitation) -> Bool {
        !invitation.isUsedUp && account(named: invitation.host)?.mayHost(invitation) ?? true
            && !invitedGroups.hasEnded(invitation)
    }

    package func takeBack(invitation id: TupleID, by user: SignedInUser) async throws {
        let isOver = BlogError(.notFound, "This invitation has already ended.")
        guard let invitation = try await invitations(for: user).first(where: { $0.id == id }) else { throw isOver }
        // The digest alone finds it, because its count changes when somebody uses it.
        let current = Invitation.template(4, digest: invitation.digest)
        let isCurrent = try await server.count(current, in: BlogSpaces.invitations).count > 0
        let template = isCurrent ? current : Invitation.template(3, digest: invitation.digest)
        do {
            try await database.commit(
                BlogTransaction(
                    for: user, atLeast: .moderator,
                    [
                        .take(space: BlogSpaces.invitations, .init(template)),
                        .auditEntry("take invitation back", user.name, "\(id)", invitation.note),
                    ]))
        } catch let failure as Failure where failure.code == .statementFailed { throw isOver }
    }

    // MARK: - Coming in

    /// - Throws: `notAllowed`, with the reason, if the invitation is not valid.
    package func check(invitation code: String) async throws { _ = try await entrance(by: code) }

    /// The role that a valid invitation gives, and the guard and steps that count its use.
    /// - Parameter newcomer: the name that the steps put into the invitation's groups.
    /// - Throws: `notAllowed` if the invitation is not valid.
    func entrance(
        by code: String, for newcomer: AccountName? = nil
    ) async throws -> (role: Account.Role, guarded: Transaction.Guard, steps: [Transaction.Step]) {
        var (invitation, fields) = try await storedInvitation(code)
        guard !invitation.isForMembers else { throw BlogError(.notAllowed, "You need an account to use this link.") }
        guard !invitation.isUsedUp else { throw invitation.usedUpError }
        let known = Template(exactly: fields)
        guard fields.count == 4 else {
            return (invitation.role, .take(space: BlogSpaces.invitations, .init(known)), [])
        }
        invitation.used += 1
        var steps: [Transaction.Step] = [.replace(.guard, with: invitation.fields)]
        if let newcomer { steps += invitedGroups.steps(toAdmit: newcomer, by: invitation) }
        return (invitation.role, .read(space: BlogSpaces.invitations, .init(known)), steps)
    }

    /// The invitation with this code, even if it is used up.
    /// - Throws: `notAllowed` if it has ended.
    package func invitation(_ code: String) async throws -> Invitation { try await storedInvitation(code).invitation }

    /// Afterwards, the index has the current state of the invitation's groups.
    func storedInvitation(_ code: String) async throws -> (invitation: Invitation, fields: [Value]) {
        let digest = Secret.digest(code).text
        for arity in [4, 3] {
            let template = Invitation.template(arity, digest: digest)
            let found = try await server.read(
                template, from: BlogSpaces.invitations, timeout: .none, consistency: .linearizable)
            guard let stored = found.tuple, let invitation = Invitation(stored, clock) else { continue }
            guard clock.now < invitation.end else { break }
            if let host = try await database.currentAccount(invitation.host), !host.mayHost(invitation) { break }
            // Somebody who has left the team must not come back as a new account.
            if !invitation.isForMembers, try await sessions.leavers.isPaused(invitation.host) { break }
            if !invitation.groups.isEmpty { try await database.catchUp(.linearizable) }
            if invitedGroups.hasEnded(invitation) { break }
            return (invitation, stored.tuple.fields)
        }
        let remains = try await database.readAll(
            ReplacedLink.layout.template([.digest: .string(digest)]), from: ReplacedLink.layout.space)
        if let contact = ReplacedLink.layout.row(remains.last)?[.contact].name {
            throw BlogError(.notAllowed, "This link no longer works. Ask @\(contact) for a new one.")
        }
        throw BlogError(.notAllowed, "This invitation is no longer valid. Ask for a new one.")
    }
}
