import CommandArguments
import Microblog
import PluralNouns
import TupleJSON
import WebBasics

struct DeletedGroupsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "deleted", abstract: "List the deleted groups that can be brought back.",
        discussion: "  starling admin group deleted")

    @OptionGroup var manager: OperatorGroups

    func run() async throws {
        let groups = try await OperatorStore.use(manager.connection) {
            try await $0.groups.deleted.all(for: OperatorGroups.administrator)
        }
        if manager.json { return Terminal.json(["groups": .array(groups.map(\.json))]) }
        var table = Table(("ID", .left), ("TITLE", .left), ("DELETED", .left), ("BY", .left))
        for group in groups {
            table.add(group.id.text, group.title ?? "", Decision.text(ofTime: group.time), group.deleter?.text ?? "")
        }
        for line in table.lines { Terminal.line(line) }
    }
}

struct GroupRestoreCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore", abstract: "Bring a deleted group back, with its members.",
        discussion: """
              starling admin group restore Choir

            This works for \(GroupLimits.keptDays, "day") after the deletion. The members are told.
            """)

    @Argument(help: "The group's title or id, as `starling admin group deleted` lists it.")
    var group: String
    @OptionGroup var manager: OperatorGroups

    func run() async throws {
        let restored = try await OperatorStore.use(manager.connection) { blog -> DeletedGroup in
            let all = try await blog.groups.deleted.all(for: OperatorGroups.administrator)
            let found = all.filter { $0.id.text == group || $0.title?.lowercased() == group.lowercased() }
            guard let first = found.first else { throw BlogError.noGroup }
            guard found.count == 1 else {
                let ids = found.map(\.id.text).joined(separator: ", ")
                throw CLIError(.wrongUsage, "several deleted groups have this title; give one of these ids: \(ids)")
            }
            try await blog.groups.deleted.bringBack(first.id, by: OperatorGroups.administrator)
            return first
        }
        manager.report("\((restored.title ?? "").harmless()) is back", ["id": .string(restored.id.text)])
    }
}

extension DeletedGroup {
    fileprivate var json: JSON {
        [
            "id": .string(id.text), "title": .string(title ?? ""),
            "deleted_at": .string(Timestamp.iso8601(milliseconds: time.milliseconds)),
            "deleted_by": deleter.map { .name($0) } ?? .null,
        ]
    }
}
