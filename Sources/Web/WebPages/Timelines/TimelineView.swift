import HTMLTemplates
import Microblog
import TupleSpace

package struct TimelineView: FramedView {
    struct Entry: Encodable, Sendable {
        var name: String
        var url: String
        var count: Int
        var isCurrent: Bool
    }

    struct NextEvent: Encodable, Sendable {
        var title: String
        var time: String
        var url: String
    }

    struct Scopes: Encodable, Sendable {
        var tabs: [PageTab]
    }

    package var frame: Frame
    var scopes: Scopes?
    var heading: String
    var subheading: String?
    var emptyText: String
    /// The site's introduction, for viewers who are not signed in.
    var welcome: WelcomeView?
    /// Whether the site has neither accounts nor posts. Its operator is then the likely reader.
    var offersSetup = false
    var form: PostFormView?
    /// The address that reports newer posts, or nil on older pages.
    var stream: String?
    var newestURL: String
    /// The address of this page while remote posts are being fetched for it.
    var comingURL: String?
    /// One element for each group of posts.
    var posts: [HTML]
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
    var waitingAddress: WaitingAddressView?
    var nextEvent: NextEvent?
    /// The button that follows a topic.
    var follow: RelationButton?
    /// The address of this page's posts, which stays right when newer ones arrive.
    var pageURL: String?
    /// The last entry of this page, if there are older ones.
    var oldest: UInt64?
    /// The position at which the reader left Home, on any device.
    var marker: String?
    /// The milliseconds since the marker moved. A browser's clock may be wrong, so it could not compare a date.
    var markerAge: String?
    /// The way to the marker, if it is not on this page.
    var markerURL: String?
    /// The ids of the page's unread entries, with commas.
    var unreadEntries: String?
    /// The reader has seen no later entry. Nil in lists that do not know their unread posts.
    var newestSeen: String?
    /// The posts that can share a window with the top of the page, which must not repeat them.
    package private(set) var firstPosts: [UInt64] = []
    var newerURL: String?
    var olderURL: String?
    var topics: [Entry] = []
    var users: [Entry] = []
    // Templates see stored properties only.
    var hasTopics = false
    var hasUsers = false

    init(frame: Frame, heading: String, emptyText: String, path: String, page: TimelinePage, posts: [HTML]) {
        self.frame = frame
        self.heading = heading
        self.emptyText = emptyText
        self.posts = posts
        newestURL = path
        pageURL = Self.address(path, from: page.newest)
        newerURL = page.isNewest ? nil : page.newest.map { "\(path)?after=\($0)" }
        oldest = page.hasOlder ? page.oldest?.rawValue : nil
        olderURL = oldest.map { "\(path)?before=\($0)" }
    }
}

extension TimelineView {
    private static let postsInWindow = 5

    /// Notes the first posts, and drops the banner of an announcement that is among them.
    mutating func begin(with statuses: [Status]) {
        firstPosts = statuses.prefix(Self.postsInWindow).map(\.id.rawValue)
        guard let id = (frame.announcements?.newest?.id).flatMap({ TupleID($0) }) else { return }
        if firstPosts.contains(id.rawValue) { frame.announcements?.newest = nil }
    }

    /// The address of the page that begins with an entry.
    static func address(_ path: String, from newest: TupleID?) -> String? {
        newest.map { $0 < .max ? "\(path)?before=\($0.next)" : path }
    }
}

/// The site's introduction for visitors.
struct WelcomeView: Encodable, Sendable {
    var site: String
    var description: String
    /// Nil if people need an invitation, or cannot sign up at all.
    var signUp: String?
    var signIn: String
}
