import Microblog
import Raft

/// Knows which histories have all changes of which others. Only their states decide that, and never the order of their dates.
struct HistoryComparison: Sendable {
    struct History: Sendable {
        var offer: RestoreOffer
        /// The last log index.
        var index = LogIndex.zero
        /// The time of the state with which a restore began it.
        var start: WallTime?
        /// Nil if its newest state cannot be reached.
        var writes: SiteWrites?

        /// The restore has copied that time, to the millisecond. So it identifies the state, even if the clock was wrong.
        fileprivate func beganWithEnd(of other: History) -> Bool { start == other.offer.time }

        fileprivate func includes(_ other: History) -> Bool {
            guard offer.history.isOfSameSite(as: other.offer.history) else { return false }
            if beganWithEnd(of: other) { return true }
            guard !other.beganWithEnd(of: self), let writes, let others = other.writes else { return false }
            // If a copy that nobody has used has a post that the site lacks, the site has deleted it.
            return !others.hasChanges(beyond: writes) && !(writes.isUnused && writes.hasChanges(beyond: others))
        }
    }

    /// The newest first.
    let histories: [History]
    /// For each history: itself, and those whose changes it has.
    private var included: [SiteHistory: Set<SiteHistory>] = [:]

    init(_ histories: [History]) {
        self.histories = histories.sorted { $0.offer.time > $1.offer.time }
        for one in histories {
            let found = histories.filter { $0.offer.history == one.offer.history || one.includes($0) }
            included[one.offer.history] = Set(found.map(\.offer.history))
        }
        for middle in histories.map(\.offer.history) {
            let further = included[middle] ?? []
            included = included.mapValues { $0.contains(middle) ? $0.union(further) : $0 }
        }
    }

    subscript(history: SiteHistory?) -> History? { histories.first { $0.offer.history == history } }

    func includes(_ one: History, _ other: History) -> Bool {
        included[one.offer.history]?.contains(other.offer.history) == true
    }

    /// The history that has all changes of the others; nil if there is none.
    func choice(among some: [History]) -> History? {
        // If several qualify, they have the same writes.
        let complete = some.filter { one in some.allSatisfy { includes(one, $0) } }
        return complete.first { $0.writes?.isUnused == false } ?? complete.first
    }

    var offers: RestoreOffers { RestoreOffers(histories.map(\.offer), choice: choice(among: histories)?.offer) }
}
