import Microblog
import Raft

/// A backup that a server has made, and the one rule by which it goes.
///
/// No date decides which of two backups is the later one, because a clock may be wrong. Dates only tell nights apart.
struct RetainedBackup: Sendable {
    let saved: SavedBackup
    /// Nil if its first bytes are damaged.
    let item: BackupCatalog.Item?
    let history: SiteHistory?
    /// The ids of the backups that its place had before it.
    let earlier: Set<String>
    let id: String
    private let night: Int64

    init(_ saved: SavedBackup, item: BackupCatalog.Item? = nil, history: SiteHistory? = nil, earlier: Set<String> = [])
    {
        (self.saved, self.item, self.history, self.earlier) = (saved, item, history, earlier)
        (id, night) = (Self.id(of: saved, index: item?.index), BackupPlan.numberOfNight(before: saved.time))
    }

    /// A clock that is put back can give a later backup the name of a deleted one, but not its log index.
    static func id(of saved: SavedBackup, index: LogIndex?) -> String { "\(saved.name) \(index?.rawValue ?? 0)" }

    /// False also if it is unknown.
    func isLater(than other: RetainedBackup) -> Bool {
        if earlier.contains(other.id) { return true }
        // The other one may be in a former folder.
        guard let item, let history = item.recorded, let former = other.item else { return false }
        return former.mayBelong(to: history) && former.index < item.index && !other.earlier.contains(id)
    }

    /// The earliest time at which it can have been made. A clock that was behind has dated it before its predecessors.
    func earliestTime(before now: WallTime) -> WallTime {
        let times = earlier.compactMap { SavedBackup.time(ofName: String($0.prefix { $0 != " " })) }
        return max(saved.time, times.filter { $0 <= now }.max() ?? .epoch)
    }

    /// Whether this backup may go: once `nights` later nights have passed their trial, or once as many of its own kind replace it.
    /// - Parameters:
    ///   - others: sound backups of the site.
    ///   - present: the history of the server that asks.
    func isReplaced(by others: [RetainedBackup], nights: Int, in present: SiteHistory) -> Bool {
        let later = successors(among: others, in: present)
        guard Self.passedNights(later) < nights else { return true }
        let peers = later.filter(isPeer)
        guard saved.kind == .byHand else { return peers.count >= nights }
        // Many presses of the button must not replace the backups of earlier days.
        let sameNight = peers.count { $0.night == night && $0.history == history }
        return max(Set(peers.map(\.night)).count, sameNight) >= nights
    }

    static func passedNights(_ backups: [RetainedBackup]) -> Int {
        Set(backups.filter { $0.saved.kind == .nightly && $0.saved.trial == .passed }.map(\.night)).count
    }

    /// The later backups that count. A restored copy may run beside its original, with other trials and a shorter plan.
    func successors(among others: [RetainedBackup], in present: SiteHistory) -> [RetainedBackup] {
        let own = others.filter { $0.history == history }
        func isOutlasted(_ other: RetainedBackup) -> Bool { own.contains { $0.isLater(than: other) } }
        let later = others.filter { $0.isLater(than: self) && ($0.history == history || !isOutlasted($0)) }
        guard history != present else { return later }
        // A history that goes on would have made a backup between two of the present nights.
        let ofPresent = others.filter { $0.history == present }
        let hasEnded = Self.passedNights(ofPresent) >= 2 && !ofPresent.contains(where: isOutlasted)
        return hasEnded ? later : later.filter { $0.history == present }
    }

    /// Backups by hand replace only each other, and so do those without a passed trial.
    private func isPeer(_ later: RetainedBackup) -> Bool {
        guard later.saved.kind == saved.kind else { return false }
        if saved.kind == .byHand, later.saved.trial == .passed { return true }
        return saved.trial == .notPassed && later.saved.trial == .notPassed && later.history == history
    }
}
