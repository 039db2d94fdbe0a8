import RecordCoding
import TupleSpace

/// A message from the admins to all members. Kept as `("announcement", map)` in the settings, with a lease if it ends.
package struct Announcement: Equatable, Sendable {
    package var id = TupleID.zero
    /// Markdown.
    package var text: String
    /// When the text was last written.
    package var updated: WallTime
    package var end: WallTime?
    /// False if an earlier release published it. An upgrade must notify nobody.
    package var notifies = false
    /// The id of the admin's account, which is not notified; nil for an operator.
    package var publisher: TupleID?

    package init(id: TupleID = TupleID.zero, text: String, updated: WallTime, end: WallTime? = nil) {
        self.id = id
        self.text = text
        self.updated = updated
        self.end = end
    }

    static let layout = RecordLayout<MapColumn>(
        "announcement", in: BlogSpaces.settings,
        limits: .servers(.large, .atMost(BlogLimits.announcements, per: "site")), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
    package static let template = layout.template(last: .map)

    package var fields: [Value] {
        Self.layout.fields(
            map: .map([
                "text": .string(text), "updated": .time(updated), "end": end.map { .time($0) },
                "notifies": notifies ? .bool(true) : nil, "publisher": publisher.map { .id($0) },
            ]))
    }

    /// The lease alone is not enough, because it stands still while the site is down.
    package func isCurrent(at now: WallTime) -> Bool { end.map { now < $0 } ?? true }
}

extension Announcement {
    package init?(_ stored: StoredTuple) {
        guard let row = Self.layout.row(stored.tuple.fields), let entries = row[.map].entries,
            let text = entries["text"]?.text
        else { return nil }
        self.init(id: stored.id, text: text, updated: entries["updated"]?.time ?? .epoch, end: entries["end"]?.time)
        notifies = entries["notifies"] == .bool(true)
        publisher = entries["publisher"]?.tupleID
    }
}

/// An announcement as one member sees it.
package struct ShownAnnouncement: Sendable {
    package struct Reaction: Sendable {
        /// A Unicode emoji, or the code of a custom one.
        package var name: String
        package var count: Int
        package var isOwn: Bool
        /// The path of a custom emoji's picture.
        package var picture: String?

        package init(name: String, count: Int, isOwn: Bool, picture: String? = nil) {
            self.name = name
            self.count = count
            self.isOwn = isOwn
            self.picture = picture
        }
    }

    package var announcement: Announcement
    package var isRead: Bool
    package var reactions: [Reaction]

    package init(announcement: Announcement, isRead: Bool, reactions: [Reaction]) {
        self.announcement = announcement
        self.isRead = isRead
        self.reactions = reactions
    }
}

extension PersonalRecord {
    package var announcementReaction: (announcement: TupleID, name: String)? {
        guard kind == .announcementReaction, isWellFormed, let id = self[.announcement].tupleID,
            let name = self[.emoji].text,
            name.utf8.count <= 64
        else { return nil }
        return (id, name)
    }
}
