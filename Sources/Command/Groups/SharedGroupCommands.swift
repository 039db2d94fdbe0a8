import CommandArguments
import Microblog
import PluralNouns
import TupleJSON

struct GroupListCommand<Manager: GroupManager>: AsyncParsableCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(
            commandName: "list", abstract: "List the groups that you can see.", discussion: "  \(Manager.command) list")
    }

    @OptionGroup var manager: Manager

    func run() async throws {
        let groups = try await manager.groups()
        if manager.json { return Terminal.json(["groups": .array(groups.map(\.json))]) }
        var table = Table(
            ("NAME", .left), ("TITLE", .left), ("ACCESS", .left), ("POSTERS", .left), ("MEMBERS", .right),
            (groups.first?.role == nil ? "ID" : "YOU", .left))
        for group in groups {
            table.add(
                group.name, group.title, group.access, group.posters, group.memberCount, group.role ?? group.id.text)
        }
        for line in table.lines { Terminal.line(line) }
    }
}

struct GroupShowCommand<Manager: GroupManager>: AsyncParsableCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(
            commandName: "show", abstract: "Show a group's settings, owners and members.",
            discussion: "  \(Manager.command) show choir")
    }

    @OptionGroup var named: NamedGroup<Manager>

    func run() async throws {
        let group = try await named.find()
        let members = try await named.manager.members(of: group.id)
        if named.manager.json { return Terminal.json(group.json.adding(["members": .array(members)])) }
        func names(_ people: [JSON]) -> String { people.compactMap { $0.member("name") }.joined(separator: ", ") }
        let rows: KeyValuePairs<String, String> = [
            "title": group.title, "name": group.name, "id": group.id.text, "description": group.settings.description,
            "access": group.access, "posters": group.posters, "notify": group.json.member("notify") ?? "",
            "owners": names(members.filter { $0["owner"]?.isTrue == true }), "members": names(members),
        ]
        for (label, value) in rows where !value.isEmpty { Terminal.line("\(label): \(value.harmless())") }
    }
}

struct GroupSetCommand<Manager: GroupManager>: AsyncParsableCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(
            commandName: "set", abstract: "Change a group's title, description, access or posters.",
            discussion: """
                  \(Manager.command) set choir --title 'Chamber choir'
                  \(Manager.command) set everybody --posters owners
                """)
    }

    @OptionGroup var named: NamedGroup<Manager>
    @Option(help: ArgumentHelp("The new title.", valueName: "text"))
    var title: String?
    @OptionGroup var options: GroupSettingOptions

    func validate() throws {
        guard title != nil || !options.isEmpty else {
            throw ValidationError("give --title, --description, --private or --posters")
        }
    }

    func run() async throws {
        let group = try await named.find()
        guard group.id != .everybody || title == nil && !options.private else {
            throw CLIError(
                .wrongUsage, "this group keeps its title, and stays open: give only --description or --posters")
        }
        var settings = options.applied(to: group.settings)
        if let title { settings.title = title }
        try await named.manager.change(group.id, to: settings)
        named.manager.report("\(group.title) is changed")
    }
}

struct GroupAddCommand<Manager: GroupManager>: AsyncParsableCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(
            commandName: "add", abstract: "Add people to a group.",
            discussion: """
                  \(Manager.command) add choir bob carol

                They can read all its earlier posts. People who have left are only asked back.
                """)
    }

    @OptionGroup var named: NamedGroup<Manager>
    @Argument(help: "Up to \(GroupLimits.addedAtOnce) user names.")
    var names: [AccountName]

    func run() async throws {
        let (group, names) = (try await named.find(), names.map(\.plain))
        let asked = try await named.manager.add(names, to: group.id)
        if named.manager.json { return Terminal.json(["asked_back": .array(asked.map { .name($0) })]) }
        for name in names {
            let isAsked = asked.contains { $0.key == name.key }
            Terminal.line(
                isAsked
                    ? "\(name) is not added: they have left, and can now join again"
                    : "\(name) is in \(group.title) now")
        }
    }
}

struct GroupRemoveCommand<Manager: GroupManager>: AsyncParsableCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(
            commandName: "remove", abstract: "Remove people from a group.",
            discussion: "  \(Manager.command) remove choir bob")
    }

    @OptionGroup var named: NamedGroup<Manager>
    @Argument(help: "The user names.")
    var names: [AccountName]

    func run() async throws {
        let group = try await named.find()
        var isReplaced = false
        for name in names.map(\.plain) {
            if try await named.manager.remove(name, from: group.id) { isReplaced = true }
            named.manager.report("\(name) is no longer in \(group.title)", ["removed": .name(name)])
        }
        guard isReplaced else { return }
        Terminal.complain(
            "the old links to the group no longer work; owners find the new one at /groups/\(group.id.text)/link"
        )
    }
}

struct GroupOwnerCommand<Manager: GroupManager>: AsyncParsableCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(
            commandName: "owner", abstract: "Make a member an owner of a group.",
            discussion: """
                  \(Manager.command) owner choir bob
                  \(Manager.command) owner choir bob --undo
                """)
    }

    @OptionGroup var named: NamedGroup<Manager>
    @Argument(help: "The user name.")
    var name: AccountName
    @Flag(help: "Make the owner an ordinary member.")
    var undo = false

    func run() async throws {
        let group = try await named.find()
        try await named.manager.setOwner(name.plain, !undo, of: group.id)
        named.manager.report("\(name.plain) is \(undo ? "no longer" : "now") an owner of \(group.title)")
    }
}

struct GroupDeleteCommand<Manager: GroupManager>: AsyncParsableCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(
            commandName: "delete", abstract: "Delete a group.",
            discussion: """
                  \(Manager.command) delete choir

                People can then read only their own posts from it. For \(GroupLimits.keptDays, "day"), an admin can \
                bring it back.
                """)
    }

    @OptionGroup var named: NamedGroup<Manager>
    @Flag(help: "Do not ask for confirmation.")
    var yes = false

    func run() async throws {
        let group = try await named.find()
        if !yes { try Terminal.confirm("delete \(group.title)") }
        try await named.manager.delete(group.id)
        named.manager.report("\(group.title) is deleted")
    }
}
