import BlogModel
import TupleSpace

/// The local accounts and their sessions.
///
/// An account is found by its key, `AccountName.key`, which ignores case. A deleted account keeps its name taken, but
/// only `key(forID:)` and the members that say "deleted" know of it.
package final class AccountTable: IndexTable {
    /// By account key, without deleted accounts.
    @exclusivity(unchecked) private var byKey: [String: Account] = [:]
    /// By account key.
    @exclusivity(unchecked) private var deleted: [String: Account] = [:]
    /// The keys in `byKey` and `deleted`, by tuple id.
    @exclusivity(unchecked) private var keysByID: [TupleID: String] = [:]
    /// By the digest of the session's token.
    @exclusivity(unchecked) private var sessions: [TokenDigest: SessionRecord] = [:]

    @exclusivity(unchecked) private var suspended: Set<AccountName> = []

    package subscript(key: String) -> Account? { byKey[key] }
    func contains(key: String) -> Bool { byKey.index(forKey: key) != nil }
    package var all: Dictionary<String, Account>.Values { byKey.values }
    package var count: Int { byKey.count }
    package var isEmpty: Bool { byKey.isEmpty }

    package func key(forID id: TupleID) -> String? { keysByID[id] }
    package func isActive(_ name: AccountName) -> Bool { byKey[name.key]?.standing == .active }

    package func hasActiveAdmin(besides name: AccountName) -> Bool {
        all.contains { $0.role == .admin && $0.standing == .active && $0.name != name }
    }

    /// - Parameter name: in the account's own spelling.
    package func isSuspended(_ name: AccountName) -> Bool { suspended.contains(name) }
    var suspendedCount: Int { suspended.count }

    package func isDeleted(key: String) -> Bool { deleted[key] != nil }
    package var allDeleted: Dictionary<String, Account>.Values { deleted.values }
    package var byKeyWithDeleted: [String: Account] { byKey.merging(deleted) { existing, _ in existing } }

    package func session(for digest: TokenDigest) -> SessionRecord? { sessions[digest] }
    package var allSessions: Dictionary<TokenDigest, SessionRecord>.Values { sessions.values }

    package func mapSessions(_ transform: (SessionRecord) -> SessionRecord) -> [TokenDigest: SessionRecord] {
        sessions.mapValues(transform)
    }

    /// Applies a tuple of `BlogSpaces.accounts`.
    /// - Returns: the account, if it was written or changed.
    func change(account stored: StoredTuple, isPresent: Bool) -> Account? {
        guard isPresent else {
            guard let key = keysByID.removeValue(forKey: stored.id) else { return nil }
            if let account = byKey.removeValue(forKey: key) { suspended.remove(account.name) }
            deleted[key] = nil
            return nil
        }
        guard let account = Account(stored) else { return nil }
        let key = account.name.key
        let isDeleted = account.standing == .deleted
        keysByID[account.id] = key
        byKey[key] = isDeleted ? nil : account
        deleted[key] = isDeleted ? account : nil
        if account.standing == .suspended { suspended.insert(account.name) } else { suspended.remove(account.name) }
        return account
    }

    /// Applies a tuple of `BlogSpaces.sessions`.
    func change(session stored: StoredTuple, isPresent: Bool) {
        guard let session = SessionRecord(stored) else { return }
        sessions[session.digest] = isPresent ? session : nil
    }
}
