import BlogModel
import TupleSpace

/// The announcements, and the members' records about them. A record may arrive before its announcement, or outlast it.
package final class AnnouncementTable: IndexTable {
    /// Members, each with the id of the record.
    typealias Members = [AccountName: TupleID]
    /// By emoji. `first` orders the emoji.
    typealias Reactions = [String: (first: TupleID, members: Members)]

    /// Members may write any records in their own name, so the table ignores further emoji.
    private static let emojiLimit = 8 * BlogLimits.announcementReactions

    @exclusivity(unchecked) private var all: [TupleID: Announcement] = [:]
    @exclusivity(unchecked) private var readers: [TupleID: Members] = [:]
    @exclusivity(unchecked) private var reactions: [TupleID: Reactions] = [:]

    var isEmpty: Bool { all.isEmpty && readers.isEmpty && reactions.isEmpty }

    package subscript(id: TupleID) -> Announcement? { all[id] }

    package func current(at now: WallTime) -> [Announcement] { all.values.filter { $0.isCurrent(at: now) } }
    package func isRead(_ announcement: TupleID, by member: AccountName) -> Bool {
        readers[announcement]?[member] != nil
    }
    func reactions(to announcement: TupleID) -> Reactions { reactions[announcement] ?? [:] }

    func change(_ announcement: Announcement, isPresent: Bool) {
        all[announcement.id] = isPresent ? announcement : nil
    }

    func change(_ record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        if record.kind == .announcementRead, record.isWellFormed, let target = record[.announcement].tupleID {
            readers[target, default: [:]].set(record.by, id, isPresent: isPresent)
            if readers[target]?.isEmpty == true { readers[target] = nil }
        } else if let (target, name) = record.announcementReaction {
            guard reactions[target]?[name] != nil || reactions[target]?.count ?? 0 < Self.emojiLimit else { return }
            reactions[target, default: [:]][name, default: (id, [:])].members.set(record.by, id, isPresent: isPresent)
            if reactions[target]?[name]?.members.isEmpty == true { reactions[target]?[name] = nil }
            if reactions[target]?.isEmpty == true { reactions[target] = nil }
        }
    }
}
