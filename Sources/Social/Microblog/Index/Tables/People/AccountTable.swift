import TupleSpace

/// The local accounts and their sessions.
final class AccountTable: IndexTable {
    /// By account key, without deleted accounts.
    @exclusivity(unchecked) private(set) var byKey: [String: Account] = [:]
    /// By account key. The clean-up after deleted accounts reads them. For all other code, these names do not exist.
    @exclusivity(unchecked) private(set) var deleted: [String: Account] = [:]
    /// The keys in `byKey` and `deleted`, by tuple id.
    @exclusivity(unchecked) private(set) var keysByID: [TupleID: String] = [:]
    /// By the digest of the session's token.
    @exclusivity(unchecked) private(set) var sessions: [TokenDigest: SessionRecord] = [:]

    @exclusivity(unchecked) private(set) var suspended: Set<AccountName> = []

    subscript(key: String) -> Account? { byKey[key] }
    var values: Dictionary<String, Account>.Values { byKey.values }
    var count: Int { byKey.count }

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
