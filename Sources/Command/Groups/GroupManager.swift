import CommandArguments
import Microblog
import TupleJSON

/// The person who runs a command for groups, with their options. Members and operators share the commands, but reach the site in different ways.
protocol GroupManager: ParsableArguments {
    /// The words before a subcommand, for examples.
    static var command: String { get }
    var json: Bool { get }

    func groups() async throws -> [GroupText]
    /// - Parameter name: a short name, a title or an id.
    func group(named name: String) async throws -> GroupText
    func members(of id: GroupID) async throws -> [JSON]
    func change(_ id: GroupID, to settings: GroupSettings) async throws
    func delete(_ id: GroupID) async throws
    /// - Returns: the people who had left, and so are only asked back.
    func add(_ names: [AccountName], to id: GroupID) async throws -> [AccountName]
    /// - Returns: whether a link to the group has ended, because the person may know it.
    func remove(_ name: AccountName, from id: GroupID) async throws -> Bool
    func setOwner(_ name: AccountName, _ isOwner: Bool, of id: GroupID) async throws
}

extension GroupManager {
    static var commands: [any ParsableCommand.Type] {
        [
            GroupListCommand<Self>.self, GroupShowCommand<Self>.self, GroupSetCommand<Self>.self,
            GroupAddCommand<Self>.self,
            GroupRemoveCommand<Self>.self, GroupOwnerCommand<Self>.self, GroupDeleteCommand<Self>.self,
        ]
    }

    func report(_ sentence: String, _ result: JSON = [:]) {
        if json { Terminal.json(result) } else { Terminal.line(sentence) }
    }

    func report(created group: GroupText) {
        report("\(group.title) is created, and is \(group.access); members post there with \(group.name)", group.json)
    }
}

/// The group that a command is about.
struct NamedGroup<Manager: GroupManager>: ParsableArguments {
    @Argument(help: "The group: its short name, title or id.")
    var group: String
    @OptionGroup var manager: Manager

    func find() async throws -> GroupText { try await manager.group(named: group) }
}
