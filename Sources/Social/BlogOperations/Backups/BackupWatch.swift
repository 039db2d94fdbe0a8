import BlogActions
import BlogModel
import BlogStore
import Synchronization
import Timeouts

/// Keeps the record of the last backup true, and says when this server should replace a backup that is gone.
final class BackupWatch: Sendable {
    private struct State {
        /// A disk that hangs gets no second request.
        var isLooking = false
        /// The lost backup, and when this server first saw that.
        var loss: (backup: Backup, seen: WallTime)?
        /// The replacements that this server has made since its last nightly backup, and when it made the last one.
        var replacements: (count: UInt64, last: WallTime) = (0, .epoch)
    }

    /// The time between the turns of two servers. The claim keeps the second one from working at the same time.
    private static let turnLength = TimeSpan.seconds(5)
    /// Servers without a configured folder or bucket wait for so many turns more.
    private static let turnsOfNamedPlaces: UInt64 = 3
    /// The pause between replacements doubles up to 15 times, which makes it 18 hours.
    private static let (firstPause, doublings): (TimeSpan, UInt64) = (.seconds(2), 15)

    private let site: SiteService
    private let store: any SiteBackups
    private let state = Mutex(State())

    init(site: SiteService, store: any SiteBackups) {
        self.site = site
        self.store = store
    }

    /// Looks for the last backup, and corrects its record. If the disk or the cluster does not answer in time, the record stays as it is.
    func check(within timeout: Duration) async {
        let isFirst = state.withLock { state in
            defer { state.isLooking = true }
            return !state.isLooking
        }
        guard isFirst else { return }
        let search = Task { [self] in
            defer { state.withLock { $0.isLooking = false } }
            await site.log.attempt(to: "check the last backup") { try await correctRecord() }
        }
        _ = await search.result(within: timeout)
    }

    private func correctRecord() async throws {
        guard let last = try await site.lastBackup() else { return }
        switch try await store.find(last) {
        case .unchanged: break
        case .kept(let backup): _ = try await site.correct(last, to: backup)
        case .gone:
            guard try await site.correct(last, to: nil) else { return }
            store.warn("the last backup, \(last.file) on \(last.machine), is gone: see /admin/backups")
        }
    }

    /// Whether it is this server's turn to replace a lost backup.
    func isTurn(toReplace lost: Backup, at now: WallTime) -> Bool {
        let turns = UInt64(store.turn) + (store.isNamed ? 0 : Self.turnsOfNamedPlaces)
        return state.withLock { state in
            if state.loss?.backup != lost { state.loss = (lost, now) }
            // A program may move each backup away as soon as it is there. That must not keep the server busy.
            let pause = Self.firstPause * (1 << min(state.replacements.count, Self.doublings))
            return now >= (state.loss?.seen ?? now) + Self.turnLength * turns
                && now >= state.replacements.last + pause
        }
    }

    func noteReplacement(at now: WallTime) { state.withLock { $0.replacements = ($0.replacements.count + 1, now) } }

    func noteNightlyBackup() { state.withLock { $0.replacements = (0, .epoch) } }
}
