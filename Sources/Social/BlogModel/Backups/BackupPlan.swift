import Glibc
import RecordCoding
import TupleSpace

/// How admins want the nightly backups. Kept as `("backup plan", map)` in the settings.
package struct BackupPlan: Equatable, Sendable {
    static let layout = RecordLayout<MapColumn>(
        "backup plan", in: BlogSpaces.settings, limits: .servers(.large, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    package static let retentionRange = 2...60

    package var isNightly: Bool
    /// The number of backups that stay. Older ones are deleted.
    package var kept: Int

    package init(isNightly: Bool, kept: Int = 7) {
        self.isNightly = isNightly
        self.kept = kept
    }

    package static let template = layout.template(last: .map)

    package var fields: [Value] {
        Self.layout.fields(map: .map(["nightly": .bool(isNightly), "kept": .unsigned(UInt64(kept))]))
    }

    package init?(_ fields: [Value]) {
        guard let entries = Self.layout.row(fields)?[.map].entries, let kept = entries["kept"]?.int,
            Self.retentionRange.contains(kept)
        else {
            return nil
        }
        self.init(isNightly: entries["nightly"] == .bool(true), kept: kept)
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
