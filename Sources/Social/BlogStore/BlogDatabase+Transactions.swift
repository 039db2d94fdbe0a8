import BlogIndexing
import BlogModel
import RecordCoding
import TupleSpace

/// Transactions in the names of users, and reads that must not be behind the cluster.
extension BlogDatabase {
    /// Runs all steps or none, and waits until this server's index has applied them.
    /// - Throws: `signedOut` if the guard, which is usually the user's session, finds nothing.
    @discardableResult
    package func commit(_ transaction: BlogTransaction, key: IdempotencyKey? = nil) async throws
        -> BlogTransaction.Receipt
    {
        guard let receipt = try await commitIfMatched(transaction, key: key) else { throw BlogError.signedOut }
        return receipt
    }

    /// Like `commit`, but returns nil if the guard finds nothing.
    @discardableResult
    package func commitIfMatched(
        _ transaction: BlogTransaction, key: IdempotencyKey? = nil
    ) async throws -> BlogTransaction.Receipt? {
        if let narrowing = transaction.narrowing {
            return try await AccessEnding(database: self).commit(transaction, narrowing)
        }
        guard let receipt = try await submit(transaction, key: key) else { return nil }
        await index.wait(for: receipt.position)
        return receipt
    }

    /// Like `commit`, for background work that all servers do. If a step fails, another server was first or the data has
    /// changed, and the next round knows that.
    package func commitUnlessChanged(_ transaction: BlogTransaction) async throws {
        guard !transaction.steps.isEmpty else { return }
        do { try await commit(transaction) } catch let failure as Failure where failure.code == .statementFailed {}
    }

    /// Runs a transaction together with its outbox entries, and does not wait for the index.
    /// - Returns: nil if the guard finds nothing.
    @discardableResult
    package func submit(
        _ transaction: BlogTransaction, key: IdempotencyKey? = nil
    ) async throws(Failure) -> BlogTransaction.Receipt? {
        precondition(transaction.narrowing == nil, "only `commit` adds the steps that end an access")
        do { return try await send(transaction, key: key) } catch {
            guard key == nil, Self.mayRunFree(transaction, after: error) else { throw error }
            var free = transaction.free
            free.add(contentsOf: try await steps(toBoundHistoryOf: transaction))
            return try await send(free, key: nil)
        }
    }

    private static func mayRunFree(_ transaction: BlogTransaction, after failure: Failure) -> Bool {
        let isPaid = transaction.payer != nil || transaction.credential != .user(BlogSpaces.server)
        switch failure.code {
        case .limitReached: return isPaid && (transaction.isEssential || transaction.onlyRemoves)
        // A flood with a stolen key must not keep its owner from changing the password.
        case .busy: return transaction.payer != nil && transaction.isEssential
        default: return false
        }
    }

    /// For a transaction that nobody pays for: the steps by which each log entry or notice replaces the oldest one of its kind, if there are many.
    private func steps(toBoundHistoryOf transaction: BlogTransaction) async throws(Failure) -> [Transaction.Step] {
        var steps: [Transaction.Step] = []
        for case .write(let space, let tuple, _) in transaction.steps {
            let fields = tuple.knownFields
            let alike: Template
            if space == BlogSpaces.audit, let entry = AuditRecord.layout.row(fields) {
                alike = entry.template(ignoring: .detail)
            } else if let record = PersonalRecord(fields), record.kind == .notice {
                alike = record.template(ignoring: .key, .detail)
            } else {
                continue
            }
            let count = try await server.count(alike, in: space, consistency: .local).count
            if count >= BlogLimits.recordsBeyondShare { steps.append(.takeIfAny(space: space, .init(alike))) }
        }
        return steps
    }

    private func send(
        _ transaction: BlogTransaction, key: IdempotencyKey?
    ) async throws(Failure) -> BlogTransaction.Receipt? {
        let steps = try await transaction.steps + outboxSteps(for: transaction)
        try Records.checkSizes(of: steps)
        let store = transaction.payer.map(server(chargingTo:)) ?? store.acting(as: transaction.credential)
        let whole = Transaction([.init(transaction.guarded, steps)])
        // A task-local value cannot pass a typed error on, so the error travels as a result.
        let outcome = await LocalAction.$current.withValue(transaction.action) {
            () async -> Result<BlogTransaction.Receipt?, Failure> in
            do throws(Failure) {
                let (done, position) = try await store.run(whole, key: key)
                if done != nil { RequestScope.noteWrite() }
                return .success(done.map { BlogTransaction.Receipt(results: $0.results, position: position) })
            } catch {
                return .failure(error)
            }
        }
        return try outcome.get()
    }

    /// A guard that finds the user's session, if it still exists.
    static func isSignedIn(_ user: SignedInUser) -> Transaction.Guard {
        .read(space: BlogSpaces.sessions, .init(session(of: user)))
    }

    private static func session(of user: SignedInUser) -> Template {
        SessionRecord.template(digest: user.session.digest, of: user.name)
    }

    /// Checks with the whole cluster that the user is still signed in.
    package func check(_ user: SignedInUser) async throws {
        let found = try await server.read(
            Self.session(of: user), from: BlogSpaces.sessions, timeout: .none, consistency: .linearizable)
        guard found.tuple != nil else { throw BlogError.signedOut }
    }

    /// The account as the cluster has it now; nil if there is none or it was deleted.
    package func currentAccount(_ name: AccountName) async throws -> Account? {
        let found = try await server.read(
            Account.template(named: name), from: BlogSpaces.accounts, timeout: .none, consistency: .linearizable)
        return found.tuple.flatMap(Account.init).flatMap { $0.standing == .deleted ? nil : $0 }
    }

    /// All matching tuples that this server has, oldest first.
    package func readAll(_ template: Template, from space: String) async throws -> [StoredTuple] {
        try await server.readAllPages(template, from: space, consistency: .local)
    }

    /// Like `readAll`, but with only one page in memory. Use it for tuples that members' programs can write.
    package func forEach(_ template: Template, in space: String, _ visit: (StoredTuple) -> Void) async throws {
        var pages = PageReader(template, from: space, of: server, consistency: .local)
        while let page = try await pages.next() { page.forEach(visit) }
    }

    /// The tuples that one command takes. They may be on disk, and all other writes wait while they are read.
    package static let tuplesAtOnce = 200

    /// Returns when this server's index knows of the deletions, too.
    package func takeAll(_ template: Template, _ space: String) async throws {
        while true {
            let taken = try await server.takeAll(template, from: space, page: Page(limit: Self.tuplesAtOnce))
            guard taken.more else {
                if !taken.tuples.isEmpty { await index.wait(for: taken.position) }
                return
            }
        }
    }

    /// Runs a transaction of the server, and waits until this server's index has its effects. They are not federated.
    package func run(_ transaction: Transaction) async throws {
        let (done, position) = try await LocalAction.$current.withValue(.nothing) { try await server.run(transaction) }
        if done != nil { await index.wait(for: position) }
    }
}

extension BlogDatabase {
    /// Runs the steps for an admin or an operator.
    package func commit(_ steps: [Transaction.Step], byAdmin admin: Administrator) async throws {
        try await commit(BlogTransaction(by: admin, atLeast: .admin, steps))
    }
}
