import BlogModel
import TupleSpace

/// A user's notifications, sorted by id, in 20 bytes each: everybody may have a thousand.
///
/// One post can cause several notifications: the user wants to hear of each post by its author, and the post quotes and names the user. The mention
/// comes first, then the quote, and only the first is shown.
package struct NotificationList: RandomAccessCollection, Sendable {
    package typealias Kind = NotificationKind

    /// `BlogNotification` with a number instead of the name.
    package struct Item: Sendable {
        package internal(set) var id: NotificationID
        package internal(set) var kind: Kind
        /// The person who caused the notification.
        var from: PersonID
        var post: TupleID?
        var pollEnd: WallTime?

        func isMention(in post: TupleID) -> Bool { kind == .mention && self.post == post }
    }

    struct Row: BitwiseCopyable, Sendable {
        var id: Halves
        /// 0 if there is no post.
        var post: Halves
        /// The index in `kinds`, and the person in the lower `personBits`.
        var tag: UInt32

        var from: PersonID { PersonID(index: Int(tag & (1 << NotificationList.personBits - 1))) }
        var notification: NotificationID { NotificationID(id.id) }
    }

    private static let kinds = Kind.allCases
    private static let personBits = UInt32(UInt32(kinds.count - 1).leadingZeroBitCount)

    private var rows: ContiguousArray<Row> = []
    /// The length after the last shortening.
    private var kept = 0
    /// The ends of polls, by the id of the notification.
    private var pollEnds: [NotificationID: WallTime] = [:]

    /// The index file lacks the changes from this id on; nil if it has all. It is `max` if only old notifications were dropped.
    private(set) var unsavedFrom: NotificationID?

    package init() {}

    package var startIndex: Int { 0 }
    package var endIndex: Int { rows.count }

    package subscript(position: Int) -> Item {
        let row = rows[position]
        let id = row.notification
        let post = row.post.id
        let kind = kind(at: position)
        return Item(
            id: id, kind: kind, from: row.from, post: post == .zero ? nil : post,
            pollEnd: kind == .poll ? pollEnds[id] : nil)
    }

    func row(at position: Int) -> Row { rows[position] }
    func kind(at position: Int) -> Kind { Self.kinds[Int(rows[position].tag >> Self.personBits)] }

    /// The index of the first notification with this id or a higher one.
    package func position(of id: NotificationID) -> Int {
        // Most notifications are newer than nearly all others, so the search begins at the end.
        var (high, step) = (rows.count, 1)
        while high - step >= 0, rows[high - step].notification >= id { (high, step) = (high - step, step * 4) }
        var low = Swift.max(0, high - step + 1)
        while low < high {
            let middle = (low + high) / 2
            if rows[middle].notification < id { low = middle + 1 } else { high = middle }
        }
        return low
    }

    /// Whether the list has grown by a sixteenth beyond its limit, or since it was shortened.
    var isOverfull: Bool { count > Swift.max(kept, BlogLimits.notifications) * 17 / 16 }

    /// The index of the notification that a post names the user. It has the id of the post, or of a later edit.
    func position(ofMentionIn post: TupleID) -> Int? {
        let first = position(of: NotificationID(post))
        if first < count, self[first].isMention(in: post) { return first }
        return (first..<count).last { rows[$0].post.id == post && self[$0].kind == .mention }
    }

    func hasMention(_ id: NotificationID) -> Bool {
        let position = position(of: id)
        return position < count && self[position].id == id && self[position].kind == .mention
    }

    /// Whether no other notification from the same tuple comes before this one.
    func isFirst(_ id: NotificationID, _ kind: Kind) -> Bool {
        let position = position(of: id)
        return position < count && self[position].id == id && self[position].kind == kind
    }

    // MARK: - Changing

    /// Adds a notification.
    /// - Returns: whether it is the first one from its tuple; nil if it was there already.
    mutating func insert(_ new: Item) -> Bool? {
        let first = position(of: new.id)
        var end = first
        while end < count, self[end].id == new.id {
            if self[end].kind == new.kind { return nil }
            end += 1
        }
        let position = (first..<end).first { Self.rank(kind(at: $0)) > Self.rank(new.kind) } ?? end
        let row = Self.row(new)
        noteChange(of: new)
        if rows.count == rows.capacity {
            // An array that grows by itself doubles its memory.
            rows.reserveCapacity(rows.count + Swift.max(4, rows.count / 4))
        }
        if position == count { rows.append(row) } else { rows.insert(row, at: position) }
        if let end = new.pollEnd { pollEnds[new.id] = end }
        return first == end
    }

    private static let precedence: [Kind] = [.mention, .quote, .eventChange, .groupNews, .status]
    private static func rank(_ kind: Kind) -> Int { precedence.firstIndex(of: kind) ?? precedence.count }

    private static func row(_ item: Item) -> Row {
        let kind = UInt32(kinds.firstIndex(of: item.kind) ?? 0)
        return Row(
            id: Halves(item.id.tuple), post: Halves(item.post ?? .zero),
            tag: kind << personBits | UInt32(item.from.rawValue))
    }

    private mutating func noteChange(of item: Item) {
        if item.kind.isStored { unsavedFrom = Swift.min(item.id, unsavedFrom ?? .max) }
    }

    /// Adds a notification from the index file. None in the list may have a higher id.
    mutating func append(_ row: Row) {
        let isTie = rows.last?.notification == row.notification
        rows.append(row)
        guard isTie, let item = last else { return }
        rows.removeLast()
        _ = insert(item)
    }

    mutating func setPollEnd(_ end: WallTime, of id: NotificationID) { pollEnds[id] = end }

    /// Adds many notifications of a kind that is not stored.
    /// - Parameter items: in ascending order, with ids that the list does not have.
    mutating func merge(_ items: [Item]) {
        var (merged, old) = (ContiguousArray<Row>(), rows[...])
        merged.reserveCapacity(old.count + items.count)
        for item in items {
            while let next = old.first, next.notification < item.id { merged.append(old.removeFirst()) }
            merged.append(Self.row(item))
        }
        merged += old
        rows = merged
    }

    mutating func markSaved() { unsavedFrom = nil }
    mutating func markAllUnsaved() { unsavedFrom = .zero }

    /// Gives the mention in a post the id of a later edit.
    /// - Returns: whether there was an earlier mention.
    mutating func moveMention(in post: TupleID, to edit: NotificationID) -> Bool {
        guard let old = position(ofMentionIn: post), self[old].id < edit else { return false }
        var item = self[old]
        item.id = edit
        remove(at: old)
        _ = insert(item)
        return true
    }

    mutating func removeMentions(in post: TupleID) {
        while let position = position(ofMentionIn: post) { remove(at: position) }
    }

    /// - Parameter kind: nil for all notifications with this id.
    /// - Returns: whether there was any.
    mutating func remove(_ id: NotificationID, only kind: Kind?) -> Bool {
        let former = count
        var position = position(of: id)
        while position < count, self[position].id == id {
            if kind == nil || kind == self[position].kind { remove(at: position) } else { position += 1 }
        }
        return count < former
    }

    mutating func remove(at position: Int) {
        noteChange(of: self[position])
        if self[position].kind == .poll { pollEnds[self[position].id] = nil }
        rows.remove(at: position)
    }

    mutating func removeAll(where isUnwanted: (Item) -> Bool) {
        for position in indices.reversed() where isUnwanted(self[position]) { remove(at: position) }
    }

    /// - Parameter positions: in ascending order.
    mutating func shorten(removing positions: [Int]) {
        var end = positions.first ?? count
        for (number, position) in positions.enumerated() {
            let item = self[position]
            if item.kind == .poll { pollEnds[item.id] = nil }
            if position == number { unsavedFrom = unsavedFrom ?? .max } else { noteChange(of: item) }
            for next in position + 1..<(number + 1 < positions.count ? positions[number + 1] : count) {
                rows[end] = rows[next]
                end += 1
            }
        }
        rows.removeLast(positions.count)
        kept = count
    }
}
