import TupleSpace

/// The direct posts of one thread among the same people.
package struct Conversation: Sendable, Identifiable {
    package var id: UInt64
    /// Everybody in the conversation except the reader, unless they talk to themselves.
    package var people: [Account]
    package var last: Status
    /// Whether somebody else has posted since the reader last looked.
    package var isUnread: Bool

    package init(id: UInt64, people: [Account], last: Status, isUnread: Bool) {
        self.id = id
        self.people = people
        self.last = last
        self.isUnread = isUnread
    }
}

extension Status {
    /// The same post without the names at the beginning of a private message, which only say to whom it goes.
    package var withoutRecipients: Status {
        guard case .post(var post) = content, post.visibility == .direct else { return self }
        var (people, rest) = (post.mentioned + [account], post.message[...])
        while rest.first == "@" {
            let name = rest.dropFirst().prefix { !$0.isWhitespace }
            let key = AccountName(name).key
            // If a name comes again, the author addresses that person.
            guard let person = people.first(where: { $0.name.key == key || $0.handle.key == key }) else { break }
            people.removeAll { $0.name == person.name }
            rest = rest[name.endIndex...].drop(while: \.isWhitespace)
        }
        if !rest.isEmpty || !post.details.attachments.isEmpty { post.message = String(rest) }
        var status = self
        status.content = .post(post)
        return status
    }
}

/// A conversation with a page of its posts.
package struct ConversationPage: Sendable {
    /// The maximum number of posts on a page that reaches back to an earlier one.
    package static let longest = 200

    package var conversation: Conversation
    /// The oldest first.
    package var posts: [Status]
    /// The first post of all. New posts reply to it, so that the conversation stays whole if one of the others is
    /// deleted.
    package var first: TupleID
    /// Whether there are older posts.
    package var hasEarlier: Bool
    /// The first post that the reader has not seen. It may be older than this page.
    package var firstUnread: TupleID?

    package init(conversation: Conversation, posts: [Status], first: TupleID, hasEarlier: Bool, firstUnread: TupleID?) {
        self.conversation = conversation
        self.posts = posts
        self.first = first
        self.hasEarlier = hasEarlier
        self.firstUnread = firstUnread
    }
}

/// The last posts that a user has read in a conversation, or removed with it: `("conversation", name, id, post, post)` in `BlogSpaces.own`.
package struct ConversationMark: Equatable, Sendable {
    package var conversation: UInt64
    package var readUpTo: TupleID = .zero
    package var removedUpTo: TupleID = .zero

    package init(of conversation: UInt64) { self.conversation = conversation }

    package init?(_ record: PersonalRecord) {
        guard record.isWellFormed, let id = record[.number].unsigned, let read = record[.lastRead].tupleID,
            let removed = record[.lastRemoved].tupleID
        else { return nil }
        conversation = id
        readUpTo = read
        removedUpTo = removed
    }

    /// Whether a conversation with this last post is unread. After their own post, users can only mark it as unread themselves.
    package func isUnread(_ last: TupleID, isOwn: Bool) -> Bool {
        last > max(readUpTo, removedUpTo) && (!isOwn || last.rawValue == readUpTo.rawValue &+ 1)
    }

    package func record(by name: AccountName) -> PersonalRecord {
        PersonalRecord.conversation(
            by: name, number: .unsigned(conversation), lastRead: .id(readUpTo), lastRemoved: .id(removedUpTo))
    }
}
