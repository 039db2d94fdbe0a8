import TupleSpace
import Localization
import CommandArguments
import Microblog
import TupleJSON

struct BlocklistCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "blocklist", abstract: "Subscribe to shared blocklists, which the servers download every day.",
        discussion: """
              starling admin federation blocklist
              starling admin federation blocklist subscribe https://lists.example/list.csv
              starling admin federation blocklist unsubscribe https://lists.example/list.csv
            """,
        subcommands: [BlocklistListCommand.self, BlocklistSubscribeCommand.self, BlocklistUnsubscribeCommand.self],
        defaultSubcommand: BlocklistListCommand.self)

    static func show(_ list: BlocklistSubscription, _ service: BlocklistService) async throws {
        Terminal.line("\(list.address): \(list.applied?.count ?? 0) in force, \(list.skipped) unusable")
        if let failure = list.failure { Terminal.line("  \(failure)") }
        guard let plan = try await service.preview(list) else { return }
        Terminal.line("  These changes wait for an admin:")
        for (text, examples) in plan.summary { Terminal.line("  \(text)" + (examples.isEmpty ? "" : " (\(examples))")) }
    }
}

struct BlocklistListCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Show the subscriptions, their problems and the changes that wait.",
        discussion: "  starling admin federation blocklist list")

    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.") var json = false

    func run() async throws {
        try await OperatorStore.use(connection) { microblog in
            let lists = try await microblog.blocklists.subscriptions(.linearizable)
            guard json else {
                for list in lists { try await BlocklistCommand.show(list, microblog.blocklists) }
                return
            }
            let items = lists.map { list -> JSON in
                [
                    "address": .string(list.address), "entries": .count(list.applied?.count ?? 0),
                    "waiting": .bool(list.pending != nil),
                    "problem": list.failure.map { .string($0.description) } ?? .null,
                ]
            }
            Terminal.json(["blocklists": .array(items)])
        }
    }
}

struct BlocklistSubscribeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "subscribe", abstract: "Subscribe to a list, or update it now.",
        discussion: """
              starling admin federation blocklist subscribe https://lists.example/list.csv

            It shows what a new list or a waiting update would change, and asks for confirmation.
            """)

    @Argument(help: "The address of a list in CSV, JSON or plain text.") var address: String
    @Flag(help: "Do not ask for confirmation.") var yes = false
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await OperatorStore.use(connection) { microblog in
            let service = microblog.blocklists
            try await service.request(address, by: .operator(operatorName))
            let list = try await service.downloaded(address, within: .seconds(60))
            guard list.checked > .epoch else {
                throw CLIError(
                    .failed, "no server has downloaded the list within a minute: see starling admin federation")
            }
            if let failure = list.failure { throw CLIError(.failed, failure.description) }
            try await BlocklistCommand.show(list, service)
            if let version = list.pending {
                if !yes { try Terminal.confirm("apply this list") }
                try await service.accept(address, version: version.id, by: .operator(operatorName))
            }
            Terminal.say("The rules are in force.")
        }
    }
}

struct BlocklistUnsubscribeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "unsubscribe", abstract: "Remove a list and its rules.",
        discussion: "  starling admin federation blocklist unsubscribe https://lists.example/list.csv")

    @Argument(help: "The address of the list.") var address: String
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await OperatorStore.use(connection) {
            try await $0.blocklists.unsubscribe(address, by: .operator(operatorName))
        }
        Terminal.say("The list is removed. Your own rules and those of other lists stay.")
    }
}
