import CommandArguments
import Foundation
import Microblog
import StarlingClient
import TupleJSON
import TupleSpace

struct TimelineCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "timeline", abstract: "Show posts, the newest first.",
        discussion: """
              starling timeline
              starling timeline --user alice --limit 5
              starling timeline --before 117203398656     the next page

            Signed in, you see what your page shows you, with content warnings in place of the text behind them.
            """)

    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var freshness: ConsistencyOptions
    @OptionGroup var extent: TimelineOptions
    @Option(help: ArgumentHelp("Only this user's posts.", valueName: "name"))
    var user: AccountName?

    func run() async throws {
        try await extent.show(user.map(Timeline.user) ?? .everyone, connection, try freshness.level())
    }
}

struct TopicCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "topic", abstract: "Show the posts of a topic, the newest first.",
        discussion: "  starling topic distsys --limit 5")

    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var freshness: ConsistencyOptions
    @OptionGroup var extent: TimelineOptions
    @Argument(help: "The topic.")
    var topic: String

    func run() async throws {
        try await extent.show(.topic(topic), connection, try freshness.level())
    }
}

struct TimelineOptions: ParsableArguments {
    @Option(help: ArgumentHelp("The maximum number of posts, 1 to \(Limits.pageTuples).", valueName: "count"))
    var limit = 20
    @Option(help: ArgumentHelp("Only posts older than this one.", valueName: "id"))
    var before: String?
    @Option(help: Setting.web.help)
    var web: String?
    @OptionGroup var warnings: WarningOptions
    @Flag(help: "Print JSON.")
    var json = false

    func validate() throws {
        try checkRange("--limit", limit, in: 1...Limits.pageTuples)
    }

    func show(_ timeline: Timeline, _ connection: ConnectionOptions, _ consistency: Consistency) async throws {
        let before = try TupleArguments.id(before, "before")
        let (page, clock) = try await connection.withClient { client in
            let blog = PostStore(store: client)
            let timeline = try await blog.timeline(timeline, consistency: consistency)
            let cursor = before.map(TimelineCursor.before) ?? .newest
            let page = try await blog.page(of: timeline, from: cursor, limit: limit, consistency: consistency)
            return (page, BlogClock(try await client.clock()))
        }
        let own = try await ownPosts(timeline, before, connection, consistency)
        let (posts, hasOlder) = own ?? (page.posts.map { PostText($0, clock) }, page.hasOlder)
        PostText.show(posts, hasOlder: hasOlder, warnings, asJSON: json)
    }

    /// The posts that the page shows to a signed-in user: including content warnings and posts for a limited audience, but without blocked people.
    /// The tuplespace alone gives only posts that everybody may read.
    /// - Returns: nil if the user is not signed in, or no page answers.
    private func ownPosts(
        _ timeline: Timeline, _ before: TupleID?, _ connection: ConnectionOptions, _ consistency: Consistency
    ) async throws -> (posts: [PostText], hasOlder: Bool)? {
        let token = try ClusterAddress.shownToken(connection.settings())
        guard !token.isEmpty else { return nil }
        do {
            let client = try await WebClient.find(connection, web, token: token)
            return try await client.posts(of: timeline, before: before, limit: limit, consistency)
        } catch let error as CLIError {
            // Programs' tokens are valid for the tuplespace only, and some authors in the tuplespace have no account. Both are normal.
            if error.exitCode != .notPermitted, error.exitCode != .notFound {
                Terminal.complain("only posts that everybody may read are shown: \(error)")
            }
            return nil
        }
    }
}
