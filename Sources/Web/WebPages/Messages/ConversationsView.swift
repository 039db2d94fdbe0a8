import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics

/// The list of a user's private conversations.
struct ConversationsView: FramedView {
    struct Entry: Encodable, Sendable {
        var id: String
        /// The address of the first unread message, or else of the last one.
        var url: String
        var names: String
        /// The avatars of some of the people.
        var faces: [String]
        var isUnread: Bool
        /// Whether the reader wrote the last message.
        var isOwn: Bool
        var excerpt: String
        var iso: String
        var relative: String

        private static let shownFaces = 3

        init(_ conversation: Conversation, for user: SignedInUser, _ clock: BlogClock, _ say: Language) {
            let last = conversation.last.withoutRecipients
            let time = clock.time(of: last.id)
            id = String(conversation.id)
            url = "/messages/\(conversation.id)#" + (conversation.isUnread ? "unread" : "post-\(last.id)")
            // A long list is cut, so the sender comes first in it.
            var people = conversation.people
            if let place = people.firstIndex(where: { $0.name == last.account.name }),
                people.count > ConversationsView.shownNames
            {
                people.insert(people.remove(at: place), at: 0)
            }
            names = ConversationsView.names(of: people, say)
            faces = conversation.people.prefix(Self.shownFaces).map { Avatar.url(of: $0) }
            isUnread = conversation.isUnread
            isOwn = last.account.name == user.name
            excerpt = last.original.post.excerpt(say)
            iso = Timestamp.iso8601(time)
            relative = say.time(time, now: clock.now)
        }
    }

    var frame: Frame
    /// The one with the newest message comes first.
    var conversations: [Entry]
    let hasConversations: Bool
    var hasUnread = false
    /// The address that reports new messages, or nil on older pages.
    var stream: String?
    var olderURL: String?

    init(frame: Frame, conversations: [Entry]) {
        self.frame = frame
        self.conversations = conversations
        hasConversations = !conversations.isEmpty
    }

    /// The maximum number of people who are named in headings and lists.
    private static let shownNames = 4

    static func names(of people: [Account], _ say: Language) -> String {
        let names = people.map(\.distinctName)
        guard names.count > shownNames else { return names.joined(separator: ", ") }
        let (shown, rest) = (names.prefix(shownNames - 1).joined(separator: ", "), names.count - shownNames + 1)
        return say("\(shown) and \(rest) others")
    }
}
