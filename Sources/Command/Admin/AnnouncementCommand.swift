import CommandArguments
import Microblog
import TupleJSON
import TupleSpace
import WebBasics

struct AnnouncementCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "announcement", abstract: "Tell all members something, on the page and in apps.",
        discussion: """
              starling admin announcement add 'We meet on **Friday**.' --days 7
              starling admin announcement list
            """, subcommands: [Add.self, List.self, Edit.self, Delete.self])

    struct Add: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Pin a post to all members, in the name of the longest-standing admin.",
            discussion: "  starling admin announcement add 'We meet on **Friday**.' --days 7")

        @Argument(help: "The text, in Markdown.")
        var text: String
        @Option(
            help: ArgumentHelp("End it after so many days. Otherwise it stays until it is deleted.", valueName: "n"))
        var days: Int?
        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            try await OperatorStore.use(connection) { microblog in
                try await microblog.announcements.publish(text, days: days, by: .operator(operatorName))
                try await OperatorStore.warnOfFirstAccount(microblog)
            }
            Terminal.line("published")
        }
    }

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "List the current announcements with their ids.", discussion: "  starling admin announcement list"
        )

        @OptionGroup var connection: ConnectionOptions
        @Flag(help: "Print JSON.")
        var json = false

        func run() async throws {
            let all = try await OperatorStore.use(connection) { try await $0.announcements.read() }
            guard !json else {
                return Terminal.json(
                    .array(
                        all.map {
                            [
                                "id": .string($0.id.description), "text": .string($0.text),
                                "ends_at": .text($0.end.map(Timestamp.iso8601)),
                            ]
                        }))
            }
            if all.isEmpty { Terminal.line("no announcements") }
            for announcement in all {
                let end = announcement.end.map { ", until \(Timestamp.readable($0))" } ?? ""
                Terminal.lines("\(announcement.id)\(end)\n  \(announcement.text.replacing("\n", with: "\n  "))")
            }
        }
    }

    struct Edit: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Change the text of an announcement.",
            discussion: "  starling admin announcement edit 117860000000000000 'We meet on **Saturday**.'")

        @Argument(help: "The announcement's id.")
        var id: UInt64
        @Argument(help: "The new text, in Markdown.")
        var text: String
        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            try await OperatorStore.use(connection) {
                try await $0.announcements.edit(TupleID(id), text: text, by: .operator(operatorName))
            }
            Terminal.line("changed")
        }
    }

    struct Delete: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Delete an announcement with its post.",
            discussion: "  starling admin announcement delete 117860000000000000")

        @Argument(help: "The announcement's id.")
        var id: UInt64
        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            try await OperatorStore.use(connection) {
                try await $0.announcements.delete(TupleID(id), by: .operator(operatorName))
            }
            Terminal.line("deleted")
        }
    }
}
