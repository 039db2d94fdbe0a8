import BlogStore
import Localization
import TupleSpace

/// How far an account's imports are with the entries that need other instances.
package struct ImportProgress: Equatable, Sendable {
    /// The waiting entries, and those that were finished since the first of them began to wait.
    package var total: Int
    package var waiting: Int
    package var failed: Int
}

/// Stores the waiting and failed rows of imports. Their owner's share of the memory pays for them.
package struct ImportQueue: BlogService {
    package let database: BlogDatabase

    private static let space = BlogSpaces.settings
    private static let lease = Timeout.lasting(.days(ImportRecords.keptDays))

    // MARK: - For the owner

    package func progress(of name: AccountName) async throws -> ImportProgress {
        let waiting = try await count(ImportRow.template(of: name, .waiting))
        let total = try await waiting == 0 ? 0 : runs(of: name).first?.total ?? 0
        return ImportProgress(
            total: max(total, waiting), waiting: waiting, failed: try await count(ImportRow.template(of: name, .failed))
        )
    }

    /// The rows in the order of their files.
    /// - Parameter state: nil for all rows.
    package func rows(of name: AccountName, _ state: ImportRow.State?) async throws -> [ImportRow] {
        var rows: [ImportRow] = []
        try await database.forEach(ImportRow.template(of: name, state), in: Self.space) {
            if let row = ImportRow($0) { rows.append(row) }
        }
        return rows
    }

    package func firstRows(_ limit: Int, of name: AccountName, _ state: ImportRow.State) async throws -> [ImportRow] {
        try await server.readOn(
            ImportRow.template(of: name, state), from: Self.space, page: Page(limit: limit), consistency: .local
        ).tuples.compactMap { ImportRow($0) }
    }

    /// Turns all waiting rows into failures, so that the user can import them later.
    package func stop(as user: SignedInUser) async throws {
        try await database.check(user)
        try await rows(of: user.name, .waiting).forEachConcurrently {
            try await end($0, of: user.name, failure: Phrase("Entries that were waiting when you stopped the import"))
        }
    }

    package func clearFailures(as user: SignedInUser) async throws {
        try await database.check(user)
        try await database.takeAll(ImportRow.template(of: user.name, .failed), Self.space)
    }

    // MARK: - Adding

    /// Stores rows in their order, until the limit or the user's share is reached. A row that waits already gets the options of both.
    /// - Parameters:
    ///   - retried: the identities of the file's entries. Their earlier failures are removed.
    ///   - due: when the servers take over the waiting rows.
    /// - Returns: the rows as they are stored, and those that did not fit.
    func add(
        _ rows: [ImportRow], retrying retried: Set<[String]>, due: WallTime, as user: SignedInUser
    ) async throws -> (stored: [ImportRow], refused: [ImportRow]) {
        let old = try await self.rows(of: user.name, nil)
        let repeated = retried.union(rows.map(\.identity))
        let outdated = old.filter { $0.failure != nil && repeated.contains($0.identity) }
        let removals = outdated.map {
            [Transaction.Step.takeIfAny(space: Self.space, .init(exactly: $0.fields(of: user.name)))]
        }
        for steps in removals.joined(upTo: BlogDatabase.tuplesAtOnce) {
            try await database.commit(BlogTransaction(for: user, steps).essential)
        }
        let waiting = Dictionary(old.filter { $0.failure == nil }.map { ($0.identity, $0.options) }) { $1 }
        var room = ImportRecords.rowLimit - old.count + outdated.count
        var (accepted, stored, refused) = ([ImportRow](), [ImportRow](), [ImportRow]())
        for var row in rows {
            let earlier = waiting[row.identity]
            if let earlier { row.options = earlier.adding(row.options) } else { room -= 1 }
            if earlier != nil || room >= 0 { accepted.append(row) } else { refused.append(row) }
        }
        var run = ImportRun(
            user: user.name, total: try await progress(of: user.name).total, progressed: clock.now, due: due)
        do {
            for batch in accepted.batches(ofSteps: BlogDatabase.tuplesAtOnce, { steps(toStore: $0, of: user.name) }) {
                var transaction = BlogTransaction(for: user, batch.flatMap { steps(toStore: $0, of: user.name) })
                run.total += batch.count { $0.failure == nil && waiting[$0.identity] == nil }
                if batch.contains(where: { $0.failure == nil }) {
                    transaction.add(.takeIfAny(space: Self.space, .init(ImportRun.template(of: user.name))))
                    transaction.add(.write(run.fields, to: Self.space, lease: Self.lease))
                }
                _ = try await BackOff.whileBusy { try await database.commit(transaction) }
                stored += batch
            }
        } catch let failure as Failure where failure.code == .limitReached {
            refused = accepted.dropFirst(stored.count) + refused
        }
        return (stored, refused)
    }

    private func steps(toStore row: ImportRow, of name: AccountName) -> [Transaction.Step] {
        let write = Transaction.Step.write(row.fields(of: name), to: Self.space, lease: Self.lease)
        return row.failure == nil ? [.takeIfAny(space: Self.space, .init(row.template(of: name))), write] : [write]
    }

    // MARK: - For the servers

    func runs(of name: AccountName? = nil) async throws -> [ImportRun] {
        try await database.readAll(ImportRun.template(of: name), from: Self.space).compactMap { ImportRun($0) }
    }

    func isWaiting(_ row: ImportRow, of name: AccountName) async throws -> Bool {
        try await count(row.template(of: name)) > 0
    }

    /// Does nothing if the row no longer waits.
    /// - Parameter failure: nil to remove the row.
    func end(_ row: ImportRow, of name: AccountName, failure: Phrase?) async throws {
        try await replace(row.template(of: name), by: failure.map { row.failing($0).fields(of: name) }, for: name)
    }

    /// Does nothing if another import has added rows meanwhile.
    func reschedule(_ run: ImportRun, hasProgressed: Bool) async throws {
        let isOver = try await count(ImportRow.template(of: run.user, .waiting)) == 0
        let next = isOver ? nil : run.postponed(at: clock.now, hasProgressed: hasProgressed)
        try await replace(Template(exactly: run.fields), by: next?.fields, for: run.user)
    }

    private func replace(_ template: Template, by fields: [Value]?, for name: AccountName) async throws {
        let transaction =
            if let fields {
                BlogTransaction(if: .read(space: Self.space, .init(template)), [.replace(.guard, with: fields)])
            } else {
                BlogTransaction([.takeIfAny(space: Self.space, .init(template))])
            }
        try await database.commitIfMatched(transaction.charged(to: name).essential)
    }

    private func count(_ template: Template) async throws -> Int {
        Int(try await server.count(template, in: Self.space, consistency: .local).count)
    }
}
