import BlogIndexing
import BlogStore
import Localization
import Timeouts
import TupleSpace

/// The end of an import's request: it stores the rows that need other instances, and makes a short first pass, so that a small file is
/// finished with the response.
struct ImportHandover: BlogService {
    let imports: ImportService
    let user: SignedInUser
    var database: BlogDatabase { imports.database }

    private static let patience = TimeSpan.seconds(5)
    /// The time for rows that cannot be stored, and so get no second pass.
    private static let onlyChance = TimeSpan.minutes(2)

    /// - Parameters:
    ///   - retried: see `ImportQueue.add`.
    ///   - skipped: everything that was left out so far.
    func run(
        _ rows: [ImportRow], retrying retried: Set<[String]>, skipped: SkippedItems, _ result: inout AccountImport
    ) async throws {
        let lists = imports.relationships.lists(of: user.name)
        let (now, restored) = (clock.now, index.read(\.lastRestore))
        let all = (rows + Self.failures(skipped)).map { row in
            var row = row
            (row.added, row.restored) = (now, restored)
            if row.kind == .list { row.list = lists.first { $0.title == row.detail }?.id }
            return row
        }
        let (stored, refused) = try await imports.queue.add(all, retrying: retried, due: now + Self.patience, as: user)
        result.waiting = await attempt(stored, session: nil, within: Self.patience, &result).count
        for row in await attempt(refused, session: user, within: Self.onlyChance, &result)
        where row.kind != .block || imports.subjects.handle(of: row) == nil {
            result.leftOut.add(
                Phrase("Entries that could not wait for their instance. Import the file again later"), row.address)
        }
        result.hasUnlistedFailures =
            skipped.lacksNames || !refused.isEmpty && !(skipped.isEmpty && result.leftOut.isEmpty)
    }

    /// - Returns: the rows that have not ended.
    private func attempt(
        _ rows: [ImportRow], session: SignedInUser?, within time: TimeSpan, _ result: inout AccountImport
    ) async -> [ImportRow] {
        let rows = rows.filter { $0.failure == nil }
        guard !rows.isEmpty else { return [] }
        let pass = ImportPass(imports, of: user.name, session: session)
        _ = await withTimeout(time.duration) { await pass.run(rows) }
        await pass.blockHandles(of: rows)
        let outcomes = pass.outcomes
        var waiting: [ImportRow] = []
        for row in rows {
            switch outcomes[row.identity] {
            case .added?: if row.kind != .list { result.marks += 1 }
            case .unchanged?: continue
            case .failed(let reason)?: result.leftOut.add(reason, row.label)
            case nil: waiting.append(row)
            }
        }
        return waiting
    }

    private static func failures(_ skipped: SkippedItems) -> [ImportRow] {
        var seen: Set<[String]> = []
        return skipped.reasons.flatMap { reason in
            let unnamed = reason.count - reason.names.count
            return (reason.names + (unnamed > 0 ? ["\(unnamed) ×"] : [])).map {
                ImportRow(.other, $0).failing(reason.phrase)
            }
        }.filter { seen.insert($0.identity).inserted }
    }
}
