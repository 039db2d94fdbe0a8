import CommandArguments
import MastodonAPI
import Microblog
import TupleJSON

/// Manages all groups with the operator's key.
struct OperatorGroups: GroupManager {
    static let command = "starling admin group"
    static let administrator = Administrator.operator(operatorName)

    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    func groups() async throws -> [GroupText] {
        try await use { try await $0.allGroups() }.map { try GroupText($0.json) }
    }
    func group(named name: String) async throws -> GroupText {
        try await use { try GroupText(await $0.group(named: name).json) }
    }
    func members(of id: GroupID) async throws -> [JSON] { try await use { try await $0.members(of: id).map(\.json) } }

    func create(_ settings: GroupSettings, owner: AccountName) async throws -> GroupText {
        let id = try await use { try await $0.create(settings, owner: owner, by: Self.administrator) }
        return try await group(named: id.text)
    }

    func change(_ id: GroupID, to settings: GroupSettings) async throws {
        try await use { try await $0.change(id, to: settings, by: Self.administrator) }
    }

    func delete(_ id: GroupID) async throws { try await use { try await $0.delete(id, by: Self.administrator) } }

    func add(_ names: [AccountName], to id: GroupID) async throws -> [AccountName] {
        try await use { try await $0.add(names, to: id, by: Self.administrator) }
    }

    func remove(_ name: AccountName, from id: GroupID) async throws -> Bool {
        try await use { try await $0.remove(name, from: id, by: Self.administrator) }
    }

    func setOwner(_ name: AccountName, _ isOwner: Bool, of id: GroupID) async throws {
        try await use { try await $0.setOwner(name, isOwner, of: id, by: Self.administrator) }
    }

    private func use<Result>(_ body: (GroupService) async throws -> Result) async throws -> Result {
        try await OperatorStore.use(connection) { try await body($0.groups) }
    }
}
