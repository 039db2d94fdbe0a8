import CommandArguments
import PluralNouns
import Queues
import StarlingClient
import TupleSpace

struct QueueGrantCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "grant", abstract: "Let only the tokens of certain programs, and admins, use a queue.",
        discussion: """
              starling admin token create --user photo-worker > worker.token
              starling queue grant photos --user photo-worker --user web-shop
              starling queue grant photos --role photos
              starling queue grant photos --default

            Each call replaces the earlier one. Put a hyphen into the names of programs: no account can have such a name.
            """)

    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var queue: QueueName
    @Option(
        name: .customLong("user"), help: ArgumentHelp("The user of a token. Repeat it for more.", valueName: "name"))
    var users: [String] = []
    @Option(name: .customLong("role"), help: ArgumentHelp("A role of tokens. Repeat it for more.", valueName: "name"))
    var roles: [String] = []
    @Flag(name: .customLong("default"), help: "Give the queue the cluster's default policy again.")
    var isDefault = false

    func validate() throws {
        let count = users.count + roles.count
        guard isDefault == (count == 0) else { throw ValidationError("name a --user or a --role, or use --default") }
        guard count < Limits.conditionsPerClause else {
            throw ValidationError(
                "name at most \(Limits.conditionsPerClause - 1, "user") and roles: give more tokens one role")
        }
    }

    func run() async throws {
        try await connection.withClient(as: .admin) { client in
            let actions = QueueActions(queue.name, of: client)
            if isDefault { return try await actions.removeRestriction() }
            try await actions.restrict(toUsers: users, roles: roles)
        }
        if isDefault { return Terminal.line("\(queue.name) has the default policy") }
        let names = users + roles.map { "the role \($0)" }
        Terminal.line("only \(names.joined(separator: ", ")) and admins may use \(queue.name)")
    }
}
