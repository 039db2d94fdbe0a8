import CommandArguments
import Microblog
import TupleJSON
import WebBasics

/// Manages groups as the signed-in member, through a server's API.
struct MemberGroups: GroupManager {
    static let command = "starling group"

    @OptionGroup var options: WebOptions
    var json: Bool { options.json }

    func groups() async throws -> [GroupText] { try await client().groups() }
    func group(named name: String) async throws -> GroupText { try await client().group(named: name) }
    func members(of id: GroupID) async throws -> [JSON] { try await ask("GET", id, "/members").elements }

    func create(_ settings: GroupSettings) async throws -> GroupText {
        try GroupText(await client().ask(WebClient.groupsPath, [], "POST", fields: Self.fields(settings)))
    }

    func change(_ id: GroupID, to settings: GroupSettings) async throws {
        try await ask("PUT", id, fields: Self.fields(settings))
    }

    func delete(_ id: GroupID) async throws { try await ask("DELETE", id) }

    func add(_ names: [AccountName], to id: GroupID) async throws -> [AccountName] {
        let result = try await ask("POST", id, "/members", fields: ["names": .array(names.map { .name($0) })])
        return (result["asked_back"]?.elements ?? []).compactMap {
            if case .string(let name) = $0 { AccountName(name) } else { nil }
        }
    }

    func remove(_ name: AccountName, from id: GroupID) async throws -> Bool {
        let result = try await ask("DELETE", id, "/members", [("name", name.text)])
        return if case .bool(true)? = result["link_replaced"] { true } else { false }
    }

    func setOwner(_ name: AccountName, _ isOwner: Bool, of id: GroupID) async throws {
        try await ask(isOwner ? "POST" : "DELETE", id, "/owners", [("name", name.text)])
    }

    @discardableResult
    func ask(
        _ method: String, _ id: GroupID, _ suffix: String = "", _ query: [(String, String)] = [], fields: JSON? = nil
    )
        async throws -> JSON
    {
        try await client().ask(WebClient.path(ofGroup: id.text) + suffix, query, method, fields: fields)
    }

    func client() async throws -> WebClient {
        guard try !ClusterAddress.shownToken(options.connection.settings()).isEmpty else {
            throw CLIError(
                .notPermitted, "sign in with `starling login NAME`, or use `starling admin group` as the operator")
        }
        return try await options.client()
    }

    private static func fields(_ settings: GroupSettings) -> JSON {
        [
            "title": .string(settings.title), "description": .string(settings.description),
            "open": .bool(settings.isOpen),
            "only_owners_post": .bool(settings.onlyOwnersPost),
        ]
    }
}

extension WebClient {
    fileprivate static let groupsPath = "/api/starling/groups"

    static func path(ofGroup name: String) -> String { "\(groupsPath)/\(PercentCoding.encode(name))" }

    /// The user's own groups, and then the others that they may know of.
    func groups() async throws -> [GroupText] { try await ask(Self.groupsPath).elements.map(GroupText.init) }

    func group(named name: String) async throws -> GroupText { try GroupText(await ask(Self.path(ofGroup: name))) }
}
