import TupleSpace

/// A user's choice to have old posts deleted.
package struct AutoDeletionRule: Equatable, Sendable {
    /// The age at which a post is deleted.
    package var days: Int
    package var keepsPinned = true
    /// Only the author's own bookmarks count.
    package var keepsBookmarked = true
    package var keepsDirect = true

    package init(days: Int) { self.days = days }

    /// The time before which posts are too old.
    package func cutoff(at now: WallTime) -> WallTime { now - .days(days) }
}

/// A rule that its owner confirmed. Kept as `("auto-deletion", user, map)`.
package struct ConfirmedRule: Sendable {
    package let id: TupleID
    package let record: PersonalRecord
    package let rule: AutoDeletionRule
    /// The time of the site's last restore before the confirmation, or 0.
    package let restored: WallTime

    package init?(_ record: PersonalRecord, id: TupleID) {
        guard record.kind == .autoDeletion, record.isWellFormed, let entries = record[.map].entries,
            let days = entries["days"]?.int, BlogLimits.autoDeletionDays.contains(days)
        else { return nil }
        var rule = AutoDeletionRule(days: days)
        rule.keepsPinned = entries["keep pinned"] != .bool(false)
        rule.keepsBookmarked = entries["keep bookmarked"] != .bool(false)
        rule.keepsDirect = entries["keep direct"] != .bool(false)
        self.id = id
        self.record = record
        self.rule = rule
        restored = entries["restored"]?.time ?? .epoch
    }

    package static func record(_ rule: AutoDeletionRule, by name: AccountName, restored: WallTime) -> PersonalRecord {
        let map = Value.map([
            "days": .int(Int64(rule.days)), "keep pinned": .bool(rule.keepsPinned),
            "keep bookmarked": .bool(rule.keepsBookmarked), "keep direct": .bool(rule.keepsDirect),
            "restored": .time(restored),
        ])
        return PersonalRecord.autoDeletion(by: name, map: map)
    }
}
