import BlogModel
import ClusterStatus

/// What the members' records say of the site's backups.
package struct BackupHealth: Sendable {
    /// By the names of their servers.
    package let places: [PlaceRecord]
    /// The newest backup, wherever it is.
    package let last: Backup?
    /// Whether there was a backup, and there is none now.
    package let isLost: Bool
    package let plan: BackupPlan
    package internal(set) var facts = SiteFacts.Backups()

    static let publicBucket =
        "strangers can read this bucket without a key, and backups contain private messages and password hashes. "
        + "Make it private at its provider. If it has backups already, treat that as a break-in"

    /// - Parameter saved: the last backup that somebody saved by hand, or that a server of an earlier release made.
    init(places: [PlaceRecord], saved: Backup?, hasLostSaved: Bool, plan: BackupPlan) {
        let byHand = saved?.place == nil || places.isEmpty ? saved : nil
        (self.places, self.plan) = (places, plan)
        last = (places.compactMap(\.backup) + [byHand].compactMap(\.self)).max { $0.time < $1.time }
        isLost = last == nil && (hasLostSaved || places.contains(where: \.isEmptied))
        func errors(_ error: (PlaceRecord) -> String?) -> String? {
            let all = places.compactMap { at in error(at).map { "server \(at.server), \(at.place): \($0)" } }
            return all.isEmpty ? nil : all.joined(separator: "; ")
        }
        facts.openBucket = errors { $0.isPublic ? Self.publicBucket : nil }
        facts.backupError = errors { $0.isPublic ? nil : $0.backupError }
        facts.logCopyError = errors { $0.isPublic ? nil : $0.logError }
        facts.trialError = errors { $0.trialError }
        facts.keptLonger = errors { $0.keptReason ?? $0.formerReason }
    }

    /// When a trial restore last succeeded at any server; nil if none has.
    package var tried: WallTime? { places.map(\.tried).filter { $0 > .epoch }.max() }

    /// A new site needs no backup yet.
    mutating func judgeAge(at now: WallTime, ofSiteSince start: WallTime) {
        let age = BackupAge(last, plan, now: now)
        guard age.isOld else { return }
        let isNew = now <= start + .days(plan.isNightly ? BackupAge.daysIfNightly : BackupAge.daysByHand)
        facts.missing = age.days.map { .old(days: $0) } ?? (isLost ? .gone : isNew ? nil : .neverMade)
    }
}
