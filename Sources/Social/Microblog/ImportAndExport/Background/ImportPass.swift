import BlogIndexing
import BlogStore
import Federation
import Localization
import Synchronization
import TupleSpace

/// One attempt at an account's waiting rows: it asks the other instances, and ends each row that has an answer.
///
/// It may be cancelled at any point, and may run twice at the same time.
final class ImportPass: BlogService {
    private let imports: ImportService
    private let name: AccountName
    private let oldest: WallTime
    private let session: SignedInUser?
    private let ended = Mutex<[[String]: RowWriter.Outcome]>([:])
    /// The number of searches in a row that each host has not answered.
    private let silences = Mutex<[String: Int]>([:])
    var database: BlogDatabase { imports.database }

    private static let searchesAtOnce = 16
    /// After so many, the host's other rows wait for the next pass.
    private static let silenceLimit = 5
    private static let bookmarksAtOnce = 100

    /// - Parameters:
    ///   - oldest: this is the last attempt for rows that were added before it.
    ///   - session: authorizes rows that are not stored. A stored row authorizes its own writes.
    init(
        _ imports: ImportService, of name: AccountName, givingUpBefore oldest: WallTime = .epoch,
        session: SignedInUser? = nil
    ) {
        (self.imports, self.name, self.oldest, self.session) = (imports, name, oldest, session)
    }

    /// The outcomes of the rows that have ended, by their identities.
    var outcomes: [[String]: RowWriter.Outcome] { ended.withLock { $0 } }

    func run(_ rows: [ImportRow]) async {
        async let people: Void = settle(people: rows.filter { $0.kind != .bookmark })
        // Bookmarks are listed in the order of their writing.
        for batch in rows.filter({ $0.kind == .bookmark }).batches(of: Self.bookmarksAtOnce) {
            let findings = await search(Array(batch)) { _, _ in }
            for row in batch { if let finding = findings[row.subject] { await settle(row, finding) } }
            // Some broken posts must not keep all later ones of their host from being asked for.
            silences.withLock { $0 = $0.mapValues { min($0, Self.silenceLimit - 1) } }
        }
        await people
    }

    private func settle(people: [ImportRow]) async {
        _ = await search(people) { [self] rows, finding in
            for kind in ImportRow.Kind.allCases {
                for row in rows where row.kind == kind { await settle(row, finding) }
            }
        }
    }

    /// Lets the blocks that this pass has not reached hold at once.
    func blockHandles(of rows: [ImportRow]) async {
        let outcomes = outcomes
        for batch in rows.filter({ $0.kind == .block && outcomes[$0.identity] == nil }).batches(of: Self.searchesAtOnce)
        {
            await withDiscardingTaskGroup { group in
                for row in batch { group.addTask { await self.settle(row, .silence) } }
            }
        }
    }

    /// The user in whose name a row is written; nil if the account is not active.
    func user(for row: ImportRow) -> SignedInUser? {
        if let session { return session }
        guard let account = index.read({ $0.accounts[name.key] }), account.standing == .active else { return nil }
        return SignedInUser(account: account, mandate: .read(space: BlogSpaces.settings, .init(row.template(of: name))))
    }

    // MARK: - Asking

    /// Searches once for each subject.
    /// - Parameter then: receives the rows of one subject as soon as its search has ended.
    private func search(
        _ rows: [ImportRow], then: @escaping @Sendable ([ImportRow], RemoteFinding) async -> Void
    ) async -> [String: RemoteFinding] {
        // Hosts take turns. The order within a host changes, so that broken accounts do not always come first.
        let hosts = Dictionary(grouping: Dictionary(grouping: rows, by: \.subject).values) { host(of: $0[0]) }
        let turns = hosts.values.flatMap { $0.shuffled().enumerated() }.sorted { $0.offset < $1.offset }
        return await withTaskGroup(of: (String, RemoteFinding?).self) { group in
            var findings: [String: RemoteFinding] = [:]
            for (number, rows) in turns.map(\.element).enumerated() where !Task.isCancelled {
                if number >= Self.searchesAtOnce, let (subject, found) = await group.next() {
                    findings[subject] = found
                }
                group.addTask { [self] in
                    let finding = await isWanted(rows) ? find(rows[0]) : nil
                    if let finding { await then(rows, finding) }
                    return (rows[0].subject, finding)
                }
            }
            for await (subject, found) in group { findings[subject] = found }
            return findings
        }
    }

    private func host(of row: ImportRow) -> String { imports.subjects.address(of: row)?.host ?? "" }

    /// False if the user has stopped the import since this pass began.
    private func isWanted(_ rows: [ImportRow]) async -> Bool {
        guard session == nil else { return true }
        // If the read fails, the guard of the row's write still decides.
        for row in rows where (try? await imports.queue.isWaiting(row, of: name)) != false { return true }
        return false
    }

    private func find(_ row: ImportRow) async -> RemoteFinding {
        if let known = imports.subjects.known(row) { return known }
        guard let address = imports.subjects.address(of: row) else { return .nothing }
        guard silences.withLock({ $0[address.host, default: 0] }) < Self.silenceLimit, user(for: row) != nil else {
            return .silence
        }
        let finding = await imports.federation.search(address)
        silences.withLock { $0[address.host] = finding == .silence ? $0[address.host, default: 0] + 1 : nil }
        return finding
    }

    // MARK: - Ending rows

    private func settle(_ row: ImportRow, _ finding: RemoteFinding) async {
        // A cancelled search looks like an unreachable instance.
        guard !Task.isCancelled else { return }
        do {
            guard let outcome = try await outcome(of: row, finding) else { return }
            if session == nil { try await imports.queue.end(row, of: name, failure: outcome.failure) }
            ended.withLock { $0[row.identity] = outcome }
        } catch let problem as BlogError where problem.kind == .signedOut {
            // The user has just stopped the import, or overruled this row.
        } catch {
            if !Task.isCancelled { log.record(error, failingTo: "import an entry") }
        }
    }

    /// - Returns: nil if the row has to wait.
    private func outcome(of row: ImportRow, _ finding: RemoteFinding) async throws -> RowWriter.Outcome? {
        // The backup does not know whether the user stopped the import later.
        guard row.restored == index.read(\.lastRestore) else {
            return .failed(Phrase("Entries that were waiting when this site was restored from a backup"))
        }
        guard let user = user(for: row) else {
            return .failed(Phrase("Entries that were waiting when your account was suspended"))
        }
        return try await RowWriter(imports: imports, row: row, user: user).write(finding, isLast: row.added < oldest)
    }
}
