import BlogIndexing
import BlogStore
import Synchronization
import TupleSpace

/// Continues imports in the background. A server claims one account at a time for a pass over its waiting rows.
final class ImportWorker: BlogService {
    private let imports: ImportService
    private let running = Mutex<Set<AccountName>>([])
    var database: BlogDatabase { imports.database }

    private static let accountsAtOnce = 8
    /// Another server continues this long after the death of this one.
    private static let lease = Duration.seconds(15)

    init(_ imports: ImportService) { self.imports = imports }

    /// Runs until the task is cancelled. No account waits for the end of another's pass, unless all places are taken.
    func run(_ runner: JobRunner) async {
        await withDiscardingTaskGroup { group in
            await runner.run("continue imports", every: .seconds(2), if: { await !dueRuns().isEmpty }) { permit in
                for run in await dueRuns() where running.withLock({ $0.count }) < Self.accountsAtOnce {
                    guard let account = index.read({ $0.accounts[run.user.key] }) else { continue }
                    let claim = Claim(.accountImport(account: .id(account.id)), of: database)
                    guard try await claim.state() == .free, try await claim.take(for: Self.lease) else { continue }
                    running.withLock { _ = $0.insert(run.user) }
                    group.addTask { await self.work(on: run, claim, permit) }
                }
            }
        }
    }

    private func dueRuns() async -> [ImportRun] {
        guard imports.federation.setting != nil, imports.federation.hasFinder else { return [] }
        let runs = await log.attempt(to: "read the waiting imports") { try await imports.queue.runs() } ?? []
        let busy = running.withLock { $0 }
        return runs.filter { $0.isDue(at: clock.now) && !busy.contains($0.user) }.sorted { $0.due < $1.due }
    }

    private func work(on run: ImportRun, _ claim: Claim, _ permit: JobPermit) async {
        defer { running.withLock { _ = $0.remove(run.user) } }
        await claim.extended(by: Self.lease) {
            _ = await log.attempt(to: "continue an import") {
                try await pass(run, permit)
                try await claim.release()
            }
        }
    }

    func pass(_ run: ImportRun, _ permit: JobPermit) async throws {
        let pass = ImportPass(imports, of: run.user, givingUpBefore: permit.time - .days(ImportRecords.retryDays))
        await pass.run(try await imports.queue.rows(of: run.user, .waiting))
        guard !Task.isCancelled else { return }
        try await imports.queue.reschedule(run, hasProgressed: !pass.outcomes.isEmpty)
    }
}
