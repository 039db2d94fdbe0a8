import Localization
import TupleSpace

/// The later dates of a weekly event that were cancelled, or that take place again.
package struct DateChanges: Hashable, Sendable {
    package private(set) var cancelled = DaysOff()
    private var reinstated: Set<UInt64> = []

    package init() {}

    /// Beginning or ending a series changes no dates.
    package init(from old: EventPlan, to new: EventPlan) {
        guard old.occasion.isWeekly, new.occasion.isWeekly else { return }
        let (before, now) = (old.daysOff.reasons, new.daysOff.reasons)
        cancelled = DaysOff(now.filter { before[$0.key] == nil })
        reinstated = Set(before.keys.filter { now[$0] == nil && new.laterDays.contains($0) })
    }

    package var isEmpty: Bool { lastDay == nil }
    var lastDay: UInt64? { reinstated.union(cancelled.reasons.keys).max() }
    var hasOnlyCancellations: Bool { reinstated.isEmpty }

    /// These changes, and the earlier ones that still hold for the plan.
    package func including(_ earlier: DateChanges, of plan: EventPlan) -> DateChanges {
        var all = DateChanges()
        let days = [self, earlier].flatMap { $0.cancelled.days + $0.reinstated }
        for day in days where plan.laterDays.contains(day) {
            all.cancelled.reasons[day] = plan.daysOff.reasons[day]
            if plan.daysOff.reasons[day] == nil { all.reinstated.insert(day) }
        }
        return all
    }

    /// One line for each reason, such as `Cancelled: Feb 9, 2027 · Feb 16, 2027 (Holidays)`.
    package func lines(_ say: Language) -> [String] {
        func text(_ days: [UInt64]) -> String {
            days.map { say.date(WallTime(dayNumber: $0)) }.joined(separator: " · ")
        }
        var (lines, seen) = ([String](), Set<String>())
        for reason in cancelled.days.compactMap({ cancelled.reasons[$0] }) where seen.insert(reason).inserted {
            let dates = text(cancelled.days.filter { cancelled.reasons[$0] == reason })
            let subject = reason.isEmpty ? dates : "\(dates) (\(reason))"
            lines.append(say("Cancelled: \(subject)"))
        }
        return lines + (reinstated.isEmpty ? [] : [say("No longer cancelled: \(text(reinstated.sorted()))")])
    }

    // MARK: - As it is kept

    init(_ entries: [Value.MapEntry]) {
        cancelled = DaysOff(stored: entries["off"])
        if case .list(let days)? = entries["on"] { reinstated = Set(days.compactMap(DaysOff.day)) }
    }

    var value: Value { .map(["off": cancelled.value, "on": .list(reinstated.sorted().map { .unsigned($0) })]) }
}
