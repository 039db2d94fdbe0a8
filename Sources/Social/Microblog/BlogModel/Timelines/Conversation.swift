import ByteCoding
import TupleSpace

/// The direct posts of one thread among the same people.
package struct Conversation: Sendable, Identifiable {
    package var id: UInt64
    /// Everybody in the conversation except the reader, unless they talk to themselves.
    package var people: [Account]
    package var last: Status
    /// Whether somebody else has posted since the reader last looked.
    package var isUnread: Bool
}

/// A conversation with a page of its posts.
package struct ConversationPage: Sendable {
    package var conversation: Conversation
    /// The oldest first.
    package var posts: [Status]
    /// The first post of all. New posts reply to it, so that the conversation stays whole if one of the others is
    /// deleted.
    package var first: TupleID
    /// Whether there are older posts.
    package var hasEarlier: Bool
}

/// The last posts that a user has read in a conversation, or removed with it: `("conversation", name, id, post, post)` in `BlogSpaces.own`.
struct ConversationMark: Equatable, Sendable {
    var conversation: UInt64
    var readUpTo: TupleID = .zero
    var removedUpTo: TupleID = .zero

    init(of conversation: UInt64) { self.conversation = conversation }

    init?(_ record: PersonalRecord) {
        guard record.isWellFormed, let id = record[.number].id, let read = record[.lastRead].tupleID,
            let removed = record[.lastRemoved].tupleID
        else { return nil }
        conversation = id
        readUpTo = read
        removedUpTo = removed
    }

    /// Whether a conversation with this last post is unread. After their own post, users can only mark it as unread themselves.
    func isUnread(_ last: TupleID, isOwn: Bool) -> Bool {
        last > max(readUpTo, removedUpTo) && (!isOwn || last.rawValue == readUpTo.rawValue &+ 1)
    }

    func record(by name: AccountName) -> PersonalRecord {
        PersonalRecord.conversation(by: name, number: .id(conversation), lastRead: .id(readUpTo), lastRemoved: .id(removedUpTo))
    }
}
