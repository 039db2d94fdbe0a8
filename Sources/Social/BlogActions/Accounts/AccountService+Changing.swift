import BlogMedia
import BlogModel
import BlogSignIn
import BlogStore
import BlogText
import Localization
import TupleSpace

extension AccountService {
    /// Saves the parts of the profile that differ from the user's account. Other parts keep changes that were made meanwhile.
    package func update(_ profile: Profile, of user: SignedInUser) async throws -> Account {
        let profile = try profile.checked()
        let former = [user.account.profile.avatar, user.account.profile.header]
        let added = [profile.avatar, profile.header].filter { !former.contains($0) }.compactMap { $0 }
        var old = Profile()
        let account = try await pictures.holding(added, of: user) {
            try await change(
                user.name, as: user, atLeast: .user, asking: PictureService.steps(toShow: added, by: user.name),
                federating: { .changeProfile(of: user.name, $0) }
            ) { account in
                old = account.profile
                account.profile.change(from: user.account.profile, to: profile)
                return nil
            }.account
        }
        verifyLinks(of: account)
        let new = account.profile
        let (shown, replaced) = (
            [new.avatar, new.header].compactMap { $0 }, [old.avatar, old.header].compactMap { $0 }
        )
        try await pictures.show(shown.filter { !replaced.contains($0) }, by: user.name)
        await pictures.leave(replaced.filter { !shown.contains($0) }, by: user.name)
        return account
    }

    /// Changes an account, unless somebody else changes it at the same time.
    /// - Parameters:
    ///   - steps: further steps that must succeed in the same transaction.
    ///   - action: makes the public action from the step that reads the account.
    ///   - body: changes the account and returns the step that logs it, if any.
    func change(
        _ name: AccountName, as user: SignedInUser, atLeast role: Account.Role, asking steps: [Transaction.Step] = [],
        federating action: (LocalAction.Step) -> LocalAction, _ body: (inout Account) -> Transaction.Step?
    ) async throws -> (account: Account, ended: Revocation) {
        guard let account = try await database.currentAccount(name) else { throw BlogError.noAccount }
        var changed = account
        let note = body(&changed)
        var transaction: BlogTransaction
        // A transaction cannot find the same tuple twice, so it must read the user's own account only once.
        if account.name == user.name {
            guard user.role >= role, account.role >= role else { throw BlogError.needs(role) }
            transaction = BlogTransaction(for: user)
            if changed.standing == .deleted { transaction.payer = nil }
        } else {
            transaction = try BlogTransaction(for: user, atLeast: role)
        }
        let found = transaction.change(account, to: changed)
        transaction.add(contentsOf: steps + [note].compactMap { $0 })
        transaction.federate(action(found))
        try await endSuspensions(of: account, changedTo: changed, in: &transaction)
        return (changed, try await commit(change: transaction))
    }

    /// Commits a transaction that changes an account.
    @discardableResult
    func commit(change transaction: BlogTransaction) async throws -> Revocation {
        do {
            return try await database.commit(transaction).ended.revocation
        } catch let failure as Failure where failure.code == .statementFailed {
            throw BlogError(.conflict, "This account has just been changed. Check it and try again.")
        }
    }

    // MARK: - Moderation

    /// Ends the decisions behind a suspension that this change lifts.
    private func endSuspensions(of old: Account, changedTo new: Account, in transaction: inout BlogTransaction)
        async throws
    {
        guard old.standing == .suspended, new.standing.isShown else { return }
        transaction.end(try await database.decisionsInForce(.suspension, about: old.name), at: clock.now)
    }

    /// - Returns: also the number of keys and tokens that ended, because they carried the old role.
    package func setRole(
        _ role: Account.Role, of name: AccountName, by user: SignedInUser
    ) async throws -> (account: Account, ended: Revocation) {
        try user.checkIsNot(name)
        guard user.role == .admin else { throw BlogError.needs(.admin) }
        return try await change(name, as: user, atLeast: .admin, federating: { _ in .nothing }) { account in
            account.role = role
            return .auditEntry("role", user.name, account.name, role.rawValue)
        }
    }

    /// Suspends an account, which ends all its sessions, or restores it.
    /// This records no decision: moderators' own actions go through `DecisionService`.
    /// - Parameter reason: the text that the user reads when they try to sign in.
    /// - Returns: also the number of sessions and tokens that ended.
    package func setStanding(
        _ standing: Account.Standing, of name: AccountName, by user: SignedInUser, reason: String = ""
    ) async throws -> (account: Account, ended: Revocation) {
        try user.checkIsNot(name)
        let reason = PostRules.plain(title: reason)
        guard reason.count <= BlogLimits.suspensionReasonLength,
            reason.utf8.count <= BlogLimits.suspensionReasonLength * 8
        else {
            throw BlogError(
                .invalid,
                "A reason has at most \(BlogLimits.suspensionReasonLength) characters; this one has \(reason.count).")
        }
        guard let account = try await database.currentAccount(name) else { throw BlogError.noAccount }
        try user.checkMayModerate(account)
        guard account.standing != .left else { throw BlogError.hasLeft(account.name) }
        return try await change(
            name, as: user, atLeast: .moderator, federating: { .changeProfile(of: account.name, $0) }
        ) { account in
            if standing == .active { account.liftSuspension() } else { account.move(towards: standing) }
            guard standing == .suspended else { return .auditEntry("restore", user.name, account.name) }
            return .auditEntry("suspend", user.name, account.name, reason)
        }
    }

    /// Changes a role or standing for an operator, whose name comes from their key.
    /// - Parameter reason: a moderator's reason for the same suspension before a restore; empty if there was none.
    /// - Returns: also the number of sessions and tokens that ended.
    package func change(
        _ name: AccountName, byOperator who: AccountName, role: Account.Role? = nil, standing: Account.Standing? = nil,
        reason: String = ""
    ) async throws -> (account: Account, ended: Revocation) {
        guard let account = try await database.currentAccount(name) else { throw BlogError.noAccount }
        var changed = account
        if let role { changed.role = role }
        if let standing { changed.move(towards: standing) }
        var transaction = BlogTransaction([
            reason.isEmpty
                ? .auditEntry("account", who, account.name, "\(changed.role.rawValue), \(changed.standing.rawValue)")
                : .auditEntry("suspend", who, account.name, reason)
        ])
        let found = transaction.change(account, to: changed)
        transaction.federate(changed.standing == account.standing ? .nothing : .changeProfile(of: account.name, found))
        try await endSuspensions(of: account, changedTo: changed, in: &transaction)
        return (changed, try await commit(change: transaction))
    }
}
