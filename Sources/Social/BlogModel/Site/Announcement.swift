import RecordCoding
import TupleSpace

/// The pin that makes an admin's post to all members an announcement. It has the post's id, and a lease if it ends.
///
/// The post is the announcement: editing or deleting it changes this record in the same transaction. The record repeats the text, because every
/// page and the apps' list show it without reading the post. Releases up to 0.5.0 also stored announcements without a post, which stay until they
/// end or are deleted.
package struct Announcement: Equatable, Sendable {
    package var id = TupleID.zero
    /// The author of the post with this id; nil if there is none.
    package var author: AccountName?
    /// Markdown.
    package var text: String
    /// When the text was last written.
    package var updated: WallTime
    package var end: WallTime?
    /// Whether it notifies in place of its post. The post of an admin who has left *All members* notifies nobody there.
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
    enum PostColumn: Int, CaseIterable { case post, author, map }
    static let postLayout = RecordLayout<PostColumn>(
        "announced post", in: BlogSpaces.settings,
        limits: .servers(.large, .atMost(BlogLimits.announcements, per: "site")),
        onAccountDeletion: .remove(whereNamedIn: [.author]), afterRestore: .fromBackup)
    package static let templates = [layout.template(last: .map), postLayout.template()]

    package static func removal(ofPost id: TupleID) -> Transaction.Step {
        .takeIfAny(space: postLayout.space, .init(postLayout.template([.post: .id(id)])))
    }

    package var fields: [Value] { tuple(ofPost: .value(.id(id))).knownFields }

    package func tuple(ofPost post: Transaction.Field) -> Transaction.TupleExpression {
        let map = Value.map([
            "text": .string(text), "updated": .time(updated), "end": end.map { .time($0) },
            "notifies": notifies ? .bool(true) : nil, "publisher": publisher.map { .id($0) },
        ])
        guard let author else { return .init(Self.layout.fields(map: map)) }
        return Self.postLayout.expression {
            switch $0 {
            case .post: post
            case .author: .value(.name(author))
            case .map: .value(map)
            }
        }
    }

    /// The lease alone is not enough, because it stands still while the site is down.
    package func isCurrent(at now: WallTime) -> Bool { end.map { now < $0 } ?? true }
}

extension Announcement {
    package init?(_ stored: StoredTuple) {
        let row = Self.postLayout.row(stored.tuple.fields)
        guard let entries = (row?[.map] ?? Self.layout.row(stored.tuple.fields)?[.map])?.entries,
            let text = entries["text"]?.text
        else { return nil }
        self.init(
            id: row?[.post].tupleID ?? stored.id, text: text, updated: entries["updated"]?.time ?? .epoch,
            end: entries["end"]?.time)
        author = row?[.author].name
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
