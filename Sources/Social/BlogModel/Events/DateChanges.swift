import Localization
import TupleSpace

/// The later dates of a weekly event that were cancelled, or that take place again.
package struct DateChanges: Hashable, Sendable {
    package private(set) var cancelled = DaysOff()
    private var reinstated: Set<UInt64> = []
    /// The days whose change an earlier post has told of.
    private var repeated: Set<UInt64> = []

    package init() {}

    /// Beginning or ending a series changes no dates.
    package init(from old: EventPlan, to new: EventPlan) {
        guard old.occasion.isWeekly, new.occasion.isWeekly else { return }
        let (before, now) = (old.daysOff.reasons, new.daysOff.reasons)
        cancelled = DaysOff(now.filter { before[$0.key] == nil })
        reinstated = Set(before.keys.filter { now[$0] == nil && new.laterDays.contains($0) })
    }

    package var isEmpty: Bool { lastDay == nil }
    var lastDay: UInt64? { days.max() }
    var hasOnlyCancellations: Bool { reinstated.isSubset(of: repeated) }
    private var days: Set<UInt64> { reinstated.union(cancelled.reasons.keys) }

    /// These changes, and the earlier ones that still hold for the plan.
    /// - Parameter areKnown: whether people have heard of all the earlier ones.
    package func including(_ earlier: DateChanges, areKnown: Bool, of plan: EventPlan) -> DateChanges {
        var all = DateChanges()
        all.repeated = (areKnown ? earlier.days : earlier.repeated).subtracting(days).intersection(plan.laterDays)
        for day in days.union(earlier.days) where plan.laterDays.contains(day) {
            all.cancelled.reasons[day] = plan.daysOff.reasons[day]
            if plan.daysOff.reasons[day] == nil { all.reinstated.insert(day) }
        }
        return all
    }

    func newLines(_ say: Language) -> [String] { lines(of: days.subtracting(repeated), say) }
    func repeatedLines(_ say: Language) -> [String] { lines(of: repeated, say) }

    /// One line for each reason, such as `Cancelled: Feb 9, 2027 · Feb 16, 2027 (Holidays)`.
    private func lines(of days: Set<UInt64>, _ say: Language) -> [String] {
        let (off, on) = (cancelled.days.filter(days.contains), reinstated.intersection(days))
        func text(_ days: [UInt64]) -> String {
            days.map { say.date(WallTime(dayNumber: $0)) }.joined(separator: " · ")
        }
        var (lines, seen) = ([String](), Set<String>())
        for reason in off.compactMap({ cancelled.reasons[$0] }) where seen.insert(reason).inserted {
            let dates = text(off.filter { cancelled.reasons[$0] == reason })
            let subject = reason.isEmpty ? dates : "\(dates) (\(reason))"
            lines.append(say("Cancelled: \(subject)"))
        }
        return lines + (on.isEmpty ? [] : [say("No longer cancelled: \(text(on.sorted()))")])
    }

    // MARK: - As it is kept

    init(_ entries: [Value.MapEntry]) {
        cancelled = DaysOff(stored: entries["off"])
        if case .list(let days)? = entries["on"] { reinstated = Set(days.compactMap(DaysOff.day)) }
        if case .list(let days)? = entries["repeated"] { repeated = Set(days.compactMap(DaysOff.day)) }
    }

    var value: Value {
        func list(_ days: Set<UInt64>) -> Value { .list(days.sorted().map { .unsigned($0) }) }
        return .map([
            "off": cancelled.value, "on": list(reinstated), "repeated": repeated.isEmpty ? nil : list(repeated),
        ])
    }
}
