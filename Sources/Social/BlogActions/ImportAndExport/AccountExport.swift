import BlogModel
import Federation
import TupleSpace

/// The data of an account, here or at another service.
package struct AccountExport: Equatable, Sendable {
    package struct Post: Equatable, Sendable {
        /// The id by which other posts of the same file refer to this one, or empty if there is none.
        package var id = ""
        /// Nil if the time is unknown.
        package var time: WallTime?
        /// Nil if the post's text determines the topic.
        package var topic: String?
        package var message: String
        /// The shortened text, if the file has only that for a long post. It equals `message` if the full text was not found.
        package var beginning: String?
        /// The text without its formatting, if `message` is Markdown. Release 0.2.0 imported this.
        package var plainMessage: String?
        package var choice = Audience.public()
        package var visibility: Visibility {
            get { choice.visibility }
            set { choice.visibility = newValue }
        }
        package var quotePolicy = QuotePolicy.everybody
        /// The people who could read the post because it mentioned them.
        package var audience: [AccountName] = []
        /// The details do not contain the images. See `pictures`.
        package var details = PostDetails()
        package var pictures: [Picture] = []
        package var imageDescriptions: [String] {
            get { pictures.map(\.description) }
            set { pictures = newValue.map { Picture(description: $0) } }
        }
        /// The results of the post's poll. They cannot be imported, but the options are also part of the message.
        package var poll: QuestionResults?
        package var answers: Reference?
        /// The quoted post, whose address is also in the message. An import repeats only the quotes of the account's own posts.
        package var quotes: Reference?

        package init(time: WallTime?, topic: String? = nil, message: String) {
            self.time = time
            self.topic = topic
            self.message = message
        }
    }

    package struct Picture: Equatable, Sendable {
        package var description: String
        /// The path within an archive, or nil if the picture is not included.
        package var path: String?
        /// The paths of a video in several qualities, of which an archive has one.
        package var variants: [String] = []
        /// The picture's id, if it is stored here.
        package var id: TupleID?
        package var focus: PictureFocus?
        /// The name of a PDF.
        package var name: String?

        package init(
            description: String, path: String? = nil, id: TupleID? = nil, focus: PictureFocus? = nil,
            name: String? = nil
        ) {
            self.description = description
            self.path = path
            self.focus = focus
            self.name = name
            self.id = id
        }
    }

    /// A post and its author. The name is empty if the author is unknown.
    package struct Reference: Equatable, Sendable {
        /// A bookmark of a remote post may have its address here.
        package var id: String
        package var user: AccountName

        package init(id: String, user: AccountName) {
            self.id = id
            self.user = user
        }
    }

    /// The domain in the handles of the site that made the export; nil if that site never federated. Names without a
    /// domain belong to its users.
    package var site: String?
    package var profile = Profile()
    /// The confirmed address. An import ignores it, because it must be confirmed again.
    package var email: String?
    /// The avatar and header, by their paths within an archive.
    package var avatar: String?
    package var header: String?
    package var avatarDescription = ""
    package var headerDescription = ""
    /// The oldest post comes first.
    package var posts: [Post] = []
    /// Posts that will be published at their times.
    package var scheduled: [Post] = []
    package var following: [AccountName] = []
    package var muted: [AccountName] = []
    /// The settings for people in `following` and `muted`, where they are not the usual ones.
    package var followOptions: [AccountName: FollowOptions] = [:]
    package var blocked: [AccountName] = []
    package var topics: [String] = []
    /// The titles of the user's groups. An import joins none of them.
    package var groups: [String] = []
    /// The oldest bookmark comes first.
    package var bookmarks: [Reference] = []
    /// Likes and boosts notify other people, so an import does not repeat them.
    package var likes: [Reference] = []
    package var boosts: [Reference] = []
    /// The user's votes in polls. An import does not repeat them, either.
    package var votes: [Vote] = []

    package struct Vote: Equatable, Sendable {
        package var post: Reference
        package var options: [String]

        package init(post: Reference, options: [String]) {
            self.post = post
            self.options = options
        }
    }
    package var personal = PersonalExport()

    package init() {}

    /// Narrows the audience of all posts that more people could read than this allows.
    package mutating func limit(to widest: Audience) {
        func narrow(_ post: inout Post) {
            post.visibility = post.visibility.narrowed(to: widest.visibility)
            if case .members = widest { post.choice = post.choice.keptOnSite() }
        }
        for index in posts.indices { narrow(&posts[index]) }
        for index in scheduled.indices { narrow(&scheduled[index]) }
    }
}
