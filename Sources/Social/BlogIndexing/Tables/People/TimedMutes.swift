import BlogModel
import TupleSpace

/// The mutes that have an end, for as long as their tuples exist. A tuple outlasts its end if the site was off, because its lease stood still.
final class TimedMutes: IndexTable {
    struct Key: Hashable, Sendable {
        var user: AccountName
        var other: AccountName
    }

    struct Mute: Sendable {
        var id: TupleID
        var end: WallTime
        /// Whether `Person.muted` lacks the mute.
        var hasEnded: Bool
    }

    @exclusivity(unchecked) private var mutes: [Key: Mute] = [:]

    func add(_ mute: Mute, _ key: Key) { mutes[key] = mute }
    func remove(_ key: Key) -> Mute? { mutes.removeValue(forKey: key) }

    /// The mutes whose end has come, and those that were ended by a clock that has gone back since.
    func outdated(at now: WallTime) -> [Key] { mutes.compactMap { $1.hasEnded == ($1.end <= now) ? nil : $0 } }
}
