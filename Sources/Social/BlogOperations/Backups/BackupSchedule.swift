import BlogModel

/// Decides when a server makes a backup by itself.
struct BackupSchedule {
    typealias Kind = SavedBackup.Kind

    /// A pause that doubles each time.
    private struct Pace {
        let first: TimeSpan
        let longest: TimeSpan
        var last: (time: WallTime, pause: TimeSpan)?

        func allows(_ now: WallTime) -> Bool { last.map { now >= $0.time + $0.pause || now < $0.time } ?? true }

        mutating func note(_ now: WallTime) {
            let doubled = last.flatMap { now < $0.time + longest * 2 ? min($0.pause * 2, longest) : nil }
            last = (now, doubled ?? first)
        }
    }

    /// Servers that share a place leave the night's backup to the one before them for so long. The others do not all work at once.
    private static let turnLength = TimeSpan.minutes(10)

    /// A program may move each backup away as soon as it is there, and a flood of writes may need one extra backup after another. Neither must
    /// keep the server busy.
    private var nightly = Pace(first: .seconds(2), longest: .hours(8))
    private var extra = Pace(first: .seconds(10), longest: .hours(1))
    /// The pause after a failure. A clock that is put back ends it.
    private var retry = WallTime.epoch..<WallTime.epoch

    static func night(before now: WallTime) -> WallTime {
        BackupPlan.lastNight(before: now, secondsEast: BackupPlan.secondsEast(at: now))
    }

    /// Whether a server has made a backup since the last night began.
    static func hasTonights(_ backups: [SavedBackup], at now: WallTime) -> Bool {
        let tonight = night(before: now)...(now + .hours(1))
        return backups.contains { SavedBackup.time(ofName: $0.name).map(tonight.contains) ?? false }
    }

    /// - Parameter turn: see `SiteBackups.turn`; nil if there are no nightly backups.
    func due(at now: WallTime, among backups: [SavedBackup], turn: Int?, wantsExtra: Bool) -> Kind? {
        guard let turn, !Self.hasTonights(backups, at: now), !retry.contains(now), nightly.allows(now),
            now >= Self.night(before: now) + Self.turnLength * UInt64(turn)
        else { return wantsExtra && extra.allows(now) ? .extra : nil }
        // A restore is no night.
        return backups.isEmpty && wantsExtra ? (extra.allows(now) ? .extra : nil) : .nightly
    }

    /// - Parameter failure: how long to wait after a failure.
    mutating func note(_ kind: Kind, at now: WallTime, failure: TimeSpan? = nil) {
        guard kind == .nightly else { return extra.note(now) }
        if let failure { retry = now..<now + failure } else { nightly.note(now) }
    }
}
