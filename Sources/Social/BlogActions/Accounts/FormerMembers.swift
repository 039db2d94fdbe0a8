import BlogModel
import BlogSignIn
import BlogStore
import Localization
import TupleSpace

/// Ends the access of people who have left, and gives it back. `GroupDepartures` then updates their groups. This needs no index.
package struct FormerMembers: BlogService {
    let accounts: AccountService
    package var database: BlogDatabase { accounts.database }

    /// A suspension stays. Repeating this is safe.
    /// - Returns: also the number of sessions and tokens that ended.
    @discardableResult
    package func markAsLeft(_ name: AccountName, by actor: Administrator) async throws
        -> (account: Account, ended: Revocation)
    {
        var account = try await subject(name, of: actor)
        guard !account.hasLeft else { return (account, Revocation()) }
        try await accounts.checkIsNotLastAdmin(account)
        var transaction = try BlogTransaction(by: actor, atLeast: .admin)
        transaction.changeStanding(of: &account) { $0.leave() }
        transaction.add(.auditEntry("left", actor.name, account.name))
        return (account, try await accounts.commit(change: transaction))
    }

    /// Does nothing unless the person has left. A suspension stays.
    package func bringBack(_ name: AccountName, by actor: Administrator) async throws {
        var account = try await subject(name, of: actor)
        guard account.hasLeft else { return }
        var transaction = try BlogTransaction(by: actor, atLeast: .admin)
        transaction.changeStanding(of: &account) { $0.bringBack() }
        transaction.add(.auditEntry("returned", actor.name, account.name))
        try await accounts.commit(change: transaction)
    }

    private func subject(_ name: AccountName, of actor: Administrator) async throws -> Account {
        try actor.require(.admin)
        if case .user(let user) = actor { try user.checkIsNot(name) }
        guard let account = try await database.currentAccount(name) else { throw BlogError.noAccount }
        return account
    }
}

extension AccountService {
    package var formerMembers: FormerMembers { FormerMembers(accounts: self) }
}
