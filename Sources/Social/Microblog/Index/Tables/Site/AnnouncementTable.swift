import TupleSpace

/// The announcements, and the members' records about them. A record may arrive before its announcement, or outlast it.
struct AnnouncementTable: Sendable {
    /// Members, each with the id of the record.
    typealias Members = [AccountName: TupleID]

    /// Members may write any records in their own name, so the table ignores further emoji.
    private static let emojiLimit = 8 * BlogLimits.announcementReactions

    private(set) var all: [TupleID: Announcement] = [:]
    private(set) var readers: [TupleID: Members] = [:]
    /// By announcement and emoji. `first` orders the emoji.
    private(set) var reactions: [TupleID: [String: (first: TupleID, members: Members)]] = [:]

    mutating func change(_ announcement: Announcement, isPresent: Bool) {
        all[announcement.id] = isPresent ? announcement : nil
    }

    mutating func change(_ record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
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

extension BlogIndex.State {
    /// Whether the name is one Unicode emoji, or the code of one of the site's.
    func isEmoji(_ name: String) -> Bool {
        if media.emoji[name] != nil { return true }
        guard name.utf8.count <= 64, name.count == 1, let first = name.unicodeScalars.first else { return false }
        // Digits have the emoji property, too, but are emoji only as keycaps.
        return first.properties.isEmoji && (!first.isASCII || name.unicodeScalars.last == "\u{20E3}")
            && name.unicodeScalars.allSatisfy { $0.properties.canonicalCombiningClass == .notReordered }
    }

    func shown(_ announcement: Announcement, to reader: Reader?) -> ShownAnnouncement {
        let id = announcement.id
        let reactions = (announcements.reactions[id] ?? [:]).filter { isEmoji($0.key) }
            .sorted { $0.value.first < $1.value.first }.prefix(BlogLimits.announcementReactions)
        return ShownAnnouncement(
            announcement: announcement, isRead: reader.name.flatMap { announcements.readers[id]?[$0] } != nil,
            reactions: reactions.map { name, reaction in
                ShownAnnouncement.Reaction(
                    name: name, count: reaction.members.count,
                    isOwn: reader.name.flatMap { reaction.members[$0] } != nil,
                    picture: media.emoji[name].map { "/media/\($0)" })
            })
    }
}
