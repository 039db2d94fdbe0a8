import BlogModel
import BlogText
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
    /// The keys in `sessions`, by tuple id.
    @exclusivity(unchecked) private var digests: [TupleID: TokenDigest] = [:]

    @exclusivity(unchecked) private var suspended: Set<AccountName> = []
    /// The people whose standing is `left`.
    @exclusivity(unchecked) package private(set) var formerMembers: Set<AccountName> = []

    /// How many accounts in `byKey` have each `nameKey`.
    @exclusivity(unchecked) private var nameCounts: [String: Int] = [:]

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
    /// Whether anybody is suspended or has left.
    package var hasExcluded: Bool { !suspended.isEmpty || !formerMembers.isEmpty }
    var suspendedCount: Int { suspended.count }

    /// Whether another account goes by the same name, apart from case, accents and spaces.
    package func hasNamesake(_ account: Account) -> Bool { nameCounts[Self.nameKey(account), default: 0] > 1 }

    private static func nameKey(_ account: Account) -> String {
        Spelling.loose((account.displayName ?? account.name.text).filter { !$0.isWhitespace })
    }

    private func countName(of account: Account?, _ change: Int) {
        guard let key = account.map(Self.nameKey) else { return }
        let count = nameCounts[key, default: 0] + change
        nameCounts[key] = count > 0 ? count : nil
    }

    package func isDeleted(key: String) -> Bool { deleted[key] != nil }
    package var allDeleted: Dictionary<String, Account>.Values { deleted.values }
    package var byKeyWithDeleted: [String: Account] { byKey.merging(deleted) { existing, _ in existing } }

    package func session(for digest: TokenDigest) -> SessionRecord? { sessions[digest] }
    func digest(ofSession id: TupleID) -> TokenDigest? { digests[id] }
    package var allSessions: Dictionary<TokenDigest, SessionRecord>.Values { sessions.values }

    package func mapSessions(_ transform: (SessionRecord) -> SessionRecord) -> [TokenDigest: SessionRecord] {
        sessions.mapValues(transform)
    }

    /// Applies a tuple of `BlogSpaces.accounts`.
    /// - Returns: the account, if it was written or changed.
    func change(account stored: StoredTuple, isPresent: Bool) -> Account? {
        guard isPresent else {
            guard let key = keysByID.removeValue(forKey: stored.id) else { return nil }
            countName(of: byKey[key], -1)
            if let account = byKey.removeValue(forKey: key) {
                suspended.remove(account.name)
                formerMembers.remove(account.name)
            }
            deleted[key] = nil
            return nil
        }
        guard let account = Account(stored) else { return nil }
        let key = account.name.key
        let isDeleted = account.standing == .deleted
        keysByID[account.id] = key
        countName(of: byKey[key], -1)
        byKey[key] = isDeleted ? nil : account
        countName(of: byKey[key], 1)
        deleted[key] = isDeleted ? account : nil
        if account.standing == .suspended { suspended.insert(account.name) } else { suspended.remove(account.name) }
        if account.standing == .left { formerMembers.insert(account.name) } else { formerMembers.remove(account.name) }
        return account
    }

    /// Applies a tuple of `BlogSpaces.sessions`.
    func change(session stored: StoredTuple, isPresent: Bool) {
        guard let session = SessionRecord(stored) else { return }
        sessions[session.digest] = isPresent ? session : nil
        digests[session.id] = isPresent ? session.digest : nil
    }
}
