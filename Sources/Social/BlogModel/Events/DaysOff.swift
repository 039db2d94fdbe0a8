import BlogText
import Localization
import TupleSpace

/// The cancelled dates of a weekly event that are no posts, each with its reason.
package struct DaysOff: Hashable, Sendable {
    package static let reasonLength = 200
    /// A news post must have room for a reason for each date.
    package static let reasonBytes = reasonLength * 8

    /// The keys are values of `EventTime.day`. A reason may be empty.
    package var reasons: [UInt64: String]

    package init(_ reasons: [UInt64: String] = [:]) { self.reasons = reasons }

    package var days: [UInt64] { reasons.keys.sorted() }

    package static func problem(reason: String) -> Phrase? {
        let fits = reason.utf8.count <= reasonBytes && reason.count <= reasonLength
        return fits && Occasion.isLine(reason)
            ? nil : Phrase("A reason is one line with at most \(reasonLength) characters.")
    }

    // MARK: - As it is kept

    init(stored: Value?) {
        self.init()
        guard case .list(let list)? = stored else { return }
        for entries in list.compactMap(\.entries) {
            if let day = entries["day"].flatMap(Self.day) { reasons[day] = entries["reason"]?.text ?? "" }
        }
    }

    static func day(stored: Value) -> UInt64? { stored.unsigned.flatMap { $0 < Poll.endLimit.dayNumber ? $0 : nil } }

    var value: Value? {
        let list = days.map { Value.map(["day": .unsigned($0), "reason": reasons[$0].map { .string($0) }]) }
        return list.isEmpty ? nil : .list(list)
    }
}
