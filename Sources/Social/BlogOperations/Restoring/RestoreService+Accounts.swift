import BlogIndexing
import BlogModel
import BlogSignIn
import BlogStore
import TupleSpace

/// People who joined after the backup. If their names were free, somebody else could take one, and get that person's messages from other instances.
extension RestoreService {
    /// Creates their accounts again, empty, with their passwords. A name whose account was deleted meanwhile stays taken.
    /// - Returns: the names of the accounts that are back, also from an earlier attempt.
    func recreateAccounts(of later: LatestState, beside now: LatestState, restoredAt restored: WallTime) async throws
        -> [AccountName]
    {
        let known = Array(later.rights?.names ?? []) + later.sessions.values.map(\.name)
        let spellings = Dictionary(known.map { ($0.key, $0) }) { first, _ in first }
        var names: [AccountName] = []
        for (key, state) in later.accounts.sorted(by: { $0.key < $1.key }) {
            let name = spellings[key] ?? AccountName(key)
            let password = state.standing == .deleted ? nil : later.passwords[key]
            if now.accounts[key] == nil {
                var account = Account(id: .zero, name: name, role: state.role, standing: state.standing)
                account.hasAlsoLeft = state.hasAlsoLeft
                if password == nil { account.standing = .deleted }
                try await create(account, password)
            } else if index.read({ $0.accounts[key].map { clock.time(of: $0.id) < restored } ?? true }) {
                continue
            }
            // An operator may have given the name to somebody else during the restore.
            guard let password, try await sessions.secondFactors.credential(Template(exactly: password)) != nil else {
                continue
            }
            names.append(name)
        }
        return names
    }

    private func create(_ account: Account, _ password: [Value]?) async throws {
        var steps: [Transaction.Step] = [
            .absent(space: BlogSpaces.accounts, .init(Account.template(named: account.name))),
            .write(account.fields, to: BlogSpaces.accounts),
        ]
        if let password { steps.append(.write(password, to: BlogSpaces.credentials)) }
        try await database.commitUnlessChanged(BlogTransaction(steps, federating: .nothing))
    }
}
