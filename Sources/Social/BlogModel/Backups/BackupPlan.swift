import Glibc
import RecordCoding
import TupleSpace

/// How admins want the nightly backups. Kept as `("backup plan", map)` in the settings.
package struct BackupPlan: Equatable, Sendable {
    static let layout = RecordLayout<MapColumn>(
        "backup plan", in: BlogSpaces.settings, limits: .servers(.large, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromLatestState)

    package static let retentionRange = 2...60

    package var isNightly: Bool
    /// A backup goes once so many later nights have passed their trial.
    package var kept: Int
    /// Rises with each change. If a place has recorded a higher one, the site has gone back.
    package var revision: Int

    package init(isNightly: Bool, kept: Int = 7, revision: Int = 0) {
        (self.isNightly, self.kept, self.revision) = (isNightly, kept, revision)
    }

    package static let template = layout.template(last: .map)

    package var fields: [Value] {
        Self.layout.fields(
            map: .map([
                "nightly": .bool(isNightly), "kept": .unsigned(UInt64(kept)),
                "revision": revision == 0 ? nil : .unsigned(UInt64(revision)),
            ]))
    }

    package init?(_ fields: [Value]) {
        guard let entries = Self.layout.row(fields)?[.map].entries, let kept = entries["kept"]?.int,
            Self.retentionRange.contains(kept)
        else {
            return nil
        }
        let revision = entries["revision"]?.int.flatMap { UInt32(exactly: $0) } ?? 0
        self.init(isNightly: entries["nightly"] == .bool(true), kept: kept, revision: Int(revision))
    }

    /// The plan of a site that has gone back to this plan from another one. It keeps as much as either of them.
    /// - Returns: nil if the site has not gone back, because the other plan is the same or an earlier one.
    package func afterGoingBack(from other: BackupPlan) -> BackupPlan? {
        guard other.revision >= revision, other != self else { return nil }
        var longer = other
        (longer.isNightly, longer.kept) = (isNightly || other.isNightly, max(kept, other.kept))
        if longer != other { longer.revision += 1 }
        return longer
    }

    // MARK: - Times

    private static let (hour, day): (Int64, Int64) = (3_600, 86_400)

    /// The last time that it was three o'clock at night.
    /// - Parameter secondsEast: the difference between the local time and UTC.
    package static func lastNight(before now: WallTime, secondsEast: Int) -> WallTime {
        let local = Int64(now.seconds) + Int64(secondsEast) - 3 * hour
        let night = local - local % day + 3 * hour - Int64(secondsEast)
        return WallTime(seconds: UInt64(max(0, night)))
    }

    /// The number of the last night, by this machine's time zone. A change to summer time begins no night.
    package static func numberOfNight(before time: WallTime) -> Int64 {
        (Int64(time.seconds) + Int64(secondsEast(at: time)) - 3 * hour) / day
    }

    /// The number of nights that have begun between two times.
    package static func nights(from start: WallTime, to end: WallTime) -> Int {
        Int(numberOfNight(before: end) - numberOfNight(before: start))
    }

    /// This machine's difference from UTC at this time.
    package static func secondsEast(at now: WallTime) -> Int {
        var (seconds, parts) = (time_t(now.seconds), tm())
        localtime_r(&seconds, &parts)
        return parts.tm_gmtoff
    }
}

/// The age of the last good backup.
package struct BackupAge: Equatable, Sendable {
    /// From this age on, in days, a backup is too old: by hand, and if there should be one every night.
    package static let (daysByHand, daysIfNightly) = (8, 2)

    /// Whole days; nil if there is no backup.
    package let days: Int?
    package let isOld: Bool

    package init(_ backup: Backup?, _ plan: BackupPlan, now: WallTime) {
        days = backup.map { Int(now.since($0.time).wholeDays) }
        let limit = plan.isNightly ? Self.daysIfNightly : Self.daysByHand
        isOld = days.map { $0 >= limit } ?? true
    }
}
