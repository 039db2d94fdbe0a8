import CommandArguments
import Microblog
import TupleJSON

struct AdminGroupCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "group", abstract: "Manage all groups, and set who may create them.",
        discussion: """
              starling admin group create Choir --owner alice
              starling admin group add choir bob carol
              starling admin group creators members
            """,
        subcommands: [AdminGroupCreateCommand.self] + OperatorGroups.commands
            + [DeletedGroupsCommand.self, GroupRestoreCommand.self, GroupCreatorsCommand.self])
}

struct AdminGroupCreateCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Create a group.",
        discussion: """
              starling admin group create Choir --owner alice
              starling admin group create 'Club news' --owner alice --open --posters owners
            """)

    @Argument(help: "The title.")
    var title: String
    @Option(help: ArgumentHelp("The group's first member and owner.", valueName: "user"))
    var owner: AccountName
    @OptionGroup var options: GroupSettingOptions
    @OptionGroup var manager: OperatorGroups

    func run() async throws {
        manager.report(
            created: try await manager.create(options.applied(to: GroupSettings(title: title)), owner: owner.plain))
    }
}

struct GroupCreatorsCommand: AsyncParsableCommand {
    enum Creators: String, CaseIterable, ExpressibleByArgument { case admins, members }

    static let configuration = CommandConfiguration(
        commandName: "creators", abstract: "Show or set who may create groups.",
        discussion: "  starling admin group creators members")

    @Argument(help: "admins or members.")
    var who: Creators?
    @OptionGroup var manager: OperatorGroups

    func run() async throws {
        let creators = try await OperatorStore.use(manager.connection) { microblog -> Creators in
            guard let who else { return try await microblog.groups.membersMayCreate() ? .members : .admins }
            try await microblog.groups.setMembersMayCreate(who == .members, by: OperatorGroups.administrator)
            try await OperatorStore.warnOfFirstAccount(microblog)
            return who
        }
        manager.report("\(creators.rawValue) may create groups", ["creators": .string(creators.rawValue)])
    }
}
