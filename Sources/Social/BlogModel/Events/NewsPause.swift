import RecordCoding
import TupleSpace

/// The minutes after an event's news has notified people. Further changes only rewrite the news post,
/// and one more notification follows when the pause ends. So quick changes flood nobody, and everybody learns the last state.
package struct NewsPause: Equatable, Sendable {
    enum Column: Int, CaseIterable { case event, sender, map }
    static let layout = RecordLayout<Column>(
        "news pause", in: BlogSpaces.settings, limits: .servers(.tiny, .passing),
        onAccountDeletion: .remove(whereNamedIn: [.sender]), afterRestore: .fromBackup)

    package static let length = TimeSpan.minutes(2)
    /// The first cancellation and its undoing never wait.
    private static let urgentReversals = 2

    package private(set) var event: TupleID
    /// The person who made the last change.
    package private(set) var sender: AccountName
    private var start: WallTime
    /// Whether the event has changed since the last notification.
    package private(set) var holdsChange = false
    /// How often a cancellation or its undoing has notified at once, since the changes began.
    private var reversals = 0
    /// Whether a second person's change has notified at once. So an owner's correction need not wait for a member's changes.
    private var isOverruled = false

    private init(event: TupleID, sender: AccountName, start: WallTime) {
        (self.event, self.sender, self.start) = (event, sender, start)
    }

    /// The pause after a change. The change notifies at once unless the result `holdsChange`.
    package init(
        after change: EventNews.Change, of event: TupleID, by sender: AccountName, during former: NewsPause?,
        at now: WallTime
    ) {
        self = former ?? NewsPause(event: event, sender: sender, start: now)
        let isReversal = change == .cancelled || change.undoesCancellation
        let isUrgent = isReversal && reversals < Self.urgentReversals
        let overrules = sender != self.sender && !isOverruled
        holdsChange = former?.isOver(at: now) == false && !isUrgent && !overrules
        (self.event, self.sender) = (event, sender)
        guard !holdsChange else { return }
        start = now
        if isUrgent { reversals += 1 } else if overrules { isOverruled = true }
    }

    /// A clock that was put back must not hold a change up.
    package func isOver(at now: WallTime) -> Bool { now >= start + Self.length || now + Self.length < start }

    /// The pause after the held change has notified people.
    package func renewed(at now: WallTime) -> NewsPause {
        var next = self
        (next.start, next.holdsChange) = (now, false)
        return next
    }

    // MARK: - The record

    package static func template(of event: TupleID? = nil) -> Template {
        layout.template([.event: event.map { .id($0) }])
    }

    package init?(_ stored: StoredTuple) {
        guard let row = Self.layout.row(stored), let event = row[.event].tupleID, let sender = row[.sender].name,
            let entries = row[.map].entries, let start = entries["start"]?.time
        else { return nil }
        self.init(event: event, sender: sender, start: start)
        reversals = entries["reversals"]?.int ?? 0
        (holdsChange, isOverruled) = (entries["held"] == .bool(true), entries["overruled"] == .bool(true))
    }

    package var written: Transaction.Step { .write(fields, to: Self.layout.space) }
    /// Fails if the stored pause has changed.
    package var taken: Transaction.Step { .take(space: Self.layout.space, .init(exactly: fields)) }

    private var fields: [Value] {
        Self.layout.fields {
            switch $0 {
            case .event: .id(event)
            case .sender: .name(sender)
            case .map:
                .map([
                    "start": .time(start), "reversals": .int(Int64(reversals)), "held": .bool(holdsChange),
                    "overruled": .bool(isOverruled),
                ])
            }
        }
    }
}
