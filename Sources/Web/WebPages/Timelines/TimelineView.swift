struct TimelineView: FramedView {
    struct Entry: Sendable {
        var name: String
        var url: String
        var count: Int
        var isCurrent: Bool
    }

    struct Scopes: Sendable {
        var tabs: [PageTab]
    }

    var frame: Frame
    var scopes: Scopes?
    var heading: String
    var subheading: String?
    var emptyText: String
    /// The site's introduction, for viewers who are not signed in.
    var welcome: WelcomeView?
    var form: PostFormView?
    /// The address that reports newer posts, or nil on older pages.
    var stream: String?
    var newestURL: String
    /// Each group as HTML.
    var posts: [String]
    /// The person whose page this is.
    var person: PersonView?
    /// The address of the same posts for feed readers.
    var feed: String?
    /// The access rights of a topic that is not open to everybody.
    var rights: String?
    /// The page where the owner edits this list of people.
    var listURL: String?
    /// The help that the home page offers to new users.
    var newcomer: NewcomerView?
    /// The button that follows a topic.
    var follow: RelationButton?
    var newerURL: String?
    var olderURL: String?
    var topics: [Entry] = []
    var users: [Entry] = []
    // Templates see stored properties only.
    let hasPager: Bool
    var hasTopics = false
    var hasUsers = false

    init(
        frame: Frame, heading: String, emptyText: String, newestURL: String, posts: [String], newerURL: String?,
        olderURL: String?
    ) {
        (self.frame, self.heading, self.emptyText, self.newestURL) = (frame, heading, emptyText, newestURL)
        (self.posts, self.newerURL, self.olderURL) = (posts, newerURL, olderURL)
        hasPager = newerURL != nil || olderURL != nil
    }
}

/// The site's introduction for visitors.
struct WelcomeView: Sendable {
    var site: String
    var description: String
    /// Nil if people need an invitation, or cannot sign up at all.
    var signUp: String?
    var signIn: String
}
