import RecordCoding
import TupleSpace

/// Remembers which news was queued for one person, so that each is mailed once and no member floods them with events.
package struct MailedNews: Equatable, Sendable {
    /// The facts about a notification that decide whether it gets a mail.
    package struct Item: Sendable {
        package let notification: BlogNotification
        package var pace: MailPace
        package let time: WallTime
        package var isUnread = true
        package var event: TupleID?
        package var isCancellation = false
        /// Whether the recipient has answered the event.
        package var isAnswered = false
        package var isByStaff = false

        package init(_ notification: BlogNotification, _ pace: MailPace, at time: WallTime) {
            (self.notification, self.pace, self.time) = (notification, pace, time)
        }

        package var id: TupleID { notification.id.tuple }
    }

    private struct Charge: Equatable {
        let sender: AccountName
        let time: WallTime
    }

    enum Column: Int, CaseIterable { case user, version, map }
    static let layout = RecordLayout<Column>(
        "mailed news", in: BlogSpaces.credentials, limits: .servers(.medium, .onePer("account")),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .fromBackup)

    /// The entries that each list keeps.
    package static let remembered = 300

    private let name: AccountName
    /// Zero until the record is stored.
    private var version: UInt64 = 0
    /// All news of events up to this one is handled, except reminders.
    package var newest = TupleID.zero
    /// The same for the paces that are mailed in bundles.
    package var bundled: [MailPace: TupleID] = [:]
    /// The handled reminders of the last days. A reminder can appear after news with a higher id.
    package var reminders: [TupleID] = []
    /// The news of events beyond a sender's quota. It goes into the daily mail.
    package private(set) var excess: [TupleID] = []
    /// The events whose last mail said that they take place.
    private var announced: [TupleID] = []
    /// The events whose last mail was a cancellation.
    private var cancelled: [TupleID] = []
    private var charges: [Charge] = []

    /// - Parameter fields: the stored record, if there is one.
    package init(of name: AccountName, _ fields: [Value]?) {
        self.name = name
        guard let fields, let row = Self.layout.row(fields), let entries = row[.map].entries else { return }
        func list(_ value: Value?) -> [Value] { if case .list(let list)? = value { list } else { [] } }
        version = row[.version].unsigned ?? 0
        newest = entries["newest"]?.tupleID ?? .zero
        // Release 0.5.0 has mailed owners' posts with the events. It has at most counted the other posts.
        for pace in MailPace.bundled {
            bundled[pace] = entries[pace.rawValue]?.tupleID ?? (pace == .ownersPost ? newest : .zero)
        }
        reminders = list(entries["reminders"]).compactMap(\.tupleID)
        excess = list(entries["excess"]).compactMap(\.tupleID)
        announced = list(entries["announced"]).compactMap(\.tupleID)
        cancelled = list(entries["cancelled"]).compactMap(\.tupleID)
        charges = zip(list(entries["senders"]).compactMap(\.name), list(entries["times"]).compactMap(\.time))
            .map { Charge(sender: $0, time: $1) }
    }

    /// Whether no mail was queued for a notification yet.
    package func lacks(_ item: Item) -> Bool {
        if item.pace != .event { return item.id > bundled[item.pace, default: .zero] }
        return item.notification.kind == .eventReminder ? !reminders.contains(item.id) : item.id > newest
    }

    /// The item with the pace at which it goes to this person.
    package func placing(_ item: Item) -> Item {
        var item = item
        if item.pace == .event, excess.contains(item.id) { item.pace = .other }
        return item
    }

    package mutating func note(_ bundle: MailBundle) {
        for (pace, range) in bundle.ranges { bundled[pace] = range.upperBound }
    }

    /// Records news of an event as handled. Call it in the order of the ids.
    /// - Returns: whether it gets a mail of its own.
    package mutating func admit(_ item: Item, at now: WallTime) -> Bool {
        let (id, sender) = (item.notification.id.tuple, item.notification.from)
        if item.notification.kind == .eventReminder { reminders.append(id) } else { newest = id }
        charges.removeAll { $0.time + .days(1) <= now }
        if !item.isByStaff, !isOwed(item) {
            let quota = BlogLimits.eventMailsPerSender * (item.isAnswered ? 2 : 1)
            guard charges.count(where: { $0.sender == sender }) < quota, charges.count < Self.remembered else {
                excess.append(id)
                return false
            }
            charges.append(Charge(sender: sender, time: now))
        }
        guard let event = item.event else { return true }
        announced.removeAll { $0 == event }
        cancelled.removeAll { $0 == event }
        if item.isCancellation { cancelled.append(event) } else { announced.append(event) }
        return true
    }

    /// A cancellation passes the quota only once, or an author could cancel and reinstate without end.
    private func isOwed(_ item: Item) -> Bool {
        guard item.isCancellation, let event = item.event else { return false }
        return announced.contains(event) || item.isAnswered && !cancelled.contains(event)
    }

    package static func template(of name: AccountName) -> Template { layout.template([.user: .name(name)]) }

    /// These steps fail if another server has changed the record since it was read.
    package var stepsToStore: [Transaction.Step] {
        func list(_ ids: [TupleID]) -> Value { .list(ids.suffix(Self.remembered).map { .id($0) }) }
        func mark(_ pace: MailPace) -> Value { .id(bundled[pace, default: .zero]) }
        let map = Value.map([
            "newest": .id(newest), "reminders": list(reminders), "excess": list(excess), "announced": list(announced),
            "cancelled": list(cancelled), "senders": .list(charges.map { .name($0.sender) }),
            "times": .list(charges.map { .time($0.time) }), "owners": mark(.ownersPost), "mentions": mark(.mention),
            "others": mark(.other),
        ])
        let fields = Self.layout.fields {
            switch $0 {
            case .user: .name(name)
            case .version: .unsigned(version + 1)
            case .map: map
            }
        }
        let (space, former) = (
            Self.layout.space, Self.layout.template([.user: .name(name), .version: .unsigned(version)])
        )
        return [
            version == 0 ? .absent(space: space, .init(Self.template(of: name))) : .take(space: space, .init(former)),
            .write(fields, to: space),
        ]
    }
}
