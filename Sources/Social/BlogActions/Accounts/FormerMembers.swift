import BlogModel
import BlogSignIn
import BlogStore
import Localization
import TupleSpace

/// Ends the access of people who have left, and gives it back. `GroupDepartures` then updates their groups. This needs no index.
package struct FormerMembers: BlogService {
    let accounts: AccountService
    package var database: BlogDatabase { accounts.database }

    /// It replaces a suspension. Repeating it is safe, and ends the sessions that an interrupted call has left.
    /// - Returns: also the number of sessions and tokens that ended.
    @discardableResult
    package func markAsLeft(_ name: AccountName, by actor: Administrator) async throws
        -> (account: Account, ended: Revocation)
    {
        var account = try await subject(name, of: actor)
        if account.standing != .left {
            try await accounts.checkIsNotLastAdmin(account)
            var transaction = try BlogTransaction(by: actor, atLeast: .admin)
            transaction.end(try await database.decisionsInForce(.suspension, about: account.name), at: clock.now)
            transaction.set(.left, of: &account)
            transaction.add(.auditEntry("left", actor.name, account.name))
            try await commit(transaction)
        }
        return (account, try await accounts.sessions.endSessions(of: account.name))
    }

    /// Does nothing unless the person has left.
    package func bringBack(_ name: AccountName, by actor: Administrator) async throws {
        var account = try await subject(name, of: actor)
        guard account.standing == .left else { return }
        var transaction = try BlogTransaction(by: actor, atLeast: .admin)
        transaction.set(.active, of: &account)
        transaction.add(.auditEntry("returned", actor.name, account.name))
        try await commit(transaction)
    }

    private func subject(_ name: AccountName, of actor: Administrator) async throws -> Account {
        try actor.require(.admin)
        if case .user(let user) = actor { try user.checkIsNot(name) }
        guard let account = try await database.currentAccount(name) else { throw BlogError.noAccount }
        return account
    }

    private func commit(_ transaction: BlogTransaction) async throws {
        do {
            try await database.commit(transaction)
        } catch let failure as Failure where failure.code == .statementFailed { throw BlogError.justChanged }
    }
}

extension AccountService {
    package var formerMembers: FormerMembers { FormerMembers(accounts: self) }
}
