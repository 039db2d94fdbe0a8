import CommandArguments
import Microblog
import TupleJSON
import TupleSpace

struct GroupCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "group", abstract: "Create, join, read and manage groups.",
        discussion: """
              starling group create Choir
              starling group add choir bob carol
              starling post --group choir 'We begin at seven.'
              starling group posts choir

            These commands need `starling login`. Operators use `starling admin group`.
            """,
        subcommands: [
            GroupCreateCommand.self, GroupJoinCommand.self, GroupLeaveCommand.self, GroupPostsCommand.self,
            GroupNotifyCommand.self,
        ]
            + MemberGroups.commands)
}

struct GroupCreateCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Create a group that you own.",
        discussion: """
              starling group create Choir
              starling group create 'Club news' --open --posters owners

            Only admins can, unless they allow it: starling admin group creators members
            """)

    @Argument(help: "The title.")
    var title: String
    @OptionGroup var options: GroupSettingOptions
    @OptionGroup var manager: MemberGroups

    func run() async throws {
        manager.report(created: try await manager.create(options.applied(to: GroupSettings(title: title))))
    }
}

struct GroupJoinCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "join", abstract: "Join an open group, or one that has asked you back.",
        discussion: "  starling group join choir")

    @OptionGroup var named: NamedGroup<MemberGroups>

    func run() async throws {
        let group = try await named.find()
        named.manager.report("you are in \(group.title) now", try await named.manager.ask("POST", group.id, "/join"))
    }
}

struct GroupLeaveCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "leave", abstract: "Leave a group.",
        discussion: """
              starling group leave choir

            A private group ends when its last member leaves.
            """)

    @OptionGroup var named: NamedGroup<MemberGroups>

    func run() async throws {
        let group = try await named.find()
        try await named.manager.ask("POST", group.id, "/leave")
        named.manager.report("you are no longer in \(group.title)")
    }
}

struct GroupPostsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "posts", abstract: "Show the posts of a group, the newest first.",
        discussion: "  starling group posts choir --limit 5")

    @OptionGroup var named: NamedGroup<MemberGroups>
    @Option(help: ArgumentHelp("The maximum number of posts, 1 to \(Limits.pageTuples).", valueName: "count"))
    var limit = 20
    @Option(help: ArgumentHelp("Only posts older than this one.", valueName: "id"))
    var before: String?
    @OptionGroup var warnings: WarningOptions

    func validate() throws { try checkRange("--limit", limit, in: 1...Limits.pageTuples) }

    func run() async throws {
        let before = try TupleArguments.id(before, "before")
        let path = WebClient.path(ofGroup: try await named.find().id.text) + "/statuses"
        let (posts, hasOlder) = try await named.manager.client().posts(at: path, before: before, limit: limit, .local)
        PostText.show(posts, hasOlder: hasOlder, warnings, asJSON: named.manager.json)
    }
}

extension GroupAlerts: ExpressibleByArgument {}

struct GroupNotifyCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "notify", abstract: "Choose which posts of a group notify you.",
        discussion: "  starling group notify choir owners")

    @OptionGroup var named: NamedGroup<MemberGroups>
    @Argument(help: "all, owners or none.")
    var posts: GroupAlerts

    func run() async throws {
        let group = try await named.find()
        let changed = try await named.manager.ask("POST", group.id, "/notify", [("notify", posts.rawValue)])
        named.manager.report("notifications from \(group.title): \(posts.rawValue)", changed)
    }
}
