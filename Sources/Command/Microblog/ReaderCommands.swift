import CommandArguments
import Microblog
import StarlingClient
import TupleJSON
import TupleSpace
import WebBasics

struct FollowCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "follow", abstract: "Follow a user or a topic, to have their posts on your home timeline.",
        discussion: """
              starling follow bob
              starling follow '#distsys'
              starling follow bob --undo
            """)

    @OptionGroup var options: WebOptions
    @Argument(help: "A user name, or a topic with # in front.")
    var whom: String
    @Flag(help: "Stop following.")
    var undo = false

    func run() async throws {
        let client = try await options.client()
        let verb = undo ? "unfollow" : "follow"
        let answer: JSON
        if whom.hasPrefix("#") {
            answer = try await client.ask(
                "/api/v1/tags/\(PercentCoding.encode(String(whom.dropFirst())))/\(verb)", [], "POST")
        } else {
            let account = try await client.ask("/api/v1/accounts/lookup", [("acct", whom)])
            answer = try await client.ask("/api/v1/accounts/\(account.member("id") ?? "")/\(verb)", [], "POST")
        }
        Terminal.line(options.json ? answer.text : "you \(undo ? "no longer" : "now") follow \(whom)")
    }
}

struct SearchCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "search", abstract: "Search for posts, users and topics.",
        discussion: """
              starling search consensus witnesses
              starling search consensus --limit 5 --json
              starling search 'harbour -pier from:theo after:2026-05'

            Other conditions are to:theo, in:tea, before:, during:2026, has:media, has:link, has:poll, is:reply and
            language:de. Exits with 3 if nothing is found.
            """)

    @OptionGroup var options: WebOptions
    @OptionGroup var warnings: WarningOptions
    @Argument(help: "Words that a post must contain, and conditions.")
    var words: [String]
    @Option(help: ArgumentHelp("The maximum number of results of each kind, 1 to 40.", valueName: "count"))
    var limit = 20

    func run() async throws {
        let query = words.joined(separator: " ")
        let found = try await options.client().ask("/api/v2/search", [("q", query), ("limit", String(limit))])
        let parts = ["accounts", "hashtags", "statuses"].map { found[$0]?.elements ?? [] }
        if options.json { Terminal.line(found.text) } else { show(parts[0], parts[1], parts[2]) }
        if parts.allSatisfy(\.isEmpty) { throw CLIError(.notFound, options.json ? "" : "nothing was found") }
    }

    private func show(_ accounts: [JSON], _ topics: [JSON], _ posts: [JSON]) {
        for account in accounts { Terminal.line("user \(account.member("acct") ?? "")") }
        for topic in topics { Terminal.line("topic \(topic.member("name") ?? "")") }
        for post in posts { PostText(post).show(warnings) }
    }
}

struct NotificationsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "notifications",
        abstract: "Show who mentioned, replied to or followed you, or liked or boosted your posts.",
        discussion: """
              starling notifications
              starling notifications --clear
            """)

    @OptionGroup var options: WebOptions
    @OptionGroup var warnings: WarningOptions
    @Option(help: ArgumentHelp("The maximum number of notifications, 1 to 80.", valueName: "count"))
    var limit = 20
    @Flag(help: "Delete all notifications.")
    var clear = false

    func run() async throws {
        let client = try await options.client()
        if clear {
            _ = try await client.ask("/api/v1/notifications/clear", [], "POST")
            return Terminal.line(options.json ? "{}" : "there are no notifications now")
        }
        let types = Set(NotificationKind.allCases.map(\.apiName)).sorted().map { ("types[]", $0) }
        let found = try await client.ask("/api/v1/notifications", [("limit", String(limit))] + types)
        guard !options.json else { return Terminal.line(found.text) }
        if found.elements.isEmpty { return Terminal.line("no notifications") }
        for notification in found.elements {
            let name = notification["account"]?.member("acct") ?? ""
            let text = NotificationKind.commandText(
                of: notification.member("reason") ?? notification.member("type") ?? "")
            Terminal.line("\(notification.member("created_at") ?? "")  \(name) \(text)")
            if let post = notification["status"] { PostText(post).show(warnings, indent: "    ") }
        }
    }
}

struct StreamCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "stream", abstract: "Show new posts live, until Ctrl-C.",
        discussion: """
              starling stream
              starling stream --topic distsys
              starling stream --user alice --json      a line for each post
            """)

    @OptionGroup var connection: ConnectionOptions
    @Option(help: ArgumentHelp("Only posts with this topic.", valueName: "name"))
    var topic: String?
    @Option(help: ArgumentHelp("Only posts by this user.", valueName: "name"))
    var user: AccountName?
    @Flag(help: "Print JSON.")
    var json = false

    private static let tolerance = TimeSpan.seconds(5)

    func validate() throws {
        guard topic == nil || user == nil else { throw ValidationError("name a topic or a user, not both") }
    }

    func run() async throws {
        let given: Timeline = topic.map(Timeline.topic) ?? user.map(Timeline.user) ?? .everyone
        try await connection.withClient { client in
            let timeline = try await PostStore(store: client).timeline(given)
            var clock = BlogClock(try await client.clock())
            for try await batch in try await client.events(
                matching: timeline.template, in: BlogSpaces.posts, after: nil)
            {
                for event in batch.events where event.kind == .write {
                    guard let post = Post(event.tuple) else { continue }
                    // The post is new. If its time is not the current time, the ids have been corrected meanwhile.
                    let (time, now) = (clock.time(of: post.id), clock.now)
                    if time.distance(to: now) > Self.tolerance { clock = BlogClock(try await client.clock()) }
                    let text = PostText(post, clock)
                    json ? Terminal.json(text.json) : text.show(WarningOptions())
                }
            }
        }
    }
}
