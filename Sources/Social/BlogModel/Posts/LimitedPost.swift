import RecordCoding
import TupleSpace

/// The data of a post that not every client may read: `(user, topic, message, id, details)` in `BlogSpaces.limited`. One tuple has everything
/// that decides who sees the post, so that no server ever shows it too early.
package struct LimitedPost: Hashable, Sendable {
    package enum Column: Int, CaseIterable { case author, topic, message, id, map }
    package static let layout = RecordLayout<Column>(
        nil, in: BlogSpaces.limited, limits: .servers(.full, .share),
        onAccountDeletion: .remove(whereNamedIn: [.author]), afterRestore: .fromLatestState
    )
    package enum DeletedColumn: Int, CaseIterable { case author, topic, message, id, map, deleter }
    /// A post that was deleted a moment ago: see `PostService.restore`.
    package static let deletedLayout = RecordLayout<DeletedColumn>(
        nil, in: BlogSpaces.limited, limits: .servers(.full, .passing),
        onAccountDeletion: .remove(whereNamedIn: [.author]), afterRestore: .fromBackup)

    /// The id of the tuple. The post has another id if it was imported, or was in `blog` before.
    package var tuple: TupleID
    package var visibility = Visibility.public
    /// The users whom the post named when it was written, and who had an account. Remote users have their full names
    /// here.
    package var audience: [AccountName] = []
    /// Whether a post for followers also goes to followers at other instances: see `FollowersOnlyChange`.
    package var isShared = false
    /// For a shared post, one follower of each inbox that it went to.
    package var addressees: [AccountName] = []
    package var details = PostDetails()
    /// True for imported or fetched posts, which notify nobody.
    package var isBackfilled = false
    /// Nil unless the post is remote.
    package var remote: RemoteOrigin?

    package init(
        tuple: TupleID, visibility: Visibility = Visibility.public, audience: [AccountName] = [],
        isShared: Bool = false, addressees: [AccountName] = [], details: PostDetails = PostDetails(),
        isBackfilled: Bool = false, remote: RemoteOrigin? = nil
    ) {
        self.tuple = tuple
        self.visibility = visibility
        self.audience = audience
        self.isShared = isShared
        self.addressees = addressees
        self.details = details
        self.isBackfilled = isBackfilled
        self.remote = remote
    }

    /// The audience without remote users. They may not exist, so the index must not keep anything about them.
    package var localAudience: [AccountName] { audience.filter { !$0.isRemote } }

    /// The value of the id field if the post has the id of its tuple.
    static let ownID = Value.int(0)

    package static let template = layout.template()

    package static let deletedTemplate = deletedLayout.template()

    /// Finds the post with this id, if its tuple has another id.
    package static func template(called id: TupleID) -> Template {
        layout.template([.id: .id(id)])
    }
}

extension Post {
    /// - Parameter space: the space of the tuple.
    package init?(_ stored: StoredTuple, in space: String) {
        guard space == BlogSpaces.limited else {
            self.init(stored)
            return
        }
        guard let row = LimitedPost.layout.row(stored.tuple.fields), let user = row[.author].name,
            let topic = row[.topic].text, let message = row[.message].text,
            let id = row[.id].tupleID, let entries = row[.map].entries,
            let visibility = Visibility(rawValue: entries["visibility"]?.text ?? Visibility.public.rawValue)
        else { return nil }
        self.init(id: id == .zero ? stored.id : id, user: user, topic: PostTopic(topic), message: message)
        var limited = LimitedPost(
            tuple: stored.id, visibility: visibility,
            details: PostDetails(entries, isRemote: entries["uri"] != nil, mayBeEvent: true))
        limited.isBackfilled = entries["old"] == .bool(true)
        limited.isShared = entries["shared"] == .bool(true)
        if case .list(let names)? = entries["addressees"] { limited.addressees = names.compactMap(\.name) }
        limited.remote = RemoteOrigin(entries)
        if case .list(let names)? = entries["audience"] { limited.audience = names.compactMap(\.name) }
        self.limited = limited
    }

    /// Whether the post was imported or fetched. If so, it notifies nobody.
    package var isBackfilled: Bool { limited?.isBackfilled ?? false }

    /// The space of the post's tuple.
    package var space: String { limited == nil ? BlogSpaces.posts : BlogSpaces.limited }

    /// The id of the post's tuple.
    package var tupleID: TupleID { limited?.tuple ?? id }

    /// The fields of the post's tuple.
    package var fields: [Value] {
        guard let limited else { return Self.tuple(user: user.text, topic: topic.text, message: message).fields }
        let (audience, visibility) = (limited.audience, limited.visibility)
        let more = Value.map([
            "visibility": visibility == .public ? nil : .string(visibility.rawValue),
            "audience": audience.isEmpty ? nil : .list(audience.map { .name($0) }),
            "old": limited.isBackfilled ? .bool(true) : nil, "shared": limited.isShared ? .bool(true) : nil,
            "addressees": limited.addressees.isEmpty ? nil : .list(limited.addressees.map { .name($0) }),
        ])
        let details = ((limited.details.value.entries ?? []) + (more.entries ?? []) + (limited.remote?.entries ?? []))
            .sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }
        return LimitedPost.layout.fields {
            switch $0 {
            case .author: .name(user)
            case .topic: .string(topic.text)
            case .message: .string(message)
            case .id: limited.tuple == id ? LimitedPost.ownID : .id(id)
            case .map: .map(details)
            }
        }
    }
}
