import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import Localization
import RecordCoding
import Synchronization
import Timeouts
import TupleSpace

/// Knows whether an empty site waits for its admin to restore a backup, or to begin anew with a first account.
///
/// An empty server that finds backups has probably lost its data. If it served, apps would discard their tokens, other instances would forget its
/// users, and strangers could post under their names. The server that finds backups writes a tuple, so that all servers of its cluster wait.
package final class RestoreChoice: BlogService {
    package let database: BlogDatabase
    private let site: SiteService
    private let restoring: RestoreService
    /// Nil until the first decision.
    private let latest = Mutex<Bool?>(nil)
    private let search = Mutex<(task: Task<Bool, Never>, began: ContinuousClock.Instant)?>(nil)

    package init(database: BlogDatabase, site: SiteService, restoring: RestoreService) {
        self.database = database
        self.site = site
        self.restoring = restoring
    }

    private var backups: BackupService { restoring.backups }
    private var isRestored: Bool { restoring.restored != nil }

    /// Each request asks this, so a site that does not wait gets its answer from memory.
    package func isPending() async -> Bool {
        if site.accounts.isKnownToHaveAccounts || latest.withLock({ $0 == false }) { return false }
        return await decide()
    }

    /// Tells the server whether to refuse native clients, until the site has accounts and is open, or the task is cancelled.
    package func run() async {
        guard let store = backups.store else { return }
        var told: Bool?
        var toldOfStrangers = false
        repeat {
            // A server that is busy or stopping keeps its last decision.
            let isClosed = (try? await isClosedByRestore()) ?? told ?? isRestored
            let refuses = await decide() || isClosed
            // This comes first, so that no stranger gets in between the two.
            let refusesStrangers = site.accounts.mayAwaitAdmin
            if refusesStrangers != toldOfStrangers { store.setRefusesStrangers(refusesStrangers) }
            toldOfStrangers = refusesStrangers
            if refuses != told { store.setAwaitsRestore(refuses) }
            told = refuses
            if !refuses, !refusesStrangers, site.accounts.isKnownToHaveAccounts, restoring.isKnownToBeOver { return }
            // Tuples of other servers cause no event here.
        } while await Task.pause(for: told == true || toldOfStrangers ? .milliseconds(200) : .seconds(1))
    }

    /// While a restored site is closed, revoked tokens may still be valid, and private topics public.
    private func isClosedByRestore() async throws -> Bool {
        guard try await site.accounts.hasAccounts() else { return false }
        return try await restoring.stage() != nil
    }

    private func decide() async -> Bool {
        // A server that is busy or stopping keeps its last decision.
        guard let isPending = try? await look() else { return latest.withLock { $0 ?? false } }
        latest.withLock { $0 = isPending }
        return isPending
    }

    private func look() async throws -> Bool {
        guard let store = backups.store, !isRestored else { return false }
        // Read this first. Only a complete index shows that the reads below see the whole cluster's state.
        let isCurrent = index.view.isSettled
        if try await site.accounts.hasAccounts() { return false }
        let own = FoundBackups.layout.template([.server: .string(store.serverName)])
        let isMarked = try await has(own)
        let findsBackups = await findsBackups(again: isMarked, store)
        if isMarked, !findsBackups {
            _ = try await server.takeAll(own, from: BlogSpaces.settings, page: Page(limit: 100))
        }
        if try await has(FoundBackups.layout.template()) { return true }
        guard findsBackups, try await isEmpty() else { return false }
        guard isCurrent else { return true }
        // If this fails, the next look tries again.
        try? await database.commitUnlessChanged(
            BlogTransaction([
                .absent(space: BlogSpaces.settings, .init(own)),
                .write(FoundBackups.fields(server: .string(store.serverName)), to: BlogSpaces.settings),
            ]))
        return true
    }

    private func has(_ template: Template) async throws -> Bool {
        try await server.count(template, in: BlogSpaces.settings, consistency: .local).count > 0
    }

    /// A cluster without accounts may be in use for queues or locks. Then it has tuples, or has made the backups itself.
    private func isEmpty() async throws -> Bool {
        guard try await site.lastBackup() == nil,
            case .spaces(let spaces, let more) = try await admin.ask(
                .spaces(after: nil, limit: 100), consistency: .local
            ).reply
        else { return false }
        return !more && spaces.allSatisfy { $0.tuples == 0 || $0.name == BlogSpaces.settings }
    }

    /// A place that cannot be read may have backups, too.
    /// - Parameter again: whether to repeat an old search. The admin may have moved the backups away.
    private func findsBackups(again: Bool, _ store: any SiteBackups) async -> Bool {
        let task = search.withLock { search in
            if let search, !again || .now - search.began < .seconds(store.isBucket ? 15 : 2) { return search.task }
            let task = Task { [backups] in (try? await backups.saved().isEmpty) != true }
            search = (task, .now)
            return task
        }
        return await task.value
    }
}

extension BlogError {
    package static let awaitsRestore = BlogError(
        .outOfOrder,
        "This server is empty, and waits for its admin to restore a backup. The link for that is in the server’s log."
    )
}
