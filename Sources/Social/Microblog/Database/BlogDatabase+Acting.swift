import TupleSpace

/// Transactions in the names of users, and reads that must not be behind the cluster.
extension BlogDatabase {
    /// Runs a transaction, and waits until this server's index has applied it. All public actions go through here.
    /// - Parameters:
    ///   - credential: the rights with which it runs. Most transactions of the server itself are checked by their guard.
    ///   - deed: must be set if the steps change posts, relations or accounts. Other servers learn of it by the same transaction.
    ///   - person: the user who acts; nil if the deed names them.
    /// - Returns: the result of each step; nil if the guard found nothing.
    func act(
        as credential: Credential = .user(BlogSpaces.server), if guarded: Transaction.Guard,
        _ steps: [Transaction.Step], telling deed: LocalAction? = nil, by person: AccountName? = nil,
        key: IdempotencyKey? = nil
    ) async throws -> [Reply]? {
        let store = store.acting(as: credential)
        let acts = try await self.steps(telling: deed, in: steps, by: person, as: credential)
        let (done, position) = try await LocalAction.$current.withValue(deed) {
            try await store.run(Transaction([.init(guarded, steps + acts)]), key: key)
        }
        guard let results = done?.results.dropFirst().prefix(steps.count) else { return nil }
        await index.wait(for: position)
        return Array(results)
    }

    /// Runs all steps or none, and only if the user is still signed in.
    /// - guarded: replaces the check of the user's session.
    /// - Returns: the result of each step.
    func act(
        as user: SignedInUser, _ steps: [Transaction.Step], telling deed: LocalAction? = nil,
        key: IdempotencyKey? = nil, authorizedBy guarded: Transaction.Guard? = nil
    ) async throws -> [Reply] {
        let results = try await act(
            as: .user(user.name.text), if: guarded ?? Self.isSignedIn(user), steps, telling: deed, by: user.name,
            key: key)
        guard let results else { throw BlogError.signedOut }
        return results
    }

    /// Runs the steps as the server, if the user is still signed in and the account is still active and has the role.
    /// - steps: the first of them is step 2 of the transaction.
    /// - guarded: replaces the check of the user's session.
    func act(
        as user: SignedInUser, atLeast role: Account.Role, _ steps: [Transaction.Step],
        telling deed: LocalAction? = nil, key: IdempotencyKey? = nil, authorizedBy guarded: Transaction.Guard? = nil
    ) async throws -> [Reply] {
        guard user.role >= role else { throw BlogError.needs(role) }
        let account = Account.template(of: user.account, as: role > .user ? user.account.role : nil)
        let results = try await act(
            if: guarded ?? Self.isSignedIn(user), [.read(space: BlogSpaces.accounts, .init(account))] + steps,
            telling: deed, by: user.name, key: key)
        guard let results else { throw BlogError.signedOut }
        return Array(results.dropFirst())
    }

    /// A guard that finds the user's session, if it still exists.
    static func isSignedIn(_ user: SignedInUser) -> Transaction.Guard {
        .read(space: BlogSpaces.sessions, .init(session(of: user)))
    }

    private static func session(of user: SignedInUser) -> Template {
        .strings(user.session.digest.text, user.name.text, nil, nil, nil, nil)
    }

    /// Checks with the whole cluster that the user is still signed in.
    func check(_ user: SignedInUser) async throws {
        let found = try await server.read(
            Self.session(of: user), from: BlogSpaces.sessions, timeout: .none, consistency: .linearizable)
        guard found.tuple != nil else { throw BlogError.signedOut }
    }

    /// The account as the cluster has it now; nil if there is none or it was deleted.
    func currentAccount(_ name: AccountName) async throws -> Account? {
        let found = try await server.read(
            Account.template(named: name), from: BlogSpaces.accounts, timeout: .none, consistency: .linearizable)
        return found.tuple.flatMap(Account.init).flatMap { $0.standing == .deleted ? nil : $0 }
    }

    /// All matching tuples that this server has, oldest first.
    func readAll(_ template: Template, from space: String) async throws -> [StoredTuple] {
        try await server.readAllPages(template, from: space, consistency: .local)
    }

    /// Returns when this server's index knows of the deletions, too.
    func takeAll(_ template: Template, _ space: String) async throws {
        while true {
            let taken = try await server.takeAll(template, from: space, page: Page(limit: 1_000))
            guard taken.more else {
                if !taken.tuples.isEmpty { await index.wait(for: taken.position) }
                return
            }
        }
    }
}
