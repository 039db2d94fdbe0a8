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

    /// Whether this backup may go: once `nights` later nights have passed their trial, or once as many of its own kind replace it.
    /// - Parameter others: sound backups of the site.
    func isReplaced(by others: [RetainedBackup], nights: Int) -> Bool {
        guard missingNights(among: others, of: nights) > 0 else { return true }
        let peers = successors(among: others).filter(isPeer)
        guard saved.kind == .byHand else { return peers.count >= nights }
        // Many presses of the button must not replace the backups of earlier days.
        let sameNight = peers.count { $0.night == night && $0.history == history }
        return max(Set(peers.map(\.night)).count, sameNight) >= nights
    }

    /// The number of nights that must still pass their trial.
    func missingNights(among others: [RetainedBackup], of nights: Int) -> Int {
        let passed = successors(among: others).filter { $0.saved.kind == .nightly && $0.saved.trial == .passed }
        return nights - Set(passed.map(\.night)).count
    }

    /// The later backups. Those of another copy of the site count only from the time at which this one's history has ended.
    private func successors(among others: [RetainedBackup]) -> [RetainedBackup] {
        let own = others.filter { $0.history == history }
        return others.filter { other in
            other.isLater(than: self) && (other.history == history || !own.contains { $0.isLater(than: other) })
        }
    }

    /// Backups by hand replace only each other, and so do those without a passed trial.
    private func isPeer(_ later: RetainedBackup) -> Bool {
        guard later.saved.kind == saved.kind else { return false }
        if saved.kind == .byHand, later.saved.trial == .passed { return true }
        return saved.trial == .notPassed && later.saved.trial == .notPassed && later.history == history
    }
}
