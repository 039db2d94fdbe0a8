import TupleSpace

/// The numbers by which apps know a user's notifications. They fit into 32 bits, as in Mastodon, because some apps keep no more.
///
/// A notification's number is the second in its id, counted from 2020. So all servers know it, and a restored backup changes none. If that number is
/// taken, the notification gets the next free one, which is stored before any app sees it. Otherwise, it would change when the other notification is
/// withdrawn.
///
/// The first releases gave apps the ids themselves, so servers understand both, for ever.
package struct NotificationNumbers: Sendable {
    package struct Entry: Equatable, Sendable {
        /// The notification's id.
        package var id: NotificationID
        package var number: UInt64

        package init(id: NotificationID, number: UInt64) {
            self.id = id
            self.number = number
        }
    }

    /// Sorted by id.
    let entries: [Entry]

    package init(entries: [Entry]) {
        self.entries = entries
    }

    /// Higher numbers are ids of notifications. Earlier releases gave these to apps.
    static let highest: UInt64 = 1 << 32 - 1
    /// 2020-01-01, in milliseconds since 1970.
    private static let beginning: UInt64 = 1_577_836_800_000
    private static let single = "ungrouped-"

    /// The number that a notification has unless it is taken.
    package static func second(of id: NotificationID) -> UInt64 {
        max((max(id.tuple.milliseconds, beginning) - beginning) / 1_000, 1)
    }

    /// The highest id with this second, or the given id itself if it is not a number.
    static func lastID(inSecond number: UInt64) -> NotificationID {
        NotificationID(rawValue: number > highest ? number : (beginning + number * 1_000 + 999) << 16 | 0xffff)
    }

    /// The number for an id. If there is no such notification any more, the number lies between those of its neighbours.
    package func number(of id: NotificationID) -> UInt64 {
        let second = Self.second(of: id)
        let next = position(of: id)
        guard next < entries.count else { return max(second, entries.last?.number ?? 0) }
        if entries[next].id == id { return entries[next].number }
        return max(min(second, entries[next].number - 1), next > 0 ? entries[next - 1].number : 0)
    }

    /// The id of the notification that an app means; nil if there is none with this number.
    /// - Parameter number: a number, or an id from an earlier release.
    package func id(of number: UInt64) -> NotificationID? {
        number > Self.highest ? NotificationID(rawValue: number) : entries.first { $0.number == number }?.id
    }

    /// The same for a notification that may be gone: then it is the one before. If all are newer, it is an id from the time of the number.
    package func lastID(upTo number: UInt64) -> NotificationID {
        if let id = id(of: number) ?? entries.last(where: { $0.number < number })?.id { return id }
        return entries.first.map { min(Self.lastID(inSecond: number), $0.id.previous) } ?? .zero
    }

    /// Turns the numbers of a page into ids. The page has no notifications that came after these numbers were made.
    package func ids(_ page: StatusPage) -> StatusPage {
        var page = page
        let end = entries.last?.id.next ?? .zero
        let last = page.maxID.flatMap { max in id(of: max.rawValue) ?? entries.first { $0.number > max.rawValue }?.id }
        page.maxID = min(last ?? end, end).tuple
        page.sinceID = page.sinceID.map { lastID(upTo: $0.rawValue).tuple }
        page.minID = page.minID.map { lastID(upTo: $0.rawValue).tuple }
        return page
    }

    // MARK: - Keys of groups

    /// The key of a group as apps know it. A notification that is alone in its group is named by its number.
    package func name(ofGroup key: String) -> String { replaced(key) { number(of: NotificationID(rawValue: $0)) } }

    package func key(ofGroup name: String) -> String { replaced(name) { id(of: $0)?.rawValue ?? 0 } }

    private func replaced(_ key: String, _ change: (UInt64) -> UInt64) -> String {
        guard key.hasPrefix(Self.single), let id = UInt64(Substring(key.utf8.dropFirst(Self.single.utf8.count))) else {
            return key
        }
        return Self.single + String(change(id))
    }

    /// The index of the first entry with this id or a higher one.
    private func position(of id: NotificationID) -> Int {
        var (low, high) = (0, entries.count)
        while low < high {
            let middle = (low + high) / 2
            if entries[middle].id < id { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

/// Numbers that differ from the second of their notifications: `(batch, list of ids, each followed by the number)`. Each batch has a number of its
/// own, so that two servers cannot give the same number at the same time.
package struct NumberBatch {
    package var number: UInt64
    package var entries: [NotificationNumbers.Entry]

    package init(_ number: UInt64, _ entries: [NotificationNumbers.Entry]) {
        self.number = number
        self.entries = entries
    }

    package init?(_ record: PersonalRecord) {
        guard record.isWellFormed, let number = record[.batch].unsigned, case .list(let list) = record[.list]
        else { return nil }
        let numbers = list.prefix(2 * BlogLimits.notifications).compactMap(\.unsigned)
        let entries = stride(from: 1, to: numbers.count, by: 2).map {
            NotificationNumbers.Entry(id: NotificationID(rawValue: numbers[$0 - 1]), number: numbers[$0])
        }
        self.init(number, entries.filter { 1...NotificationNumbers.highest ~= $0.number })
    }

    package func record(by name: AccountName) -> PersonalRecord {
        let list = entries.flatMap { [Value.id($0.id.tuple), .unsigned($0.number)] }
        return PersonalRecord.notificationNumbers(by: name, batch: .unsigned(number), list: .list(list))
    }
}
