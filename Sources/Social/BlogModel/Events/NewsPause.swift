import RecordCoding
import TupleSpace

/// The minutes after an event's news has notified people. Further changes by the same person only rewrite the news post,
/// and one more notification follows when the pause ends. So quick changes flood nobody, and everybody learns the last state.
package struct NewsPause: Equatable, Sendable {
    enum Column: Int, CaseIterable { case event, sender, map }
    static let layout = RecordLayout<Column>(
        "news pause", in: BlogSpaces.settings, limits: .servers(.tiny, .passing),
        onAccountDeletion: .remove(whereNamedIn: [.sender]), afterRestore: .fromBackup)

    package static let length = TimeSpan.minutes(2)
    /// The first cancellation and its undoing never wait.
    private static let urgentReversals = 2

    package var event: TupleID
    package let sender: AccountName
    private let start: WallTime
    /// Whether the event has changed since the last notification.
    package private(set) var holdsChange = false
    /// How often a cancellation or its undoing has notified at once, since the changes began.
    private let reversals: Int

    private init(event: TupleID, sender: AccountName, start: WallTime, reversals: Int) {
        (self.event, self.sender, self.start, self.reversals) = (event, sender, start, reversals)
    }

    /// The pause after a change. The change notifies at once unless the result `holdsChange`.
    package init(
        after change: EventNews.Change, of event: TupleID, by sender: AccountName, during former: NewsPause?,
        at now: WallTime
    ) {
        let isReversal = change == .cancelled || change.undoesCancellation
        guard let former, former.sender == sender else {
            self.init(event: event, sender: sender, start: now, reversals: isReversal ? 1 : 0)
            return
        }
        if former.isOver(at: now) || isReversal && former.reversals < Self.urgentReversals {
            self.init(event: event, sender: sender, start: now, reversals: former.reversals + (isReversal ? 1 : 0))
        } else {
            self = former
            (self.event, holdsChange) = (event, true)
        }
    }

    /// A clock that was put back must not hold a change up.
    package func isOver(at now: WallTime) -> Bool { now >= start + Self.length || now + Self.length < start }

    /// The pause after the held change has notified people.
    package func renewed(at now: WallTime) -> NewsPause {
        NewsPause(event: event, sender: sender, start: now, reversals: reversals)
    }

    // MARK: - The record

    package static func template(of event: TupleID? = nil) -> Template {
        layout.template([.event: event.map { .id($0) }])
    }

    package init?(_ stored: StoredTuple) {
        guard let row = Self.layout.row(stored), let event = row[.event].tupleID, let sender = row[.sender].name,
            let entries = row[.map].entries, let start = entries["start"]?.time
        else { return nil }
        self.init(event: event, sender: sender, start: start, reversals: entries["reversals"]?.int ?? 0)
        holdsChange = entries["held"] == .bool(true)
    }

    package var written: Transaction.Step { .write(fields, to: Self.layout.space) }
    /// Fails if the stored pause has changed.
    package var taken: Transaction.Step { .take(space: Self.layout.space, .init(exactly: fields)) }

    private var fields: [Value] {
        Self.layout.fields {
            switch $0 {
            case .event: .id(event)
            case .sender: .name(sender)
            case .map: .map(["start": .time(start), "reversals": .int(Int64(reversals)), "held": .bool(holdsChange)])
            }
        }
    }
}
