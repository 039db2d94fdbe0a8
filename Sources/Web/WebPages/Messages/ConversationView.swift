import HTMLTemplates

/// The messages of one conversation, with a form for the next one.
struct ConversationView: FramedView {
    struct Person: Encodable, Sendable {
        var name: String
        var url: String
        var isLast: Bool
    }

    struct Message: Encodable, Sendable {
        var html: HTML
        /// Whether the same person wrote the message before it, a moment earlier.
        var isContinued: Bool
        var isFirstUnread: Bool
    }

    var frame: Frame
    var id: String
    var names: String
    /// Everybody who can read the messages, except the reader.
    var people: [Person]
    /// The oldest first.
    var messages: [Message] = []
    /// What the reader should know before they write.
    var notices: [String] = []
    var form: PostFormView?
    /// The address of the page with earlier messages.
    var earlierURL: String?
    /// The address of the page with the newest messages, or nil on that page.
    var newestURL: String?
    /// The address that reports new messages, or nil on pages with earlier ones.
    var stream: String?
    let isAlone: Bool

    init(frame: Frame, id: String, names: String, people: [Person]) {
        self.frame = frame
        self.id = id
        self.names = names
        self.people = people
        isAlone = people.isEmpty
    }
}
