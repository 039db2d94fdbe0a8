import BlogModel

/// The index file's copy of the notifications that follow from posts. A start would have to read all posts to find them again.
///
/// The lists in memory are the originals. Their changes are copied before each save.
struct StoredNotifications {
    private struct Row: FlatRow {
        struct Key: FlatKey {
            var person: PersonID
            var id: Halves
            /// As in `NotificationList.Row`, or `pollEnd`.
            var tag: UInt32

            static func == (one: Self, other: Self) -> Bool {
                (one.person, one.id.value, one.tag) == (other.person, other.id.value, other.tag)
            }
            static func < (one: Self, other: Self) -> Bool {
                (one.person, one.id.value, one.tag) < (other.person, other.id.value, other.tag)
            }
        }

        var key: Key
        var post: Halves
    }

    /// The tag of a further row for the end of a poll, which it has in place of the post.
    private static let pollEnd = UInt32.max

    private let rows = StoredTable<Row>()

    /// - Returns: the number of removed rows.
    private func remove(of person: PersonID, _ ids: ClosedRange<NotificationID>) -> Int {
        var keys: [Row.Key] = []
        rows.forEach(
            from: .init(person: person, id: Halves(ids.lowerBound.tuple), tag: 0),
            to: .init(person: person, id: Halves(ids.upperBound.tuple), tag: .max)
        ) { row in
            keys.append(row.key)
            return true
        }
        for key in keys.reversed() { rows.remove(key) }
        return keys.count
    }

    /// Copies the notifications from an id on, and removes those that are too old for the list.
    /// - Returns: by how many rows the table has grown.
    func copy(_ list: NotificationList, of person: PersonID, from id: NotificationID) -> Int {
        var growth = -remove(of: person, id...NotificationID.max)
        if case let oldest = list.first?.id ?? .max, oldest > .zero {
            growth -= remove(of: person, NotificationID.zero...oldest.previous)
        }
        for position in list.position(of: id)..<list.count where list[position].kind.isStored {
            let row = list.row(at: position)
            rows.set(Row(key: .init(person: person, id: row.id, tag: row.tag), post: row.post))
            growth += 1
            guard let end = list[position].pollEnd else { continue }
            rows.set(Row(key: .init(person: person, id: row.id, tag: Self.pollEnd), post: Halves(end.milliseconds)))
            growth += 1
        }
        return growth
    }

    /// Reads the lists of all people, by their numbers.
    /// - Parameter hasName: for each number, whether the file has a name for it.
    func lists(hasName: [Bool]) -> [NotificationList] {
        var lists = [NotificationList](repeating: NotificationList(), count: hasName.count)
        var outdated: Set<Int> = []
        rows.forEach { stored in
            let (person, id) = (stored.key.person.index, stored.key.id)
            if stored.key.tag == Self.pollEnd {
                return lists[person].setPollEnd(WallTime(milliseconds: stored.post.value), of: NotificationID(id.id))
            }
            let row = NotificationList.Row(id: id, post: stored.post, tag: stored.key.tag)
            // A sender without a name has no posts or marks left, so the notification is no longer true. The number
            // will go to somebody else.
            if row.from.index < hasName.count, hasName[row.from.index] {
                lists[person].append(row)
            } else {
                outdated.insert(person)
            }
        }
        for person in lists.indices { lists[person].markSaved() }
        for person in outdated { lists[person].markAllUnsaved() }
        return lists
    }
}

extension NotificationKind {
    /// Whether the index file keeps this kind. It must if the kind needs a tuple that `DiskRule` includes.
    var isStored: Bool {
        switch self {
        case .mention, .favourite, .boost, .status, .update, .quote, .quotedUpdate, .poll, .eventChange, .eventReminder,
            .groupPost, .groupNews:
            true
        case .follow, .followRequest, .report, .severed, .undelivered, .accountNotice, .moderationWarning,
            .addedToCollection, .collectionUpdate, .addedToGroup, .announcement, .eventGone:
            false
        }
    }
}
